namespace Swarm.Agent.Platform;

/// <summary>The pause between two looks at a process that starts or stops, which sends no event.</summary>
public static class PollPause
{
    /// <summary>Waits a hundredth of the time since <paramref name="began"/>, from 2 to 20 ms.</summary>
    public static Task WaitAsync(long began, TimeProvider time, CancellationToken cancellationToken) => Task.Delay(
        TimeSpan.FromMilliseconds(Math.Clamp(time.GetElapsedTime(began).TotalMilliseconds / 100, 2, 20)), time,
        cancellationToken);
}
