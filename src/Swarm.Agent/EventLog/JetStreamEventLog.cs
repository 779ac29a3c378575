using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Runtime;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;

namespace Swarm.Agent.EventLog;

/// <summary>
/// The event log on NATS JetStream: one stream for entries and an object store for small blobs. An acknowledged entry
/// is stored, but takes effect only when it is read back.
/// </summary>
internal sealed class JetStreamEventLog : IEventLog, IAsyncDisposable
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ResendInterval = TimeSpan.FromMilliseconds(500);

    // Copies of a larger entry could congest a slow link.
    private const int MaxResentBytes = 32 * 1024;

    // Consecutive unacknowledged appends before a warning. A single one can be lost in a broker reload.
    private const int UnacknowledgedThreshold = 2;

    private readonly LogLocation _location;
    private readonly LogSubjects _subjects;
    private readonly PoolOptions _options;
    private readonly BrokerConnection _connection;
    private readonly LogStreams _streams;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _closing = new();

    private BrokerBlobStore? _blobs;
    private LogReader? _reader;
    private Task _guarding = Task.CompletedTask;
    private Task? _stallGuard;
    private CancellationTokenSource? _diskGuard;
    private int _unacknowledged;
    private volatile bool _disposed;

    internal JetStreamEventLog(PoolOptions options, LogLocation location, ILoggerFactory loggers, TimeProvider time)
    {
        _location = location;
        _log = loggers.CreateLogger<JetStreamEventLog>();
        _time = time;
        _subjects = new LogSubjects(location.Swarm);
        _options = options;
        _connection = new BrokerConnection(
            location.Broker,
            location.Self,
            new MoveAwareLogger(loggers.CreateLogger<BrokerConnection>(), location.Broker),
            time,
            location.Broker.StoreFolder is null ? StallGuard.WithFrequentPings : null);
        _streams = new LogStreams(_connection, options, location, _subjects, _log);
        StateBlobs = new StateBlobStore(_connection, _streams, _subjects);
        Leases = new UploadLeases(_connection, _streams, _subjects, time);
        SnapshotEntries = new SnapshotEntries(_connection, _streams, _subjects);
    }

    /// <inheritdoc/>
    public bool IsConnected => _connection.IsOpen;

    /// <summary>How many entries could not be read.</summary>
    internal long Malformed => _reader?.Malformed ?? 0;

    /// <summary>The agent that ran the single broker when this agent started; null if there was none.</summary>
    internal AgentId? Host => _location.Broker.Host;

    /// <summary>Where a downloaded blob is kept while it is verified and read.</summary>
    internal string TemporaryFolder { get; init; } = Path.GetTempPath();

    internal BrokerConnection Connection => _connection;

    internal LogSubjects Subjects => _subjects;

    internal StateBlobStore StateBlobs { get; }

    internal UploadRetry UploadRetry => new(() => _location.Broker.IsMoving?.Invoke() == true, HasReplicas, _time);

    internal UploadLeases Leases { get; }

    internal BrokerBlobStore Blobs => _blobs ?? throw NotStarted();

    internal SnapshotEntries SnapshotEntries { get; }

    /// <summary>
    /// Tells the reader of a valid snapshot that it has passed, which the parts of later campaigns must follow.
    /// </summary>
    internal void SetLastSnapshot(ulong sequence) => Reader.LastSnapshot = sequence;

    private LogReader Reader => _reader ?? throw NotStarted();

    /// <summary>Connects, then creates the streams (the founder) or opens them (other agents).</summary>
    /// <exception cref="SwarmException">The broker is unreachable, refuses, or holds another swarm's log.</exception>
    internal async Task StartAsync(bool founding, CancellationToken cancellationToken)
    {
        await ConnectAsync(cancellationToken);
        await (founding ? _streams.CreateAsync(cancellationToken) : _streams.FindAsync(cancellationToken));
        StreamState state = await _streams.StateAsync(cancellationToken);
        Log.Opened(_log, _subjects.Stream, _location.Broker.Address, state.LastSeq);
        if (await ClockAheadAsync(cancellationToken) is { } ahead && BrokerClock.IsSkewed(ahead))
        {
            Log.ClockSkewed(_log, ahead.TotalSeconds);
        }

        Open();
    }

    /// <summary>Begins to use the streams, which must be known to exist. Reading waits until they answer.</summary>
    internal void Open()
    {
        _blobs = new BrokerBlobStore(_connection, _streams, _subjects, TemporaryFolder);
        _reader = new LogReader(_connection, _streams, _subjects, _options, _log);
        bool isLocal = _location.Broker.StoreFolder is not null;
        _stallGuard ??= new StallGuard(_connection, _log, _time) { OnlyInCluster = isLocal }.RunAsync(_closing.Token);
        if (isLocal)
        {
            ResumeWrites();
        }
    }

    /// <inheritdoc cref="LogStreams.AllowsPurgeAsync"/>
    internal Task<bool> AllowsPurgeAsync(CancellationToken cancellationToken) =>
        _streams.AllowsPurgeAsync(cancellationToken);

    /// <summary>Makes this agent's own single broker refuse appends, also across its restarts.</summary>
    internal async Task PauseWritesAsync(CancellationToken cancellationToken)
    {
        await (_diskGuard?.CancelAsync() ?? Task.CompletedTask);
        await _guarding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _streams.SetWritableAsync(false, cancellationToken);
    }

    /// <summary>Starts the guard of the broker's disk, which accepts appends again if there is space.</summary>
    internal void ResumeWrites()
    {
        if (!_disposed)
        {
            _diskGuard?.Dispose();
            _diskGuard = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
            _guarding =
                new DiskSpaceGuard(_streams, _location.Broker.StoreFolder!, _log, _time).RunAsync(_diskGuard.Token);
        }
    }

    /// <summary>The log's size and servers; null while it has no leader that answers.</summary>
    internal async Task<LogState?> DescribeAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(QueryTimeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return IsConnected ? await _streams.DescribeAsync(either.Token) : null;
        }
        catch (Exception e) when (e is NatsException || IsTimeout(e, timeout))
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken) =>
        Reader.ReadAsync(after, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken) =>
        PublishAsync(
            _subjects.Of(_location.Self, entry),
            LogEntryCodec.Encode(entry),
            // Views and joins are often sent during an election, and work waits for them. With an id they are resent.
            id: entry is LogEntry.ViewInstalled or LogEntry.Joining ? Guid.NewGuid().ToString("N") : null,
            cancellationToken);

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(
        LogEntry entry, string messageId, CancellationToken cancellationToken) =>
        entry is LogEntry.CampaignAppended { Bytes.Length: > LogEntryCodec.MaxPartBytes } large
            ? AppendInPartsAsync(
                large.Bytes,
                new(large.Body, large.SizeBytes, [], Core.Authorisation.CampaignOwner.Anonymous)
                {
                    Append = AppendEntryCodec.Write(large),
                },
                messageId,
                cancellationToken)
            : PublishAsync(
                _subjects.Of(_location.Self, entry), LogEntryCodec.Encode(entry), messageId, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken)
    {
        string id = $"{campaign.Graph.Id}:{campaign.Digest}:{campaign.Owner.Name}:{campaign.MessageId}";
        return campaign.Bytes.Length > LogEntryCodec.MaxPartBytes
            ? AppendInPartsAsync(
                campaign.Bytes, new(campaign.Digest, campaign.Bytes.Length, [], campaign.Owner), id, cancellationToken)
            : PublishAsync(
                _subjects.OfSubmission(_location.Self),
                LogEntryCodec.EncodeSubmission(campaign.Bytes, campaign.Owner),
                id,
                cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken) =>
        await Blobs.PutAsync(digest, content, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken) =>
        await Blobs.OpenAsync(digest, cancellationToken);

    /// <summary>The log's last sequence number; 0 while the broker does not answer or has no leader.</summary>
    internal async Task<ulong> EndOfLogAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(QueryTimeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return IsConnected ? await _streams.EndAsync(either.Token) : 0;
        }
        catch (Exception e) when (e is NatsException or SwarmException || IsTimeout(e, timeout))
        {
            return 0;
        }
    }

    /// <inheritdoc cref="LogStreams.HasEntryAsync"/>
    internal Task<bool?> HasEntryAsync(ulong sequence, long micros, CancellationToken cancellationToken) =>
        BrokerErrors.ExplainAsync(
            $"entry {sequence} cannot be read", _streams.HasEntryAsync(sequence, micros, cancellationToken));

    /// <summary>How far the broker's clock is ahead of this host's; null while the broker does not answer.</summary>
    internal async Task<TimeSpan?> ClockAheadAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(QueryTimeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return IsConnected
                ? await BrokerClock.AheadAsync(_connection, _subjects.Stream, _time, either.Token)
                : null;
        }
        catch (Exception e) when (e is NatsException || IsTimeout(e, timeout))
        {
            return null;
        }
    }

    /// <summary>Flushes pending writes and closes the connection.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        await _closing.CancelAsync();
        await _guarding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_stallGuard ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _connection.DisposeAsync();
        _diskGuard?.Dispose();
        _closing.Dispose();
    }

    internal async Task ConnectAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _connection.ConnectAsync(cancellationToken);
        }
        catch (NatsException e)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"the broker {_location.Broker.Address} cannot be reached ({e.Message}): start it, or name another "
                + "with pool.url",
                e);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<AppendOutcome> PublishAsync(
        string subject, byte[] entry, string? id, CancellationToken cancellationToken)
    {
        try
        {
            return TrackOutcome(new AppendOutcome.Stored(
                id is not null && _connection.IsClustered && entry.Length <= MaxResentBytes
                    ? await PublishRepeatedlyAsync(subject, entry, id, cancellationToken)
                    : await _connection.PublishAsync(subject, entry, id, _options.AppendLimit, cancellationToken)));
        }
        catch (NatsException e)
        {
            AppendOutcome outcome = BrokerErrors.OutcomeOf(e);
            if (_location.Broker.IsMoving?.Invoke() == true
                && outcome is AppendOutcome.Unknown or AppendOutcome.Refused { Code: ErrorCode.PoolFull })
            {
                // The caller repeats it until the replicas take it.
                return new AppendOutcome.Unknown("the log is being copied to its replicas");
            }

            return TrackOutcome(HasReplicas() && outcome is AppendOutcome.Unknown lost
                ? new AppendOutcome.Unknown($"{lost.Message}; {BrokerErrors.MajorityRemedy}") : outcome);
        }
    }

    private bool HasReplicas() => _location.Broker.CurrentUrls?.Invoke().Count > 1;

    // A server forwards appends to a leader that is cut off, and they are lost without a reply. A copy reaches the next
    // leader sooner than a retry after the timeout. The first request stays open, because the leader may be just slow.
    private async Task<ulong> PublishRepeatedlyAsync(
        string subject, byte[] entry, string id, CancellationToken cancellationToken)
    {
        using CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<ulong> first = _connection.PublishAsync(subject, entry, id, _options.AppendLimit, done.Token).AsTask();
        try
        {
            Task pause = Task.Delay(ResendInterval, _time, done.Token);
            while (await Task.WhenAny(first, pause) != first)
            {
                pause = Task.Delay(ResendInterval, _time, done.Token);
                try
                {
                    return await _connection.PublishAsync(subject, entry, id, ResendInterval, done.Token);
                }
                catch (NatsException)
                {
                    // Only the first request decides a failure.
                }
            }

            return await first;
        }
        finally
        {
            await done.CancelAsync();
        }
    }

    // Logs once when acknowledgements stop and once when they resume. A leaderless cluster accepts connections but
    // stores nothing.
    private AppendOutcome TrackOutcome(AppendOutcome outcome)
    {
        if (outcome is not AppendOutcome.Unknown unknown)
        {
            if (Interlocked.Exchange(ref _unacknowledged, 0) >= UnacknowledgedThreshold)
            {
                Log.AppendsResumed(_log);
            }
        }
        else if (Interlocked.Increment(ref _unacknowledged) == UnacknowledgedThreshold && !_disposed)
        {
            Log.AppendsUnacknowledged(_log, unknown.Message);
        }

        return outcome;
    }

    private async ValueTask<AppendOutcome> AppendInPartsAsync(
        ReadOnlyMemory<byte> bytes, DecodedEntry.InParts last, string id, CancellationToken cancellationToken)
    {
        // Parts from before a snapshot are of no use, so they must not be recognised as duplicates.
        ulong snapshot = Reader.LastSnapshotRequest;
        (ulong[] parts, AppendOutcome? failed) =
            await AppendPartsAsync(bytes, last.Digest, snapshot, cancellationToken);
        if (failed is not null)
        {
            return failed;
        }

        byte[] entry = LogEntryCodec.EncodeInParts(last with { Sequences = parts });
        AppendOutcome outcome =
            await PublishAsync(_subjects.OfSubmission(_location.Self), entry, $"{id}:{snapshot}", cancellationToken);
        return outcome is AppendOutcome.Stored stored && await IsSplitAsync(parts.Min(), stored, cancellationToken)
            ? new AppendOutcome.Unknown("a snapshot was taken between the campaign's parts") : outcome;
    }

    // Parts go into the log itself. A campaign stored elsewhere could arrive late or change, and agents that read it
    // differently would diverge permanently.
    private async Task<(ulong[] Parts, AppendOutcome? Failed)> AppendPartsAsync(
        ReadOnlyMemory<byte> rest, Digest digest, ulong snapshot, CancellationToken cancellationToken)
    {
        ulong[] sequences = new ulong[(rest.Length + LogEntryCodec.MaxPartBytes - 1) / LogEntryCodec.MaxPartBytes];
        for (int i = 0; i < sequences.Length; i++)
        {
            ReadOnlyMemory<byte> part = rest[..Math.Min(rest.Length, LogEntryCodec.MaxPartBytes)];
            rest = rest[part.Length..];
            string id = $"{digest}:{i}:{_location.Self}:{snapshot}";
            AppendOutcome outcome = await PublishAsync(
                _subjects.OfPart(_location.Self), LogEntryCodec.EncodePart(part), id, cancellationToken);
            if (outcome is not AppendOutcome.Stored stored)
            {
                return ([], outcome);
            }

            sequences[i] = stored.Sequence;
        }

        return (sequences, null);
    }

    // In doubt the campaign is sent again, which is harmless.
    private async Task<bool> IsSplitAsync(
        ulong firstPart, AppendOutcome.Stored last, CancellationToken cancellationToken)
    {
        try
        {
            return (await SnapshotEntries.RequestsAsync(firstPart, 1, cancellationToken))
                .Any(request => request.Sequence < last.Sequence);
        }
        catch (NatsException)
        {
            return true;
        }
    }

    private static bool IsTimeout(Exception e, CancellationTokenSource timeout) =>
        e is OperationCanceledException && timeout.IsCancellationRequested;

    private static InvalidOperationException NotStarted() => new("the pool was not started");
}
