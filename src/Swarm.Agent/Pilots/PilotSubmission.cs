namespace Swarm.Agent.Pilots;

/// <summary>A pilot's pending job submission, which the batch system may take a long time to accept.</summary>
internal sealed class PilotSubmission : IDisposable
{
    private readonly CancellationTokenSource _cancellation;

    /// <summary>Starts the submission.</summary>
    internal PilotSubmission(
        AgentId agent, Func<CancellationToken, ValueTask<string>> submitAsync, CancellationToken cancellationToken)
    {
        _cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Agent = agent;
        Job = submitAsync(_cancellation.Token).AsTask();
    }

    /// <summary>The pilot's name.</summary>
    internal AgentId Agent { get; }

    /// <summary>Completes with the job id.</summary>
    internal Task<string> Job { get; }

    /// <inheritdoc/>
    public void Dispose() => _cancellation.Dispose();

    /// <summary>Waits for the submission to finish, up to a timeout.</summary>
    internal async Task WaitAsync(TimeSpan limit, TimeProvider time) =>
        await ((Task)Job).WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Cancels the submission and waits for it to finish.</summary>
    internal async Task CancelAsync()
    {
        await _cancellation.CancelAsync();
        await ((Task)Job).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
