namespace Swarm.Agent.Staging.Transfers;

/// <summary>Tracks the transfers of one attempt: announces the first one and sums the bytes.</summary>
internal sealed class TransferTracker(Func<ValueTask> announce)
{
    private long _bytes;
    private int _announced;

    /// <summary>The bytes received.</summary>
    internal long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Creates one that announces nothing.</summary>
    internal static TransferTracker Silent() => new(() => ValueTask.CompletedTask);

    /// <summary>Signals that a transfer is needed.</summary>
    internal ValueTask BeginAsync() =>
        Interlocked.Exchange(ref _announced, 1) == 0 ? announce() : ValueTask.CompletedTask;

    internal void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
