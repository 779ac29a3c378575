using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.EventLog;
using Swarm.Agent.Platform;
using Swarm.Agent.Replication;
using Swarm.Agent.Runtime;
using Swarm.Agent.Snapshots;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Answers requests about the log's replicas, snapshots and backups.</summary>
internal sealed class PoolRequestHandler(
    AgentOptions options,
    ICoreReader reader,
    SubmissionHandler submissions,
    JetStreamEventLog log,
    ReplicaDirectory directory,
    ReplicaOffers offers,
    ReplicaRegistration registration,
    LogHosting hosting,
    LogBackups backups,
    StableSnapshots snapshots,
    AgentProcessState process,
    TimeProvider time)
{
    private const int MaxIssuerGrantLength = 8192;

    private static readonly TimeSpan s_snapshotTimeout = TimeSpan.FromSeconds(50);

    internal async Task<V1.PoolStatusReply> StatusAsync(CancellationToken cancellationToken)
    {
        V1.PoolStatusReply reply = new()
        {
            Replicas = directory.Current,
            Host = hosting.IsReplicated ? "" : log.Host?.Text ?? "",
            IsExternal = options.Pool.Url is not null || (log.Host is null && !hosting.IsReplicated),
            HasOperatorCa = process.HasOperatorCa,
            Checkpoint = snapshots.All is [.., var newest] ? Encode(newest) : null,
        };
        reply.Evicted.AddRange(await reader.QueryAsync(
            (core, _) => reply.Replicas.Replicas.Select(replica => replica.Agent)
                .Where(name => core.Queries.GetEvictionReason(AgentId.Parse(name)) is not null).ToArray(),
            cancellationToken));
        if (await log.DescribeAsync(cancellationToken) is { } state)
        {
            reply.IsAvailable = true;
            reply.Leader = state.Leader;
            reply.FirstSequence = state.FirstSequence;
            reply.LastSequence = state.LastSequence;
            reply.SizeBytes = state.SizeBytes;
            reply.IsClosed = state.IsClosed;
            reply.UsedPermille = state.UsedPermille;
            reply.Followers.AddRange(state.Followers.Select(follower =>
                new V1.PoolStatusReply.Types.Follower
                {
                    Server = follower.Name,
                    IsOnline = follower.IsOnline,
                    Lag = follower.Lag
                }));
        }

        return reply;
    }

    /// <summary>Appends a request for a set of replicas, and returns once it is applied.</summary>
    internal async Task<V1.ReplicaSet> ChangeAsync(
        V1.ChangeReplicasRequest request, CancellationToken cancellationToken)
    {
        V1.ReplicaSet before = directory.Current;
        MemberView view = await reader.QueryAsync((core, _) => core.Queries.View, cancellationToken);
        string? absent = request.Agents.FirstOrDefault(name =>
            !before.HasReplica(name) && !(AgentId.TryParse(name, out AgentId agent) && view.Find(agent) is not null));
        string? problem = options.Pool.Url is not null || (log.Host is null && !hosting.IsReplicated)
                ? "the log is on an external broker: replicate it there and set pool.replicas"
            : request.IsAutomatic ? GetStandingOrderError(request.Agents)
            : before.GetRefusalReason(request.Agents) ?? (absent is not null
                ? $"'{Printable.Of(absent, 60)}' is not a running member; 'swarm agent list' shows them"
            : before.Replicas.Count == 0 && !request.Agents.Contains(log.Host?.Text)
                ? $"{log.Host} runs the broker and must be one of the first replicas; afterwards 'swarm pool replace "
                    + $"{log.Host} NEW' retires it"
            : null);
        if (problem is not null)
        {
            throw new SwarmException(ErrorCode.BadReference, problem);
        }

        if (request.Agents.All(before.HasReplica))
        {
            // The caller renews the issuer grants next, and needs requests for the replicas' current keys.
            offers.RefreshGrantRequest();
            await registration.RegisterAsync(all: true, cancellationToken);
        }

        // The directory has seen the entry before the core, which leaves such entries to the host.
        await submissions.RequestAsync(
            new LogEntry.ReplicasRequested([.. request.Agents.Select(name => AgentId.Parse(name))]),
            request.Order,
            _ => false,
            Ignored,
            cancellationToken);
        V1.ReplicaSet set = directory.Current;
        bool isNew = set.AsOfMicros > before.AsOfMicros
            && (request.IsAutomatic || set.Change is null || set.Change.RequestMicros != before.Change?.RequestMicros);
        return isNew ? set
            : throw Ignored(set.GetRefusalReason(request.Agents) ?? "a newer request was already applied");

        static SwarmException Ignored(string why) => new(
            ErrorCode.BrokerRefused, $"the request had no effect: {why}; 'swarm pool status' shows the current state");
    }

    /// <summary>
    /// Requests a snapshot, and returns the first stable one that covers everything that is in the log now.
    /// </summary>
    internal async Task<V1.StableCheckpoint> TakeSnapshotAsync(CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        ulong end = await log.EndOfLogAsync(cancellationToken);
        (ulong last, ulong applied) = await reader.QueryAsync(
            (core, _) => (core.Queries.LastSnapshot, core.Queries.AppliedSequence),
            cancellationToken);
        end = Math.Max(end, applied);
        while (s_snapshotTimeout - time.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            Task changed = snapshots.Changed;
            if (snapshots.All is [.., var newest] && newest.Sequence > end)
            {
                return Encode(newest);
            }

            if (last <= end)
            {
                last = await RequestSnapshotAsync(last, cancellationToken);
            }
            else
            {
                await Signal.WaitAsync([changed], left, time, cancellationToken);
            }
        }

        throw new SwarmException(
            ErrorCode.NotReady,
            "the snapshot is not stable yet: a quorum of the members must sign it; 'swarm agent list' shows who is "
            + "down, and 'swarm pool status' the newest stable one");
    }

    internal async Task<V1.GrantDelegationReply> GrantAsync(
        V1.GrantDelegationRequest request, CancellationToken cancellationToken)
    {
        if (request.Certificate.Length is 0 or > MaxIssuerGrantLength)
        {
            throw new SwarmException(ErrorCode.BadReference, "the issuer grant must be one PEM certificate");
        }

        V1.ReplicaReport report = new() { Delegation = request.Certificate };
        await submissions.AppendAsync(new LogEntry.ReplicaReported(report.ToByteArray()), cancellationToken);
        return new V1.GrantDelegationReply();
    }

    internal async IAsyncEnumerable<V1.BackupChunk> BackupAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using Stream file = await backups.TakeAsync(log, cancellationToken);
        await foreach (V1.BackupChunk chunk in BackupChunks.ReadAsync(file, cancellationToken))
        {
            yield return chunk;
        }
    }

    internal async Task<V1.RestoreReply> RestoreAsync(
        IAsyncEnumerable<V1.BackupChunk> chunks, CancellationToken cancellationToken)
    {
        // A malformed request is refused before anything is locked.
        await using IAsyncEnumerator<V1.BackupChunk> upload = chunks.GetAsyncEnumerator(cancellationToken);
        bool hasChunk = await upload.MoveNextAsync();

        // This agent's own reader fails when the log is replaced, which would end the process halfway.
        using IDisposable hold = process.DelayExit();
        LogBackup restored = await backups.RestoreAsync(
            log,
            async file =>
            {
                bool force = false;
                for (; hasChunk; hasChunk = await upload.MoveNextAsync())
                {
                    force |= upload.Current.Force;
                    await file.WriteAsync(upload.Current.Content.Memory, cancellationToken);
                }

                return force;
            },
            cancellationToken);
        return new V1.RestoreReply
        {
            LastSequence = restored.Streams[0].LastSequence,
            PreviousLog = backups.SafetyFile
        };
    }

    private string? GetStandingOrderError(IReadOnlyList<string> agents) =>
        hosting.IsReplicated ? "the log is replicated already; 'swarm pool status' shows where"
        : !process.HasOperatorCa ? "without a CA no host is marked as trusted: run 'swarm pool replicate A B C'"
        : agents is not [var host] || host != log.Host?.Text ? $"the order must name {log.Host}, which runs the broker"
        : null;

    // Returns the position of a later snapshot, which another agent may have requested first.
    private async Task<ulong> RequestSnapshotAsync(ulong previous, CancellationToken cancellationToken)
    {
        string? reason = await submissions.AppendAsync(new LogEntry.SnapshotRequested(previous), cancellationToken);
        ulong last = await reader.QueryAsync((core, _) => core.Queries.LastSnapshot, cancellationToken);
        return last > previous ? last : throw new SwarmException(
            ErrorCode.NotReady, $"the request for a snapshot was ignored: {reason}; use an agent that is a member");
    }

    private static V1.StableCheckpoint Encode(StableSnapshot snapshot) => new()
    {
        Sequence = (long)snapshot.Sequence,
        BrokerMicros = snapshot.BrokerMicros,
        Digest = Protocol.ModelCodec.Encode(snapshot.Digest),
    };
}
