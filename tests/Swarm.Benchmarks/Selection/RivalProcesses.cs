using System.Diagnostics;
using Swarm.Tests;

namespace Swarm.Benchmarks.Selection;

/// <summary>
/// The processes of a baseline cluster, each with its own folder. Disposal kills them and deletes the folders.
/// </summary>
internal sealed class RivalProcesses(string program) : IAsyncDisposable
{
    /// <summary>The number of nodes.</summary>
    internal const int Count = 3;

    private readonly string _folder = Directory.CreateTempSubdirectory("swr-").FullName;
    private readonly List<Process> _all = [];

    /// <summary>A port for each of them.</summary>
    internal static int[] FreePorts() => LoopbackPort.Reserve(Count);

    internal string FolderOf(int node) => Directory.CreateDirectory(Path.Combine(_folder, $"n{node}")).FullName;

    internal void Start(params string[] arguments)
    {
        // Debian installs servers in folders that are not on every user's PATH.
        string[] script =
        [
            "-c", $"PATH=\"$PATH:/usr/local/sbin:/usr/sbin:/sbin\"; exec \"$0\" \"$@\" >'{LogOf(_all.Count)}' 2>&1",
            program, .. arguments,
        ];
        _all.Add(Process.Start(new ProcessStartInfo("/bin/sh", script))!);
    }

    /// <summary>The last log line of each node, for error messages.</summary>
    internal string LastOutput() => string.Join(
        "; ", _all.Select((_, node) => $"n{node}: {File.ReadLines(LogOf(node)).LastOrDefault("no output")}"));

    public async ValueTask DisposeAsync()
    {
        foreach (Process process in _all)
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            process.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private string LogOf(int node) => Path.Combine(_folder, $"{node}.log");
}
