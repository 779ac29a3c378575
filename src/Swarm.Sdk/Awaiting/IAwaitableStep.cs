namespace Swarm.Sdk.Awaiting;

/// <summary>
/// The constraint of <see cref="StepAwaiting"/>. If that extended <see cref="Activity"/> itself, analyzers would demand
/// an await for every step, even in a project that does not import this namespace.
/// </summary>
public interface IAwaitableStep
{
    /// <summary>Waits until the step has completed.</summary>
    /// <param name="cancellationToken">Stops waiting; the step goes on.</param>
    Task WaitAsync(CancellationToken cancellationToken = default);
}
