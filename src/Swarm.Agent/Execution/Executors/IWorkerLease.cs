using Swarm.Agent.Execution.Context;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Executors;

/// <summary>One attempt's hold on the worker that the core has placed it on.</summary>
internal interface IWorkerLease : IDisposable
{
    /// <summary>The attempt, as the waits for its worker and for disk space need it.</summary>
    internal interface IHolder
    {
        /// <summary>The timestamp of its last checkpoint, or null.</summary>
        long? SavedAt { get; }

        /// <summary>Shows until when the worker is awaited, or with null that it is back.</summary>
        ValueTask ReportAsync(DateTimeOffset? until);

        /// <summary>Lets others take the activity. The next <see cref="ReportAsync"/> asks for it again.</summary>
        ValueTask ReportLapseAsync(string why);

        /// <summary>Fetches the worker's last files, and repeats that while the agent's disk is full.</summary>
        Task FetchAsync(Func<Task> fetch);
    }

    /// <summary>What the agent's next process needs to find the run.</summary>
    string Place { get; }

    /// <summary>Reaches the attempt's process, if that is a service.</summary>
    IServicePlace Service { get; }

    /// <summary>The time since the attempt was placed on the worker.</summary>
    TimeSpan Age { get; }

    /// <summary>Whether the batch system lists the worker's job as suspended.</summary>
    bool IsSuspended { get; }

    /// <summary>Whether the worker uses the agent's own workspace, and not a copy.</summary>
    bool IsShared { get; }

    /// <summary>Whether <see cref="FingerprintAsync"/> found other programs or variables than the agent's.</summary>
    bool DiffersFromAgent { get; }

    /// <summary>What went wrong on the worker or its connection. It overrides what the plugin makes of that.</summary>
    SwarmException? Fault { get; }

    /// <summary>Whether <see cref="FinishAsync"/> has succeeded, so that the workspace holds no half file.</summary>
    bool IsFinished { get; }

    /// <summary>Text that is equal for the workers that may reuse each other's results of this activity.</summary>
    /// <exception cref="SwarmException">The <see cref="Fault"/>.</exception>
    Task<string> FingerprintAsync(InputLayout inputs, CancellationToken cancellationToken);

    IAttemptPrograms Open(ProgramSetup setup, IHolder holder);

    /// <summary>From now on, a lost connection ends the attempt at once.</summary>
    Task StopWaitingAsync();

    /// <summary>Brings the checkpoint's files into the workspace.</summary>
    /// <returns>False if the program was writing them.</returns>
    Task<bool> FetchCheckpointAsync(CancellationToken cancellationToken);

    /// <summary>Kills what is left of the programs, and brings their files into the workspace.</summary>
    /// <exception cref="SwarmException">The <see cref="Fault"/>.</exception>
    Task FinishAsync(bool hasSucceeded, CancellationToken cancellationToken);

    /// <summary>After disposal, counts the work of an interrupted attempt as lost.</summary>
    /// <param name="savedAt">The timestamp of the attempt's last checkpoint, or null.</param>
    void CountLoss(long? savedAt);
}
