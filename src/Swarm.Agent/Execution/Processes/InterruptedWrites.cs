using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Processes;

/// <summary>Finds the <see cref="UnfinishedWrites"/> that the stopping of a program with a checkpoint causes.</summary>
/// <param name="workspace">The root of the program's workspace; null if it has no checkpoint.</param>
internal sealed class InterruptedWrites(string? workspace)
{
    private readonly HashSet<string> _killed = [];
    private (string Name, long? WrittenNanos)[] _terminated = [];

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
            _terminated = [.. FindOpen().Select(name => (name, WriteTimeOf(name)))];
            terminate();
        }
        finally
        {
            signal(Libc.SignalContinue);
        }
    }

    /// <summary>Notes the files that are still open when the grace period is over.</summary>
    internal void BeforeKill() => _killed.UnionWith(FindOpen());

    /// <summary>
    /// Records the unfinished files. A writer that has handled SIGTERM has written to its file since.
    /// </summary>
    internal void Record()
    {
        _killed.UnionWith(from file in _terminated where WriteTimeOf(file.Name) == file.WrittenNanos select file.Name);
        if (workspace is not null)
        {
            UnfinishedWrites.Record(workspace, _killed);
        }
    }

    private HashSet<string> FindOpen() => workspace is null ? [] : UnfinishedWrites.OpenIn(workspace);

    private long? WriteTimeOf(string name) =>
        FileCalls.Stat(Path.Combine(workspace!, name), follow: false)?.WrittenNanos;
}
