using System.Diagnostics;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Workers.Node;

/// <summary>A worker's private folder. Neither it nor a program outlives the worker, even after SIGKILL.</summary>
internal sealed class NodeFolder : IDisposable
{
    /// <summary>The variable that has the worker's name in each of its programs.</summary>
    internal const string Variable = "SWARM_WORKER";

    // Its input ends with the worker. Unlike an agent, a worker has no successor that would clean up after it.
    // It kills the groups in the PidRegistry's file, and then the processes that have left them.
    private const string Guard = $$"""
        PATH=/usr/bin:/bin:$PATH
        trap '' INT TERM HUP
        read -r _
        od -An -v -td8 -w16 "$3" 2>/dev/null | while read -r pid _; do
          [ "$pid" -le 1 ] || kill -s KILL -- "-$pid" 2>/dev/null
        done
        for round in 1 2 3; do
          for file in $(grep -lsxzF "{{Variable}}=$1" /proc/[0-9]*/environ); do
            pid=${file#/proc/}
            kill -s KILL -- "-${pid%/*}" "${pid%/*}"
          done
        done 2>/dev/null
        chmod -R u+rwX "$2" && rm -rf "$2"
        """;

    private readonly Process _guard;

    /// <exception cref="FormatException">The folder cannot be made there.</exception>
    internal NodeFolder(string parent, string worker)
    {
        string path = Path.GetFullPath(Path.Combine(parent, $"swarm-worker-{Guid.NewGuid():N}"));
        try
        {
            DurableFile.CreateFolder(path);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new FormatException(
                $"No folder can be made in '{Printable.Of(parent, 200)}' ({refused.Message}). Name another with "
                + "--scratch.");
        }

        Folders = new AgentFolders(FileCalls.RealPath(path)!);
        string[] words = ["-c", Guard, "swarm-worker-guard", worker, path, Folders.RunRecords];
        _guard = Process.Start(new ProcessStartInfo("/bin/sh", words) { RedirectStandardInput = true })!;
    }

    internal AgentFolders Folders { get; }

    public void Dispose()
    {
        FolderRemoval.Remove(Folders.Root);
        _guard.Kill();
        _guard.Dispose();
    }
}
