namespace Swarm.Agent.Execution.Executors;

/// <summary>
/// Enforces the size limit on the logs of external jobs. Their programs append to the files directly, so the files can
/// be truncated while they run.
/// </summary>
internal sealed class LogTruncator : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly PeriodicTimer _timer;
    private readonly Task _running;
    private readonly long _capBytes;
    private readonly string[] _paths;

    /// <summary>Starts checking once a second.</summary>
    internal LogTruncator(long capBytes, TimeProvider time, params string[] paths)
    {
        _capBytes = capBytes;
        _paths = paths;
        _timer = new PeriodicTimer(s_interval, time);
        _running = RunAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _running;
        Array.ForEach(_paths, Truncate);
    }

    private async Task RunAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            Array.ForEach(_paths, Truncate);
        }
    }

    private void Truncate(string path)
    {
        try
        {
            if (new FileInfo(path) is { Exists: true } log && log.Length > _capBytes)
            {
                using FileStream file = new(
                    path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
                file.SetLength(_capBytes);
            }
        }
        catch (Exception unreachable) when (unreachable is IOException or UnauthorizedAccessException)
        {
            // The file was deleted, or a shared file system is briefly unavailable.
        }
    }
}
