using Swarm.Agent.Workers.Pool;
using Swarm.Plugins;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Gets and returns the nodes of one worker group.</summary>
internal interface IAllocator
{
    /// <summary>Whether the last listing had another job of the user that waits for what an allocation holds.</summary>
    bool HasBlockedJobs => false;

    /// <summary>Notes whether the group keeps an idle allocation, so that a blocked job can name it.</summary>
    void SetKeepsIdle(bool keepsIdle)
    {
    }

    /// <summary>Asks for an allocation.</summary>
    /// <param name="tokenFile">Its token. The allocation's other files differ only in their extension.</param>
    /// <param name="excluded">The nodes that it should not get, by the batch system's names.</param>
    /// <param name="onWaiting">Gets the reason of each delay.</param>
    /// <returns>Its job's id.</returns>
    /// <exception cref="SwarmException">It was refused.</exception>
    Task<string> StartAsync(
        string name, string tokenFile, string[] excluded, Action<string> onWaiting,
        CancellationToken cancellationToken);

    /// <summary>The jobs that have not ended, by their allocation's name; null if that is unknown.</summary>
    Task<IReadOnlyDictionary<string, PilotJob>?> ListAsync(CancellationToken cancellationToken);

    /// <summary>Ends an allocation, which may have ended already or never begun.</summary>
    /// <exception cref="SwarmException">It may still exist.</exception>
    Task StopAsync(WorkerGrant allocation, CancellationToken cancellationToken);
}
