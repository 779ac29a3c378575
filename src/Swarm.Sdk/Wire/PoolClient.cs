using Grpc.Core;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm pool</c>.</summary>
internal sealed class PoolClient(FailoverConnection connection)
{
    internal async Task<PoolStatus> StatusAsync(CancellationToken cancellationToken)
    {
        PoolStatusReply reply = await connection.CallAsync(
            (c, r, o) => c.PoolStatusAsync(r, o), new PoolStatusRequest(), cancellationToken).ConfigureAwait(false);
        IEnumerable<PoolStatus.Copy> copies = reply.Replicas.Replicas.Count > 0
            ? reply.Replicas.Replicas.Select(replica => CopyOf(reply, replica))
            : reply.Host.Length > 0 ? [new PoolStatus.Copy(reply.Host, "single", 0, "", 0, "")]
            : reply.Followers.Select(follower => follower.Server).Prepend(reply.Leader).Where(name => name.Length > 0)
                .Select(name => CopyOf(reply, new Replica { Agent = name }));
        return new PoolStatus([.. copies], reply.IsExternal, reply.IsAvailable, reply.LastSequence, reply.SizeBytes)
        {
            Findings = [.. Protocol.HealthFindings.OfLog(reply).Select(HealthClient.Read)],
            Pending = ChangeOf(reply.Replicas),
            Offers = [.. reply.Replicas.Change?.Offers.Select(offer => CopyOf(reply, offer)) ?? []],
            IsReplicated = reply.Replicas.Replicas.Count > 0,
            IsAutomatic = reply.Replicas.Planner.Length > 0,
            Trusted = reply.Replicas.Plan?.Trusted ?? [],
            Standby = reply.Replicas.Plan?.Standby?.Agent ?? "",
            HasOperatorCa = reply.HasOperatorCa,
            FirstSequence = reply.FirstSequence,
            Checkpoint = reply.Checkpoint is { } newest ? CheckpointOf(newest) : null,
        };
    }

    /// <summary>Requests these replicas. Returns the change, or null if they are the replicas already.</summary>
    internal async Task<PoolStatus.Change?> ChangeAsync(
        IReadOnlyList<string> agents, CancellationToken cancellationToken)
    {
        ChangeReplicasRequest request =
            new() { Agents = { agents }, Order = connection.ProveRequest($"replicate {string.Join(' ', agents)}") };
        return ChangeOf(
            await connection.CallAsync((c, r, o) => c.ChangeReplicasAsync(r, o), request, cancellationToken)
                .ConfigureAwait(false));
    }

    /// <summary>Orders the broker's host to replicate the log when three trusted hosts are members.</summary>
    internal async Task AutomateAsync(string host, CancellationToken cancellationToken)
    {
        if (!(await StatusAsync(cancellationToken).ConfigureAwait(false)).IsAutomatic)
        {
            ChangeReplicasRequest request =
                new() { Agents = { host }, IsAutomatic = true, Order = connection.ProveRequest($"replicate {host}") };
            await connection.CallAsync((c, r, o) => c.ChangeReplicasAsync(r, o), request, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Offers the agent a trust list, unless it is empty, and returns the agent's.</summary>
    internal async Task<SwarmTrust> ExchangeTrustAsync(string list, CancellationToken cancellationToken)
    {
        ExchangeTrustReply reply = await connection.CallAsync(
            (c, r, o) => c.ExchangeTrustAsync(r, o), new ExchangeTrustRequest { List = list }, cancellationToken)
            .ConfigureAwait(false);
        return new SwarmTrust(reply.List, reply.Holders, reply.AgentKeys);
    }

    /// <summary>What a restore or recovery has lost.</summary>
    internal Task<LostReport> ListLostAsync(CancellationToken cancellationToken) =>
        AskLostAsync(new LostRequest(), cancellationToken);

    /// <summary>The folders that lost campaigns have left at the members.</summary>
    internal Task<LostReport> ListLostFoldersAsync(CancellationToken cancellationToken) =>
        AskLostAsync(new LostRequest { Folders = true }, cancellationToken);

    /// <summary>Forgets those of some lost submissions that the user may, and returns them.</summary>
    internal Task<LostReport> ForgetLostAsync(IReadOnlyList<string> ids, CancellationToken cancellationToken) =>
        AskLostAsync(
            new LostRequest { Forget = { ids }, Order = connection.ProveRequest($"forget {string.Join(' ', ids)}") },
            cancellationToken);

    /// <summary>Takes a checkpoint, and returns when it is stable.</summary>
    internal async Task<PoolStatus.StableCheckpoint> TakeCheckpointAsync(CancellationToken cancellationToken) =>
        CheckpointOf(await connection
            .CallAsync((c, r, o) => c.TakeCheckpointAsync(r, o), new TakeCheckpointRequest(), cancellationToken)
            .ConfigureAwait(false));

    internal Task GrantAsync(string certificate, CancellationToken cancellationToken) => connection.CallAsync(
        (c, r, o) => c.GrantDelegationAsync(r, o), new GrantDelegationRequest { Certificate = certificate },
        cancellationToken);

    internal async Task BackupAsync(Stream destination, CancellationToken cancellationToken)
    {
        await connection.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await foreach (BackupChunk chunk in connection
                .ReadAsync((c, r, o) => c.Backup(r, o), new BackupRequest(), cancellationToken).ConfigureAwait(false))
            {
                await destination.WriteAsync(chunk.Content.Memory, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, connection.Name);
        }
    }

    internal async Task<(long LastSequence, string PreviousLog)> RestoreAsync(
        Stream backup, bool force, CancellationToken cancellationToken)
    {
        await StatusAsync(cancellationToken).ConfigureAwait(false);
        using AsyncClientStreamingCall<BackupChunk, RestoreReply> call =
            connection.ForUploads(connection.CurrentIndex).Restore(cancellationToken: cancellationToken);
        try
        {
            RestoreReply reply = await Upload
                .RunAsync(call, backup, bytes => new BackupChunk { Content = bytes, Force = force }, cancellationToken)
                .ConfigureAwait(false);
            return (reply.LastSequence, reply.PreviousLog);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, connection.Name);
        }
    }

    private static PoolStatus.StableCheckpoint CheckpointOf(StableCheckpoint wire) => new(
        wire.Sequence,
        DateTimeOffset.UnixEpoch.AddMicroseconds(wire.BrokerMicros),
        Protocol.ModelCodec.Decode(wire.Digest));

    private static PoolStatus.Change? ChangeOf(ReplicaSet set) => set.Change is not { } change ? null : new(
        change.RequestMicros, change.Agents, [.. change.Agents.Except(change.Offers.Select(offer => offer.Agent))],
        change.Problem);

    private static PoolStatus.Copy CopyOf(PoolStatusReply reply, Replica replica)
    {
        PoolStatusReply.Types.Follower? follower = reply.Followers.FirstOrDefault(one => one.Server == replica.Agent);
        string role = !reply.IsAvailable ? "unknown" : reply.Leader == replica.Agent ? "leader"
            : follower is { IsOnline: true } ? "follower" : "offline";
        string address = replica.ClientPort == 0
            ? "" : $"{HostPort.HostOf(replica.Endpoint)}:{replica.ClientPort}";
        return new PoolStatus.Copy(replica.Agent, role, follower?.Lag ?? 0, address, replica.RoutePort, replica.Version)
        {
            IssuerGrant = replica.DelegationProof is not { } proof ? null : new(
                replica.DelegationRequest.ToByteArray(), [.. proof.Certificates.Select(one => one.Memory)],
                proof.Signature.Memory),
        };
    }

    private async Task<LostReport> AskLostAsync(LostRequest request, CancellationToken cancellationToken)
    {
        LostReply reply = await connection
            .CallAsync((c, r, o) => c.LostSubmissionsAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        return new LostReport(
            [
                .. reply.Lost.Select(one => new LostReport.Submission(
                    one.Id, one.IsTrigger, one.Name, one.Owner, CampaignMapper.At(one.AcceptedMicros))),
            ],
            reply.Problems)
        {
            Folders = [.. reply.Folders.Select(one => new LostReport.Folder(one.Agent, one.Path))],
        };
    }
}
