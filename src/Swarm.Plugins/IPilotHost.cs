using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>A plugin that can run pilot jobs: the batch jobs that hold the workers of a group.</summary>
public interface IPilotHost
{
    /// <summary>Validates a pilot job: one sentence for each problem.</summary>
    IReadOnlyList<string> CheckPilot(PilotOrder order);

    /// <summary>Submits a job, retrying transient rejections indefinitely.</summary>
    /// <param name="order">The job.</param>
    /// <param name="onWaiting">Receives the reason for each wait.</param>
    /// <param name="cancellationToken">Cancels the call; the job may still have been accepted.</param>
    /// <returns>The job's id.</returns>
    /// <exception cref="SwarmException">The job is rejected permanently.</exception>
    ValueTask<string> SubmitPilotAsync(
        PilotOrder order, Action<string> onWaiting, CancellationToken cancellationToken);

    /// <summary>
    /// Lists the unfinished jobs whose names have the prefix; null if the batch system does not respond.
    /// </summary>
    ValueTask<IReadOnlyList<PilotJob>?> PilotsAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Cancels jobs and waits up to the limit for them to end.</summary>
    /// <returns>Whether they ended.</returns>
    ValueTask<bool> EndPilotsAsync(IReadOnlyCollection<string> ids, TimeSpan limit);

    /// <summary>Notes whether a worker group keeps idle nodes while other jobs of the user wait for room.</summary>
    internal void SetBlocking(string group, bool isBlocking)
    {
    }
}
