namespace Swarm.Sdk.Wire;

/// <summary>
/// Bounds the downloads of one client by size: enough small ones to fill a long round trip, and few with large buffers.
/// </summary>
internal sealed class FetchSlots
{
    /// <summary>The most downloads of any size.</summary>
    internal const int Max = 256;

    /// <summary>The largest size of the middle class, which also suits a download of unknown size.</summary>
    internal const int MediumBytes = 1 << 20;

    private readonly (long MaxBytes, SemaphoreSlim Slots)[] _classes =
        [(64 << 10, new(Max)), (MediumBytes, new(32)), (long.MaxValue, new(8))];

    /// <summary>How many activities' results are saved at a time. A network needs more to stay busy.</summary>
    internal static ParallelOptions ForActivities(FailoverConnection connection, CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = connection.IsRemote ? 32 : 4, CancellationToken = cancellationToken };

    /// <summary>Runs the download of a file when a slot for its size is free.</summary>
    internal async ValueTask RunAsync(long sizeBytes, Func<ValueTask> fetch, CancellationToken cancellationToken)
    {
        SemaphoreSlim slots = _classes.First(one => sizeBytes <= one.MaxBytes).Slots;
        await slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await fetch().ConfigureAwait(false);
        }
        finally
        {
            slots.Release();
        }
    }
}
