using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Processes;

/// <summary>Finds the <see cref="UnfinishedWrites"/> that the stopping of a program with a checkpoint causes.</summary>
/// <param name="workspace">The root of the program's workspace; null if it has no checkpoint.</param>
internal sealed class InterruptedWrites(string? workspace)
{
    private readonly HashSet<string> _killed = [];
    private HashSet<string> _terminated = [];

    /// <summary>Notes the open files, and sends SIGTERM.</summary>
    /// <param name="signal">Sends a signal to all processes of the program.</param>
    /// <param name="terminate">Sends SIGTERM.</param>
    internal void Terminate(Action<int> signal, Action terminate)
    {
        if (workspace is null)
        {
            terminate();
            return;
        }

        // Only while the program stands still can a handler's writes be told from earlier ones.
        signal(Libc.SignalStop);
        try
        {
            _terminated = FindOpen();
            terminate();
        }
        finally
        {
            signal(Libc.SignalContinue);
        }
    }

    /// <summary>Notes the files that are still open when the grace period is over.</summary>
    internal void BeforeKill() => _killed.UnionWith(FindOpen());

    /// <summary>Records the unfinished files.</summary>
    /// <param name="exitCode">That of the program. A handler that only unwinds closes a half-written file too.</param>
    internal void Record(int exitCode)
    {
        _killed.UnionWith(exitCode == JobSignals.CheckpointExitCode ? [] : _terminated);
        if (workspace is not null)
        {
            UnfinishedWrites.Record(workspace, _killed);
        }
    }

    private HashSet<string> FindOpen() => workspace is null ? [] : UnfinishedWrites.OpenIn(workspace);
}
