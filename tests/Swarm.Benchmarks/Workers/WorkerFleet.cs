using System.Diagnostics;
using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Workers;

/// <summary>Real worker processes of one core each, which share no folder with their agent.</summary>
internal sealed class WorkerFleet(BenchSwarm swarm) : IAsyncDisposable
{
    private readonly List<Process> _workers = [];

    internal IEnumerable<int> Pids => _workers.Select(worker => worker.Id);

    /// <summary>Starts workers one after the other.</summary>
    /// <returns>The seconds until the agent had accepted each.</returns>
    internal async Task<List<double>> GrowAsync(int count, CancellationToken ct)
    {
        string token = Path.Combine(swarm.Folder, "token");
        await (File.Exists(token) ? Task.CompletedTask : swarm.CommandAsync(["worker", "token", "--to", token], ct));
        string[] words =
            ["worker", "start", "--token-file", token, "--cores", "1", "--copy", "--idle", "1h",
                "--scratch", swarm.Folder];
        List<double> seconds = [];
        while (_workers.Count < count)
        {
            long start = Stopwatch.GetTimestamp();
            _workers.Add(Process.Start(
                new ProcessStartInfo(BenchSwarm.Program(), words) { RedirectStandardError = true })!);
            string line = await _workers[^1].StandardError.ReadLineAsync(ct) ?? "";
            seconds.Add(line.Contains(" lends ", StringComparison.Ordinal)
                ? Stopwatch.GetElapsedTime(start).TotalSeconds : throw new InvalidOperationException(line));
        }

        return seconds;
    }

    public async ValueTask DisposeAsync()
    {
        using Process kill = Process.Start("kill", Pids.Select(pid => $"{pid}"));
        await Task.WhenAll(_workers.Append(kill).Select(process => process.WaitForExitAsync()));
        _workers.ForEach(worker => worker.Dispose());
    }
}
