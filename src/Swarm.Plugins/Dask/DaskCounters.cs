using System.Globalization;
using System.Text.Json;
using Swarm.Plugins.Python;

namespace Swarm.Plugins.Dask;

/// <summary>Reads the counts of total and finished tasks from a Dask scheduler that Swarm did not start.</summary>
internal sealed class DaskCounters(Uri? address) : IDisposable
{
    private static readonly TimeSpan s_findLimit = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(2) };

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <summary>The counters' URL for a scheduler that serves HTTP on this port.</summary>
    internal static Uri At(string host, int port) => new UriBuilder("http", host, port, "json/counts.json").Uri;

    /// <summary>
    /// Asks a running scheduler for the counters' URL; null on failure, which does not block the work.
    /// </summary>
    internal static async ValueTask<Uri?> FindAsync(
        IProcessRunner processes, PythonEnvironment python, string scheduler, CancellationToken cancellationToken)
    {
        ProcessResult result = await processes.RunAsync(
            python.Drive("port", scheduler) with { OutputPath = null, ErrorPath = null, TimeLimit = s_findLimit },
            cancellationToken);
        return ushort.TryParse(
            result.OutputTail.TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture, out ushort port)
            && Uri.TryCreate($"http://{scheduler.Split("://")[^1]}", UriKind.Absolute, out Uri? place)
                ? At(place.Host, port) : null;
    }

    /// <summary>The progress; null if the scheduler does not report it.</summary>
    internal async ValueTask<ActivityProgress?> ReadAsync(CancellationToken cancellationToken)
    {
        if (address is null)
        {
            return null;
        }

        try
        {
            using JsonDocument counts = JsonDocument.Parse(await _http.GetByteArrayAsync(address, cancellationToken));
            int tasks = Count(counts, "tasks");
            int done = Count(counts, "memory") + Count(counts, "erred");
            return new ActivityProgress(
                $"{done} of {tasks} tasks on {Count(counts, "workers")} workers",
                tasks > 0 ? (double)done / tasks : null);
        }
        catch (Exception silent) when (silent is HttpRequestException or JsonException
            || (silent is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    private static int Count(JsonDocument counts, string name) =>
        counts.RootElement.TryGetProperty(name, out JsonElement count) && count.TryGetInt32(out int number)
            ? number : 0;
}
