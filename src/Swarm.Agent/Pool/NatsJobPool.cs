using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Pool.Connection;
using Swarm.Agent.Ports;
using Swarm.Agent.Wire;
using Swarm.Core;

namespace Swarm.Agent.Pool;

/// <summary>
/// The event log on NATS JetStream: one stream for entries and an object store for small blobs. An acknowledged entry
/// is stored, but takes effect only when it is read back.
/// </summary>
internal sealed class NatsJobPool : IJobPool, IAsyncDisposable
{
    private static readonly TimeSpan ClockLimit = TimeSpan.FromSeconds(2);

    // Consecutive unacknowledged appends before a warning. A single one can be lost in a broker reload.
    private const int Silence = 2;

    private readonly PoolPlace _place;
    private readonly PoolSubjects _subjects;
    private readonly PoolOptions _options;
    private readonly BrokerConnection _connection;
    private readonly PoolStreams _streams;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _closing = new();

    private PoolBlobs? _blobs;
    private LogReader? _reader;
    private Task _guarding = Task.CompletedTask;
    private int _unknowns;
    private volatile bool _disposed;

    internal NatsJobPool(PoolOptions options, PoolPlace place, ILoggerFactory loggers, TimeProvider time)
    {
        _place = place;
        _log = loggers.CreateLogger<NatsJobPool>();
        _time = time;
        _subjects = new PoolSubjects(place.Swarm);
        _options = options;
        _connection = new BrokerConnection(
            place.Broker,
            place.Self,
            loggers.CreateLogger<BrokerConnection>(),
            time,
            place.Broker.StoreFolder is null ? StallGuard.Watch : null);
        _streams = new PoolStreams(_connection, options, place, _subjects, _log);
    }

    /// <inheritdoc/>
    public bool IsConnected => _connection.IsOpen;

    /// <summary>How many entries could not be read.</summary>
    internal long Malformed => _reader?.Malformed ?? 0;

    private PoolBlobs Blobs => _blobs ?? throw NotStarted();

    /// <summary>Connects, then creates the streams (the founder) or opens them (other agents).</summary>
    /// <exception cref="SwarmException">The broker is unreachable, refuses, or holds another swarm's log.</exception>
    internal async Task StartAsync(bool founding, CancellationToken cancellationToken)
    {
        await ConnectAsync(cancellationToken);
        await (founding ? _streams.MakeAsync(cancellationToken) : _streams.FindAsync(cancellationToken));
        _blobs = new PoolBlobs(_connection, _streams, _subjects);
        _reader = new LogReader(_connection, _streams, _subjects, _options, _log);
        StreamState state = await _streams.StateAsync(cancellationToken);
        Log.Opened(_log, _subjects.Stream, _place.Broker.Address, state.LastSeq);
        if (await ClockAheadAsync(cancellationToken) is { } ahead && BrokerClock.IsApart(ahead))
        {
            Log.ClocksApart(_log, ahead.TotalSeconds);
        }

        // Monitor the disk of a local broker, or the connection to a remote one.
        _guarding = _place.Broker.StoreFolder is { } store
            ? new SpaceGuard(_streams, store, _log, _time).RunAsync(_closing.Token)
            : new StallGuard(_connection, _log, _time).RunAsync(_closing.Token);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken) =>
        (_reader ?? throw NotStarted()).ReadAsync(after, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PoolEvent entry, CancellationToken cancellationToken) =>
        PublishAsync(_subjects.Of(_place.Self, entry), PoolCodec.Encode(entry), id: null, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken)
    {
        byte[] entry;
        if (campaign.Bytes.Length <= PoolCodec.MaxPartBytes)
        {
            entry = PoolCodec.EncodeSubmission(campaign.Bytes, campaign.Owner);
        }
        else
        {
            (ulong[] parts, AppendOutcome? failed) = await AppendPartsAsync(campaign, cancellationToken);
            if (failed is not null)
            {
                return failed;
            }

            entry = PoolCodec.EncodeInParts(
                new PoolRead.InParts(campaign.Digest, campaign.Bytes.Length, parts, campaign.Owner));
        }

        string id = $"{campaign.Graph.Id}:{campaign.Digest}:{campaign.Owner.Name}";
        return await PublishAsync(_subjects.OfSubmission(_place.Self), entry, id, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken) =>
        await Blobs.PutAsync(digest, content, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken) =>
        await Blobs.OpenAsync(digest, cancellationToken);

    /// <summary>The log's last sequence number; 0 while the broker does not answer.</summary>
    internal async Task<ulong> EndOfLogAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(ClockLimit, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return IsConnected ? (await _streams.StateAsync(either.Token)).LastSeq : 0;
        }
        catch (Exception e) when (e is NatsException or SwarmException || IsOver(e, limit))
        {
            return 0;
        }
    }

    /// <summary>How far the broker's clock is ahead of this host's; null while the broker does not answer.</summary>
    internal async Task<TimeSpan?> ClockAheadAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(ClockLimit, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return IsConnected
                ? await BrokerClock.AheadAsync(_connection, _subjects.Stream, _time, either.Token)
                : null;
        }
        catch (Exception e) when (e is NatsException || IsOver(e, limit))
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
        await _connection.DisposeAsync();
        _closing.Dispose();
    }

    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _connection.ConnectAsync(cancellationToken);
        }
        catch (NatsException e)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"the broker {_place.Broker.Address} cannot be reached ({e.Message}): start it, or name another with "
                + "pool.url",
                e);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<AppendOutcome> PublishAsync(
        string subject, byte[] entry, string? id, CancellationToken cancellationToken)
    {
        try
        {
            return Told(new AppendOutcome.Stored(
                await _connection.PublishAsync(subject, entry, id, _options.AppendLimit, cancellationToken)));
        }
        catch (NatsException e)
        {
            return Told(BrokerErrors.OutcomeOf(e));
        }
    }

    // Logs once when acknowledgements stop and once when they resume. A leaderless cluster accepts connections but
    // stores nothing.
    private AppendOutcome Told(AppendOutcome outcome)
    {
        if (outcome is not AppendOutcome.Unknown unknown)
        {
            if (Interlocked.Exchange(ref _unknowns, 0) >= Silence)
            {
                Log.BrokerAnswers(_log);
            }
        }
        else if (Interlocked.Increment(ref _unknowns) == Silence && !_disposed)
        {
            Log.BrokerSilent(_log, unknown.Message);
        }

        return outcome;
    }

    // Parts go into the log itself. A campaign stored elsewhere could arrive late or change, and agents that read it
    // differently would diverge permanently.
    private async Task<(ulong[] Parts, AppendOutcome? Failed)> AppendPartsAsync(
        CampaignDocument campaign, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> rest = campaign.Bytes;
        ulong[] sequences = new ulong[(rest.Length + PoolCodec.MaxPartBytes - 1) / PoolCodec.MaxPartBytes];
        for (int i = 0; i < sequences.Length; i++)
        {
            ReadOnlyMemory<byte> part = rest[..Math.Min(rest.Length, PoolCodec.MaxPartBytes)];
            rest = rest[part.Length..];
            string id = $"{campaign.Digest}:{i}:{_place.Self}";
            AppendOutcome outcome = await PublishAsync(
                _subjects.OfPart(_place.Self), PoolCodec.EncodePart(part), id, cancellationToken);
            if (outcome is not AppendOutcome.Stored stored)
            {
                return ([], outcome);
            }

            sequences[i] = stored.Sequence;
        }

        return (sequences, null);
    }

    private static bool IsOver(Exception e, CancellationTokenSource limit) =>
        e is OperationCanceledException && limit.IsCancellationRequested;

    private static InvalidOperationException NotStarted() => new("the pool was not started");
}
