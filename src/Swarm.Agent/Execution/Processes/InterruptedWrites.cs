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
    internal void Terminate(Action signal)
    {
        HashSet<string> open = FindOpen();
        signal();
        _terminated = [.. open.Select(name => (name, WriteTimeOf(name)))];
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
