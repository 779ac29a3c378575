using System.Diagnostics;
using System.Text;
using Swarm.Agent.Platform;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Workers.Node;

/// <summary>A worker's private folder. Neither it nor a program outlives the worker, even after SIGKILL.</summary>
internal sealed class NodeFolder : IDisposable
{
    /// <summary>The variable that has the worker's name in each of its programs.</summary>
    internal const string Variable = "SWARM_WORKER";

    // Its input ends with the worker. Unlike an agent, a worker may have no successor that would clean up after it.
    // It kills the groups in the PidRegistry's file, and then the processes that have left them.
    // At its start it removes the folders of workers that were killed together with their guards.
    private const string Guard = $$"""
        PATH=/usr/bin:/bin:$PATH
        {{JobSignals.Ignore}}
        for old in "$4"*; do
          pid=${old#"$4"}
          if [ ! -e "/proc/${pid%-*}" ] && [ ! -L "$old" ] && [ -O "$old" ]; then
            { chmod -R u+rwX "$old"; rm -rf "$old"; } >/dev/null 2>&1 &
          fi
        done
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
        string prefix = Path.GetFullPath(Path.Combine(parent, $"swarm-worker-{ProcessScope()}-"));
        string path = $"{prefix}{new FileInfo("/proc/self").LinkTarget}-{Guid.NewGuid().ToString("N")[..12]}";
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
        string[] words = ["-c", Guard, "swarm-worker-guard", worker, path, Folders.RunRecords, prefix];
        _guard = HostProgram.Start(new ProcessStartInfo("/bin/sh", words) { RedirectStandardInput = true });
    }

    internal AgentFolders Folders { get; }

    public void Dispose()
    {
        FolderRemoval.Remove(Folders.Root);
        _guard.Kill();
        _guard.Dispose();
    }

    // The folder may be shared with other hosts and containers, whose process ids mean nothing here.
    private static string ProcessScope() => Digest.Of(Encoding.UTF8.GetBytes(string.Join(
        ' ',
        Environment.MachineName,
        ProcFile.Read("/proc/sys/kernel/random/boot_id") ?? $"{Guid.NewGuid()}",
        new FileInfo("/proc/self/ns/pid").LinkTarget))).ToString()[..12];
}
