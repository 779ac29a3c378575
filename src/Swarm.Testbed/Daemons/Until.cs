namespace Swarm.Testbed;

/// <summary>Polls for a condition, with a timeout.</summary>
internal static class Until
{
    private static readonly TimeSpan s_minInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_maxInterval = TimeSpan.FromSeconds(1);

    /// <summary>Returns once a condition holds.</summary>
    /// <exception cref="TimeoutException">The timeout expired.</exception>
    internal static async Task HoldsAsync(Func<bool> condition, TimeSpan limit, string what) =>
        await HoldsAsync(() => Task.FromResult(condition()), limit, what);

    /// <summary>Waits for a fixed time, for faults that have no event to wait for.</summary>
    internal static async Task DelayAsync(TimeSpan span)
    {
        using PeriodicTimer timer = new(span);
        await timer.WaitForNextTickAsync();
    }

    /// <summary>Returns once an asynchronous condition holds.</summary>
    /// <exception cref="TimeoutException">The timeout expired.</exception>
    internal static async Task HoldsAsync(Func<Task<bool>> condition, TimeSpan limit, string what)
    {
        long begun = TimeProvider.System.GetTimestamp();
        for (long asked = begun; !await condition(); asked = TimeProvider.System.GetTimestamp())
        {
            TimeSpan waited = TimeProvider.System.GetElapsedTime(begun);
            if (waited > limit)
            {
                throw new TimeoutException($"not within {limit.TotalSeconds} s: {what}");
            }

            // A poll may start a process, so polling without a pause would take a whole core from the system under
            // test. The interval grows to a twentieth of the time waited.
            TimeSpan interval = (3 * TimeProvider.System.GetElapsedTime(asked)) + (waited / 20);
            await DelayAsync(TimeSpan.FromTicks(Math.Clamp(interval.Ticks, s_minInterval.Ticks, s_maxInterval.Ticks)));
        }
    }
}
