using System.Diagnostics;

namespace Swarm.Lab.Nodes;

/// <summary>
/// Samples this host's load. It reads <c>/proc/stat</c>, because not every kernel has pressure statistics.
/// </summary>
internal sealed class LoadMonitor : IAsyncDisposable
{
    private static readonly TimeSpan s_period = TimeSpan.FromMilliseconds(500);

    private readonly PeriodicTimer _timer = new(s_period);
    private readonly Task _sampling;
    private volatile HostLoad _load = new(0, 0);

    internal LoadMonitor() => _sampling = SampleAsync();

    internal HostLoad Load => _load;

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();

        // A host that hides the file still runs experiments.
        await _sampling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task SampleAsync()
    {
        using Process self = Process.GetCurrentProcess();
        (CpuTimes Times, long At) Read() =>
            (CpuTimes.Parse(File.ReadLines("/proc/stat"), self.ProcessorAffinity), Stopwatch.GetTimestamp());
        (CpuTimes Times, long At) before = Read();
        while (await _timer.WaitForNextTickAsync())
        {
            // A late sample shows what idle cores hide, such as swapping.
            (CpuTimes Times, long At) now = Read();
            TimeSpan span = Stopwatch.GetElapsedTime(before.At, now.At);
            bool isOverloaded = now.Times.IsOverloadedSince(before.Times) || span > 2 * s_period;
            _load = new HostLoad(
                _load.Seconds + span.TotalSeconds, _load.OverloadedSeconds + (isOverloaded ? span.TotalSeconds : 0));
            before = now;
        }
    }
}
