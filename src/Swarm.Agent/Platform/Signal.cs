namespace Swarm.Agent.Platform;

/// <summary>Wakes those who wait for the next change of something. Thread-safe.</summary>
internal sealed class Signal
{
    private TaskCompletionSource _next = New();

    /// <summary>Completes at the next change. Take it before reading the state, so that no change is missed.</summary>
    internal Task Next => Volatile.Read(ref _next).Task;

    /// <summary>Waits for one of some changes, but no longer than a time.</summary>
    internal static async Task WaitAsync(
        Task[] changes, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timer = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny([.. changes, Task.Delay(limit, time, timer.Token)]);
        await timer.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    internal void Raise() => Interlocked.Exchange(ref _next, New()).SetResult();

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
