using Swarm.Agent.Execution.Context;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Executors;

/// <summary>
/// The place where the programs of one attempt run: this host, a batch job, a worker or a service.
/// <see cref="ExecutorChoice"/> picks it once, and no stage asks which one it is.
/// </summary>
internal interface IExecutor : IDisposable
{
    /// <summary>Whether the workspace holds the files as the ended programs left them.</summary>
    bool HasFinalFiles => true;

    /// <summary>What went wrong with the place itself, or null. It overrides what the plugin made of that.</summary>
    SwarmException? Fault => null;

    /// <summary>Whether its programs get a copy of the workspace.</summary>
    bool CopiesWorkspace => false;

    /// <summary>How programs at this place can read an input without a copy.</summary>
    ValueTask<InputSharing> GetSharingAsync(CancellationToken cancellationToken);

    /// <summary>Limits the reuse of results to places that have the same programs as this one.</summary>
    ValueTask<StagedAttempt> NarrowReuseAsync(StagedAttempt staged, CancellationToken cancellationToken) => new(staged);

    /// <summary>Waits until the place can take the programs, so that the wait uses up no single start.</summary>
    ValueTask AwaitPlaceAsync(CancellationToken cancellationToken) => default;

    void IDisposable.Dispose() => GC.SuppressFinalize(this);

    /// <summary>Runs the programs, and returns when they have ended and their files are in the workspace.</summary>
    /// <exception cref="SwarmException">They cannot start, or the place has failed.</exception>
    ValueTask<ProgramResult> RunAsync(StagedAttempt staged, ProgramSetup setup, CancellationToken cancellationToken);

    /// <summary>Finds the run of an earlier attempt again, also after a restart, and follows it to its end.</summary>
    /// <returns>As <see cref="RunAsync"/>; null if that run is certainly over, and a new one has to start.</returns>
    /// <exception cref="SwarmException">It can be neither followed nor canceled.</exception>
    ValueTask<ProgramResult?> ReattachAsync(EarlierRun earlier, CancellationToken cancellationToken);
}
