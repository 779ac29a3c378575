namespace Swarm.Agent.Platform;

/// <summary>Deals with file systems that keep whole seconds, such as Lustre and BeeGFS.</summary>
internal static class FileClock
{
    internal const long SecondNanos = 1_000_000_000;

    // The kernel's clock for files lags by up to one timer tick.
    private static readonly TimeSpan s_second = TimeSpan.FromMilliseconds(1020);

    /// <summary>Whether a folder's file system rounds times. The probe changes the time of the folder.</summary>
    internal static bool IsCoarse(string folder) => FileCalls.Stat(folder, follow: true) is { } facts
        && Truncate(facts.WrittenNanos) + TimeSpan.NanosecondsPerTick is var probe
        && FileCalls.TrySetWriteTime(folder, probe)
        && FileCalls.Stat(folder, follow: true)?.WrittenNanos == Truncate(probe);

    internal static long Truncate(long nanos) => nanos - (nanos % SecondNanos);

    /// <summary>
    /// Waits until a file's time, if it is a whole second, has passed. Until then a change would not show in it.
    /// </summary>
    internal static Task WaitUntilPastAsync(long nanos, CancellationToken cancellationToken)
    {
        TimeSpan age = TimeProvider.System.GetUtcNow()
            - DateTimeOffset.UnixEpoch.AddTicks(nanos / TimeSpan.NanosecondsPerTick);
        return nanos == Truncate(nanos) && age.Duration() < s_second
            ? Task.Delay(s_second - age, TimeProvider.System, cancellationToken) : Task.CompletedTask;
    }
}
