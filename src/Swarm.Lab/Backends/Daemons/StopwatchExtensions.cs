using System.Diagnostics;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>Waits for points of a run's timeline.</summary>
internal static class StopwatchExtensions
{
    internal static Task WaitUntilAsync(this Stopwatch clock, TimeSpan time, CancellationToken cancellationToken) =>
        Task.Delay(
            TimeSpan.FromTicks(Math.Max(0, (time - clock.Elapsed).Ticks)), TimeProvider.System, cancellationToken);
}
