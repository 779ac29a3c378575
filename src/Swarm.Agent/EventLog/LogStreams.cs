using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;

namespace Swarm.Agent.EventLog;

/// <summary>Creates or validates the log stream and the object store.</summary>
internal sealed class LogStreams(
    BrokerConnection broker, PoolOptions options, LogLocation location, LogSubjects subjects, ILogger log)
{
    private const int Unlimited = -1;

    // No entry is this small, so all appends are rejected. Lowering the byte limit instead would drop stored entries.
    private const int ClosedMsgSize = 1;

    // Only for an embedded broker, whose files this agent can access.
    private readonly StreamUndo? _undo = location.Broker.StoreFolder is { } folder ? new(folder) : null;

    /// <summary>Creates the streams if they do not exist. Called by the founder.</summary>
    /// <exception cref="SwarmException">The log belongs to another swarm, or the broker refuses.</exception>
    internal async Task CreateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await CreateLogAsync(cancellationToken);
            await CreateBlobsAsync(cancellationToken);
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain("the pool cannot be created", e);
        }
    }

    /// <summary>Validates the existing streams. Called by all other agents.</summary>
    /// <exception cref="SwarmException">They are missing or misconfigured.</exception>
    internal async Task FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            CheckRequiredSettings(await ConfigOfAsync(subjects.Stream, cancellationToken));
            await ConfigOfAsync(subjects.BlobStream, cancellationToken);
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.StreamNotFound)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"the pool cannot be found ({none.Error.Description}): wait if it is being restored, or else restore a "
                + "backup",
                none);
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain("the pool cannot be found", e);
        }
    }

    /// <summary>Blocks or unblocks writes to both streams.</summary>
    internal async Task SetWritableAsync(bool open, CancellationToken cancellationToken)
    {
        // Change the log last, so that a client that observes its new state finds the blob stream in the same state.
        foreach (string name in (string[])[subjects.BlobStream, subjects.Stream])
        {
            StreamConfig found = await ConfigOfAsync(name, cancellationToken);
            await ChangeAsync(
                found, found with { MaxMsgSize = open ? Unlimited : ClosedMsgSize }, cancellationToken);
        }
    }

    /// <summary>The log stream's state, including its last sequence and size.</summary>
    internal async Task<StreamState> StateAsync(CancellationToken cancellationToken) =>
        (await InfoOfAsync(subjects.Stream, cancellationToken)).State;

    /// <summary>The log's last sequence; 0 if the server that answers may have an outdated copy.</summary>
    internal async Task<ulong> EndAsync(CancellationToken cancellationToken) =>
        await InfoOfAsync(subjects.Stream, cancellationToken) is var info && LacksLeader(info) ? 0 : info.State.LastSeq;

    /// <summary>
    /// The payload of a stored message, from the stream's leader; null when there is no such message.
    /// </summary>
    internal async Task<ReadOnlyMemory<byte>?> GetMessageAsync(
        string stream, StreamMsgGetRequest request, CancellationToken cancellationToken) =>
        (await GetStoredAsync(stream, request, cancellationToken))?.Data;

    /// <summary>Whether the entry at a sequence has a timestamp; null if the log is trimmed past it.</summary>
    internal async Task<bool?> HasEntryAsync(ulong sequence, long micros, CancellationToken cancellationToken) =>
        await GetStoredAsync(subjects.Stream, new() { Seq = sequence }, cancellationToken) is { } stored
            ? OrderedReader.HasTime(stored, micros)
            : sequence < (await StateAsync(cancellationToken)).FirstSeq ? null : false;

    /// <summary>Whether entries and blobs may be purged, which trimming needs.</summary>
    internal async Task<bool> AllowsPurgeAsync(CancellationToken cancellationToken) =>
        !(await ConfigOfAsync(subjects.Stream, cancellationToken)).DenyPurge
        && !(await ConfigOfAsync(subjects.BlobStream, cancellationToken)).DenyPurge;

    /// <summary>The number of messages of each subject that matches a filter, from the stream's leader.</summary>
    internal async Task<IDictionary<string, long>> CountBySubjectAsync(
        string stream, string filter, CancellationToken cancellationToken)
    {
        StreamInfoRequest request = new() { SubjectsFilter = filter };
        StreamInfo info = (await broker.QueryAsync(
            token => broker.JetStream.GetStreamAsync(stream, request, token), cancellationToken)).Info;
        return info.Cluster is { Leader: null or "" } && info.Config.NumReplicas > 1
            ? throw new NatsException($"stream {stream} has no leader")
            : info.State.Subjects ?? new Dictionary<string, long>();
    }

    /// <summary>The log's size and servers; null if it has no leader that a majority follows.</summary>
    internal async Task<LogState?> DescribeAsync(CancellationToken cancellationToken)
    {
        StreamInfo info = await InfoOfAsync(subjects.Stream, cancellationToken);
        StreamInfo blobs = await InfoOfAsync(subjects.BlobStream, cancellationToken);
        bool isClustered = info.Config.NumReplicas > 1;
        return LacksLeader(info) ? null : new LogState(
            (long)info.State.LastSeq,
            info.State.Bytes + blobs.State.Bytes,
            isClustered ? ServerNames.AgentOf(info.Cluster!.Leader!) : "",
            [
                .. (info.Cluster?.Replicas ?? [])
                    .Select(peer => (ServerNames.AgentOf(peer.Name), IsOnline(peer), (long)peer.Lag)),
            ])
        {
            FirstSequence = (long)info.State.FirstSeq,
            RestoreMark = blobs.Config.Description ?? "",
            IsClosed = info.Config.MaxMsgSize == ClosedMsgSize,
            UsedPermille = (int)new[] { info, blobs }
                .Max(one => one.Config.MaxBytes > 0 ? one.State.Bytes * 1000 / one.Config.MaxBytes : 0),
        };
    }

    private static bool LacksLeader(StreamInfo info) =>
        info.Config.NumReplicas > 1 && (info.Cluster?.Leader is null or "" || LacksMajority(info.Cluster));

    // A leader that is cut off steps down only after up to 20 s, but the others may elect a new one after 4 s.
    private static bool LacksMajority(ClusterInfo cluster) => cluster.Replicas is { } followers
        && 2 * (followers.Count(peer => IsOnline(peer) && peer.Active.TotalSeconds < 4) + 1) <= followers.Count + 1;

    // The server flags a crashed peer only after minutes. A peer answers every second; zero means that it never has.
    private static bool IsOnline(PeerInfo peer) => !peer.Offline && peer.Active.TotalSeconds is > 0 and < 5;

    private async Task CreateLogAsync(CancellationToken cancellationToken)
    {
        StreamConfig found = await GetOrCreateAsync(LogConfig(), cancellationToken);
        CheckRequiredSettings(found);
        CheckMarker(found);
        StreamConfig wanted = found with
        {
            Description = Description ?? found.Description,
            MaxBytes = Larger(found.MaxBytes),
            DuplicateWindow = options.DuplicateWindow,
            NumReplicas = options.Replicas,
            DenyDelete = true,
            DenyPurge = found.DenyPurge || DeniesPurge,
        };
        await ChangeAsync(found, wanted, cancellationToken);
    }

    // Look the stream up first, so that on an external broker only one agent needs permission to create streams.
    private async Task<StreamConfig> GetOrCreateAsync(StreamConfig config, CancellationToken cancellationToken)
    {
        string name = config.Name!;
        try
        {
            return await ConfigOfAsync(name, cancellationToken);
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.StreamNotFound)
        {
            try
            {
                INatsJSStream made = await broker.ChangeAsync(
                    token => broker.JetStream.CreateStreamAsync(config, token), cancellationToken);
                ConfigEcho.Check(config, made.Info.Config);
            }
            catch (NatsJSApiException taken) when (taken.Error.ErrCode == BrokerErrors.StreamNameExists)
            {
                // Another agent created it first.
            }

            return await ConfigOfAsync(name, cancellationToken);
        }
    }

    private async Task<StreamConfig> ConfigOfAsync(string name, CancellationToken cancellationToken) =>
        (await InfoOfAsync(name, cancellationToken)).Config;

    private async Task<StreamInfo> InfoOfAsync(string name, CancellationToken cancellationToken) =>
        (await broker.QueryAsync(
            token => broker.JetStream.GetStreamAsync(name, cancellationToken: token), cancellationToken)).Info;

    // A server crash during an update can lose the stream, so skip needless updates, but finish an unconfirmed one.
    private async Task ChangeAsync(StreamConfig found, StreamConfig wanted, CancellationToken cancellationToken)
    {
        string name = wanted.Name!;
        if (found == wanted && _undo?.HasSaved(name) is not true)
        {
            return;
        }

        _undo?.Save(name);
        NatsJSStream changed = await broker.ChangeAsync(
            token => broker.JetStream.UpdateStreamAsync(wanted, token), cancellationToken);
        ConfigEcho.Check(wanted, changed.Info.Config);
        _undo?.Discard(name);
    }

    private async Task CreateBlobsAsync(CancellationToken cancellationToken)
    {
        StreamConfig found = await GetOrCreateAsync(BlobConfig(), cancellationToken);
        await ChangeAsync(
            found,
            found with
            {
                AllowRollupHdrs = false,
                DenyDelete = found.DenyDelete || location.Broker.StoreFolder is null,
                DenyPurge = found.DenyPurge || DeniesPurge,
            },
            cancellationToken);
    }

    // A lower limit would make the server drop the oldest entries at once, whatever its discard policy says.
    private long Larger(long present)
    {
        long asked = options.MaxBytes ?? (location.InheritsLimit ? present : Unlimited);
        if (asked == Unlimited || (present != Unlimited && present <= asked))
        {
            return asked;
        }

        Log.LimitNotLowered(log, asked, present);
        return present;
    }

    // On an embedded broker, a different marker means that the swarm's CA changed. On an external one it means another
    // swarm.
    private void CheckMarker(StreamConfig found)
    {
        bool isOurs = Description is null || string.IsNullOrEmpty(found.Description)
            || found.Description == Description || location.Broker.StoreFolder is not null;
        if (!isOurs)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the broker {location.Broker.Address} holds the log '{location.Swarm}' of another swarm: name one of "
                + "its agents with --join, or set pool.name to found another swarm there");
        }
    }

    // Checks the settings that the log depends on. Limits may differ, because the founder chooses them.
    private void CheckRequiredSettings(StreamConfig found)
    {
        string? wrong = found switch
        {
            { Subjects: var kept } when kept?.Count != 1 || !kept.Contains(subjects.All) => "has the wrong subjects",
            { Storage: not StreamConfigStorage.File } => "is kept in memory",
            { Retention: not StreamConfigRetention.Limits } => "deletes entries that were read",
            { Discard: not StreamConfigDiscard.New } => "discards old entries when it is full",
            { MaxAge: var age } when age > TimeSpan.Zero => "expires entries by age",
            _ => null,
        };
        if (wrong is not null)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the stream {subjects.Stream} {wrong}: delete it and found the swarm again");
        }
    }

    // The embedded broker lets only its host purge. An external one may let any agent, and the flag cannot be lifted.
    private bool DeniesPurge => location.Broker.StoreFolder is null && options.Retention is null;

    private string? Description =>
        location.SwarmMarker is { } mark ? $"The log of swarm {location.Swarm}, marked {mark}" : null;

    private StreamConfig LogConfig() => new()
    {
        Name = subjects.Stream,
        Description = Description,
        Subjects = [subjects.All],
        Retention = StreamConfigRetention.Limits,
        Storage = StreamConfigStorage.File,
        Discard = StreamConfigDiscard.New,
        MaxBytes = options.MaxBytes ?? Unlimited,
        MaxMsgs = Unlimited,
        MaxAge = TimeSpan.Zero,
        DuplicateWindow = options.DuplicateWindow,
        NumReplicas = options.Replicas,
        DenyDelete = true,
        DenyPurge = DeniesPurge,
    };

    // An object store's stream, except that agents can remove nothing: one that may remove some may remove all.
    private StreamConfig BlobConfig() => new()
    {
        Name = subjects.BlobStream,
        Subjects = [$"$O.{subjects.Blobs}.C.>", $"$O.{subjects.Blobs}.M.>"],
        Storage = StreamConfigStorage.File,
        Discard = StreamConfigDiscard.New,
        MaxBytes = Unlimited,
        NumReplicas = options.Replicas,
        DenyDelete = location.Broker.StoreFolder is null,
        DenyPurge = DeniesPurge,
        AllowDirect = true,
    };

    private async Task<StoredMessage?> GetStoredAsync(
        string stream, StreamMsgGetRequest request, CancellationToken cancellationToken)
    {
        string subject = $"{broker.JetStream.Opts.Prefix}.STREAM.MSG.GET.{stream}";
        try
        {
            StreamMsgGetResponse found = await broker.QueryAsync(
                token => broker.JetStream.JSRequestResponseAsync<StreamMsgGetRequest, StreamMsgGetResponse>(
                    subject, request, token),
                cancellationToken);
            return found.Message;
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.MessageNotFound)
        {
            return null;
        }
    }
}
