using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Broker;
using Swarm.Agent.Pool.Connection;

namespace Swarm.Agent.Pool;

/// <summary>Makes the log's stream and the object store, or checks that they are what the swarm needs.</summary>
internal sealed class PoolStreams(
    BrokerConnection broker, PoolOptions options, PoolPlace place, PoolSubjects subjects, ILogger log)
{
    private const int Unlimited = -1;

    // No entry is that small, so nothing gets in; lowering the limit of bytes instead would drop what is there.
    private const int ClosedMsgSize = 1;

    // Only where the broker is this agent's own: of another's it sees no files.
    private readonly StreamUndo? _undo = place.Broker.StoreFolder is { } folder ? new(folder) : null;

    /// <summary>Makes them, or finds them as they were made; the founder's part.</summary>
    /// <exception cref="SwarmException">The log is another swarm's, or the broker refuses.</exception>
    internal async Task MakeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await MakeLogAsync(cancellationToken);
            await MakeBlobsAsync(cancellationToken);
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain("the pool cannot be made", e);
        }
    }

    /// <summary>Finds them and checks them; the part of everybody else.</summary>
    /// <exception cref="SwarmException">They are not there, or not what the swarm needs.</exception>
    internal async Task FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            CheckPromises(await ConfigOfAsync(subjects.Stream, cancellationToken));
            await ConfigOfAsync(subjects.BlobStream, cancellationToken);
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain("the pool cannot be found", e);
        }
    }

    /// <summary>Lets nothing more in, or lets things in again.</summary>
    internal async Task SetOpenAsync(bool open, CancellationToken cancellationToken)
    {
        // The log last: who is refused by it, or taken again, finds the files' stream so too.
        foreach (string name in (string[])[subjects.BlobStream, subjects.Stream])
        {
            StreamConfig found = await ConfigOfAsync(name, cancellationToken);
            await ChangeAsync(
                found, found with { MaxMsgSize = open ? Unlimited : ClosedMsgSize }, cancellationToken);
        }
    }

    /// <summary>The last sequence the log gave, and how many bytes it holds.</summary>
    internal async Task<StreamState> StateAsync(CancellationToken cancellationToken) =>
        (await InfoOfAsync(subjects.Stream, cancellationToken)).State;

    /// <summary>
    /// The payload of a stored message, from the stream's leader; null when there is no such message.
    /// </summary>
    internal async Task<ReadOnlyMemory<byte>?> GetMessageAsync(
        string stream, StreamMsgGetRequest request, CancellationToken cancellationToken)
    {
        string subject = $"{broker.JetStream.Opts.Prefix}.STREAM.MSG.GET.{stream}";
        try
        {
            StreamMsgGetResponse found = await broker.QueryAsync(
                token => broker.JetStream.JSRequestResponseAsync<StreamMsgGetRequest, StreamMsgGetResponse>(
                    subject, request, token),
                cancellationToken);
            return found.Message.Data;
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.MessageNotFound)
        {
            return null;
        }
    }

    private async Task MakeLogAsync(CancellationToken cancellationToken)
    {
        StreamConfig found = await FindOrMakeAsync(LogConfig(), cancellationToken);
        CheckPromises(found);
        CheckMark(found);
        StreamConfig wanted = found with
        {
            Description = Description ?? found.Description,
            MaxBytes = Larger(found.MaxBytes),
            DuplicateWindow = options.DuplicateWindow,
            NumReplicas = options.Replicas,
            DenyDelete = true,
            DenyPurge = true,
        };
        await ChangeAsync(found, wanted, cancellationToken);
    }

    // Asked for first: at a broker of others only one agent need have the right to make anything.
    private async Task<StreamConfig> FindOrMakeAsync(StreamConfig config, CancellationToken cancellationToken)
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
                // Another agent was quicker.
            }

            return await ConfigOfAsync(name, cancellationToken);
        }
    }

    private async Task<StreamConfig> ConfigOfAsync(string name, CancellationToken cancellationToken) =>
        (await InfoOfAsync(name, cancellationToken)).Config;

    private async Task<StreamInfo> InfoOfAsync(string name, CancellationToken cancellationToken) =>
        (await broker.QueryAsync(
            token => broker.JetStream.GetStreamAsync(name, cancellationToken: token), cancellationToken)).Info;

    // Each change is a moment at which the server must not die, so there is none without need; and none is left open.
    private async Task ChangeAsync(StreamConfig found, StreamConfig wanted, CancellationToken cancellationToken)
    {
        string name = wanted.Name!;
        if (found == wanted && _undo?.Holds(name) is not true)
        {
            return;
        }

        _undo?.Keep(name);
        NatsJSStream changed = await broker.ChangeAsync(
            token => broker.JetStream.UpdateStreamAsync(wanted, token), cancellationToken);
        ConfigEcho.Check(wanted, changed.Info.Config);
        _undo?.Forget(name);
    }

    private async Task MakeBlobsAsync(CancellationToken cancellationToken)
    {
        StreamConfig found = await FindOrMakeAsync(BlobConfig(), cancellationToken);
        await ChangeAsync(
            found, found with { AllowRollupHdrs = false, DenyDelete = true, DenyPurge = true }, cancellationToken);
    }

    // A lower limit would make the server drop the oldest entries at once, whatever its discard policy says.
    private long Larger(long present)
    {
        long asked = options.MaxBytes ?? Unlimited;
        if (asked == Unlimited || (present != Unlimited && present <= asked))
        {
            return asked;
        }

        Log.LimitNotLowered(log, asked, present);
        return present;
    }

    // At a broker of its own a swarm may have got another authority; elsewhere it is another swarm.
    private void CheckMark(StreamConfig found)
    {
        bool isOurs = Description is null || string.IsNullOrEmpty(found.Description)
            || found.Description == Description || place.Broker.StoreFolder is not null;
        if (!isOurs)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the broker {place.Broker.Address} holds the log '{place.Swarm}' of another swarm: name one of its "
                + "agents with --join, or set pool.name to found another swarm there");
        }
    }

    // What the log cannot do without. Limits may differ: they are the founder's.
    private void CheckPromises(StreamConfig found)
    {
        string? wrong = found switch
        {
            { Subjects: var kept } when kept?.Count != 1 || !kept.Contains(subjects.All) => "keeps other entries",
            { Storage: not StreamConfigStorage.File } => "is kept in memory",
            { Retention: not StreamConfigRetention.Limits } => "forgets entries that were read",
            { Discard: not StreamConfigDiscard.New } => "forgets old entries when it is full",
            { MaxAge: var age } when age > TimeSpan.Zero => "forgets entries with age",
            _ => null,
        };
        if (wrong is not null)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the stream {subjects.Stream} {wrong}: delete it and found the swarm anew");
        }
    }

    private string? Description => place.Mark is { } mark ? $"The log of swarm {place.Swarm}, marked {mark}" : null;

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
        DenyPurge = true,
    };

    // An object store's stream, except that nothing can be removed: an agent that may remove some may remove all.
    private StreamConfig BlobConfig() => new()
    {
        Name = subjects.BlobStream,
        Subjects = [$"$O.{subjects.Blobs}.C.>", $"$O.{subjects.Blobs}.M.>"],
        Storage = StreamConfigStorage.File,
        Discard = StreamConfigDiscard.New,
        MaxBytes = Unlimited,
        NumReplicas = options.Replicas,
        DenyDelete = true,
        DenyPurge = true,
        AllowDirect = true,
    };
}
