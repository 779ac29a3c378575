namespace Swarm.Agent.Fabric;

/// <summary>
/// Knows what passes over which link and for whom, and keeps each link within what the operator allows.
/// </summary>
internal sealed class TrafficBook(FabricOptions options, TimeProvider time)
{
    private const int MaxRows = 4096;

    // With a small content most of the time goes by with asking: so many take the place of another.
    private const int SmallPerSlot = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Link, string Campaign), TrafficRow> _rows = [];
    private readonly Dictionary<string, SemaphoreSlim> _slots = [];
    private readonly Dictionary<string, long> _freeAt = [];

    private SemaphoreSlim Slots { get; } = new(options.TransferSlots);

    private SemaphoreSlim SmallSlots { get; } = new(options.TransferSlots * SmallPerSlot);

    // Nobody's inputs wait for the outputs of others, which an archive may take all day to take.
    private SemaphoreSlim SendSlots { get; } = new(options.TransferSlots);

    /// <summary>What passed, the most bytes first.</summary>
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

    /// <summary>How many bytes a second one of the transfers over a link may move; 0 for as many as can.</summary>
    internal long ShareBytesPerSecond =>
        options.LinkBytesPerSecond is { } all ? Math.Max(1, all / SlotsOfLink) : 0;

    private int SlotsOfLink => Math.Max(1, Math.Min(options.LinkTransfers ?? int.MaxValue, options.TransferSlots));

    /// <summary>The link to a place outside the swarm.</summary>
    internal static string LinkOf(DataRef.Uri place)
    {
        // Without the user and the port: several logins at one host share its line.
        string host = place.Rest.Split('/', '?', '#')[0];
        return $"{place.Scheme}://{host[(host.LastIndexOf('@') + 1)..].Split(':')[0]}";
    }

    /// <summary>Does what brings data when there is a slot for it: all links share them.</summary>
    /// <param name="isSmall">Whether it is known to bring no more than one small content.</param>
    /// <param name="transfer">What is done.</param>
    /// <param name="cancellationToken">Gives up waiting for a slot.</param>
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

    /// <summary>Begins a transfer from an agent when the link has a place for it.</summary>
    internal ValueTask<Flow> BeginAsync(string link, string campaign, CancellationToken cancellationToken) =>
        BeginAsync(link, campaign, options.LinkTransfers is null ? [] : [SlotsOf(link)], cancellationToken);

    /// <summary>Begins a transfer with a place outside the swarm, when its link and a slot are free.</summary>
    /// <param name="place">The place.</param>
    /// <param name="isSent">Whether data goes there; else it comes from there.</param>
    /// <param name="campaign">For whom.</param>
    /// <param name="cancellationToken">Gives up waiting.</param>
    internal ValueTask<Flow> BeginAsync(
        DataRef.Uri place, bool isSent, string campaign, CancellationToken cancellationToken)
    {
        // The link comes first: who waits for a busy one takes no slot from those who go elsewhere. Where bytes are
        // limited, no more transfers may run than have a share of them.
        string link = LinkOf(place);
        SemaphoreSlim slots = isSent ? SendSlots : Slots;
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

    // Bytes take their turn on the link: whoever comes while it is taken waits for what was before.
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
                // Of so many campaigns the sum is kept.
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
    internal sealed class Flow(TrafficBook book, string link, string campaign, SemaphoreSlim[] slots) : IDisposable
    {
        private readonly long _start = book.Now;
        private long _bytes;
        private int _isOver;

        /// <summary>How much came.</summary>
        internal long Bytes => Interlocked.Read(ref _bytes);

        /// <summary>How long it has lasted.</summary>
        internal TimeSpan Elapsed => book.Since(_start);

        /// <summary>Takes note of bytes that came by themselves.</summary>
        internal void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

        /// <summary>Takes note of bytes that came, and waits until the link may bring more.</summary>
        internal ValueTask PassAsync(long bytes, CancellationToken cancellationToken)
        {
            Add(bytes);
            TimeSpan due = book.Reserve(link, bytes);
            return due > TimeSpan.Zero
                ? new ValueTask(book.WaitAsync(due, cancellationToken)) : ValueTask.CompletedTask;
        }

        /// <summary>It ended, well or not; only the first time counts.</summary>
        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isOver, 1) == 0)
            {
                Release(slots);
                book.Add(link, campaign, Bytes, Elapsed);
            }
        }
    }

    private long Now => time.GetTimestamp();

    private TimeSpan Since(long start) => time.GetElapsedTime(start);

    private Task WaitAsync(TimeSpan due, CancellationToken cancellationToken) =>
        Task.Delay(due, time, cancellationToken);
}
