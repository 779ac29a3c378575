using Swarm.Agent.Configuration;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Enforces the concurrency and bandwidth limits of transfers, and records traffic per link and campaign.
/// </summary>
internal sealed class TransferLimiter(FabricOptions options, TimeProvider time)
{
    private const int MaxRows = 4096;

    // Small transfers are dominated by latency, so this many count as one.
    private const int SmallPerSlot = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Link, string Campaign), TrafficRow> _rows = [];
    private readonly Dictionary<string, SemaphoreSlim> _slots = [];
    private readonly Dictionary<string, long> _freeAt = [];

    private SemaphoreSlim Slots { get; } = new(options.TransferSlots);

    private SemaphoreSlim SmallSlots { get; } = new(options.TransferSlots * SmallPerSlot);

    // Uploads have their own slots, so that a slow archive cannot block input staging.
    private SemaphoreSlim SendSlots { get; } = new(options.TransferSlots);

    /// <summary>The traffic statistics, by descending bytes.</summary>
    internal IReadOnlyList<TrafficRow> Rows
    {
        get
        {
            lock (_gate)
            {
                return [.. _rows.Values.OrderByDescending(row => row.Bytes).ThenBy(row => row.Link)];
            }
        }
    }

    /// <summary>One transfer's share of its link's bandwidth limit; 0 for unlimited.</summary>
    internal long ShareBytesPerSecond =>
        options.LinkBytesPerSecond is { } all ? Math.Max(1, all / SlotsOfLink) : 0;

    private int SlotsOfLink => Math.Max(1, Math.Min(options.LinkTransfers ?? int.MaxValue, options.TransferSlots));

    /// <summary>The link name of an external location.</summary>
    internal static string LinkOf(DataRef.Uri location)
    {
        // Omit the user and port, because all logins at one host share its network path.
        string host = location.Rest.Split('/', '?', '#')[0];
        return $"{location.Scheme}://{HostPort.HostOf(host[(host.LastIndexOf('@') + 1)..])}";
    }

    /// <summary>
    /// Runs a download in a slot shared by all links. A transfer known to be one small blob uses the small slots.
    /// </summary>
    internal async Task<T> InSlotAsync<T>(
        bool isSmall, Func<Task<T>> transfer, CancellationToken cancellationToken)
    {
        SemaphoreSlim slots = isSmall ? SmallSlots : Slots;
        await slots.WaitAsync(cancellationToken);
        try
        {
            return await transfer();
        }
        finally
        {
            slots.Release();
        }
    }

    /// <summary>Starts a transfer from an agent once its link has a free slot.</summary>
    internal ValueTask<Flow> BeginAsync(string link, string campaign, CancellationToken cancellationToken) =>
        BeginAsync(link, campaign, options.LinkTransfers is null ? [] : [SlotsOf(link)], cancellationToken);

    /// <summary>
    /// Starts an upload (<paramref name="isUpload"/>) or download with an external location, once its link and a slot
    /// are free.
    /// </summary>
    internal ValueTask<Flow> BeginAsync(
        DataRef.Uri location, bool isUpload, string campaign, CancellationToken cancellationToken)
    {
        // Acquire the link first, so that waiting for a busy one holds no global slot. Under a bandwidth limit, only as
        // many transfers run as there are shares.
        string link = LinkOf(location);
        SemaphoreSlim slots = isUpload ? SendSlots : Slots;
        bool isLimited = options.LinkTransfers is not null || options.LinkBytesPerSecond is not null;
        return BeginAsync(link, campaign, isLimited ? [SlotsOf(link), slots] : [slots], cancellationToken);
    }

    private async ValueTask<Flow> BeginAsync(
        string link, string campaign, SemaphoreSlim[] slots, CancellationToken cancellationToken)
    {
        int taken = 0;
        try
        {
            for (; taken < slots.Length; taken++)
            {
                await slots[taken].WaitAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            Release(slots[..taken]);
            throw;
        }

        return new Flow(this, link, campaign, slots);
    }

    private static void Release(SemaphoreSlim[] slots) => Array.ForEach(slots, slot => slot.Release());

    private SemaphoreSlim SlotsOf(string link)
    {
        lock (_gate)
        {
            return _slots.TryGetValue(link, out SemaphoreSlim? slots) ? slots
                : _slots[link] = new SemaphoreSlim(SlotsOfLink);
        }
    }

    // Reserves the link's time for some bytes, first come first served, and returns how long to wait.
    private TimeSpan Reserve(string link, long bytes)
    {
        if (options.LinkBytesPerSecond is not { } limit)
        {
            return TimeSpan.Zero;
        }

        lock (_gate)
        {
            long now = time.GetTimestamp();
            long begin = Math.Max(now, _freeAt.GetValueOrDefault(link));
            long end = begin + (long)((double)bytes / limit * time.TimestampFrequency);
            _freeAt[link] = end;
            return time.GetElapsedTime(now, end);
        }
    }

    private void Add(string link, string campaign, long bytes, TimeSpan busy)
    {
        lock (_gate)
        {
            if (_rows.Count >= MaxRows && !_rows.ContainsKey((link, campaign)))
            {
                // The table is full, so further campaigns are aggregated into one row.
                campaign = "";
            }

            TrafficRow row = _rows.GetValueOrDefault((link, campaign)) ?? new TrafficRow(link, campaign, 0, 0, 0);
            _rows[(link, campaign)] = row with
            {
                Transfers = row.Transfers + 1,
                Bytes = row.Bytes + bytes,
                BusyMicros = row.BusyMicros + (long)busy.TotalMicroseconds,
            };
        }
    }

    /// <summary>One transfer over a link.</summary>
    internal sealed class Flow(TransferLimiter limiter, string link, string campaign, SemaphoreSlim[] slots)
        : IDisposable
    {
        private readonly long _start = limiter.Now;
        private long _bytes;
        private int _isOver;

        /// <summary>The bytes transferred.</summary>
        internal long Bytes => Interlocked.Read(ref _bytes);

        internal TimeSpan Elapsed => limiter.Since(_start);

        /// <summary>Counts bytes without throttling.</summary>
        internal void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

        /// <summary>Counts bytes and waits as long as the bandwidth limit requires.</summary>
        internal ValueTask ThrottleAsync(long bytes, CancellationToken cancellationToken)
        {
            Add(bytes);
            TimeSpan due = limiter.Reserve(link, bytes);
            return due > TimeSpan.Zero
                ? new ValueTask(limiter.WaitAsync(due, cancellationToken)) : ValueTask.CompletedTask;
        }

        /// <summary>Releases the slots and records the transfer. Idempotent.</summary>
        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isOver, 1) == 0)
            {
                Release(slots);
                limiter.Add(link, campaign, Bytes, Elapsed);
            }
        }
    }

    private long Now => time.GetTimestamp();

    private TimeSpan Since(long start) => time.GetElapsedTime(start);

    private Task WaitAsync(TimeSpan due, CancellationToken cancellationToken) =>
        Task.Delay(due, time, cancellationToken);
}
