using System.Runtime.CompilerServices;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Reads an attempt's log from the agent that ran it, or else from one that keeps a copy.</summary>
internal sealed class RemoteLogReader(ICoreReader reader, GrpcPeerTransport peers)
{
    private const int MaxParallelism = 32;

    internal async IAsyncEnumerable<V1.LogChunk> ReadAsync(
        AgentId holder,
        ActivityId activity,
        Attempt attempt,
        V1.LogsRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        PeerLogQuery query = new(activity, attempt, request.Follow, request.TailLines);
        Member? own = await reader.QueryAsync((core, _) => core.Queries.View.Find(holder), cancellationToken);
        SwarmException absence = new(
            ErrorCode.PeerUnreachable,
            $"agent {holder}, which ran this attempt, is not in the swarm at present, and no other has a log of it");
        if (own is not null)
        {
            await using IAsyncEnumerator<TaskOutputChunk> pieces = peers
                .LogsAsync(own.Agent, own.Endpoint, query, cancellationToken).GetAsyncEnumerator(cancellationToken);
            bool? hasMore = null;
            try
            {
                hasMore = await pieces.MoveNextAsync();
            }
            catch (SwarmException away) when (away.Code == ErrorCode.PeerUnreachable)
            {
                // An agent that has failed stays a member for a while.
                absence = away;
            }

            for (; hasMore == true; hasMore = await pieces.MoveNextAsync())
            {
                yield return PeerLogs.Write(pieces.Current);
            }

            if (hasMore is not null)
            {
                yield break;
            }
        }

        Member copy = await FindCopyAsync(query, holder, cancellationToken) ?? throw absence;
        await foreach (TaskOutputChunk piece in peers.LogsAsync(copy.Agent, copy.Endpoint, query, cancellationToken))
        {
            yield return PeerLogs.Write(piece);
        }
    }

    /// <summary>Another agent that has a log of an attempt; null if none answers with one.</summary>
    internal async Task<AgentId?> FindCopyAsync(ActivityId activity, Attempt attempt, CancellationToken token) =>
        (await FindCopyAsync(new PeerLogQuery(activity, attempt, false, 1), null, token))?.Agent;

    private async Task<Member?> FindCopyAsync(PeerLogQuery query, AgentId? absent, CancellationToken cancellationToken)
    {
        Member[] others = await reader.QueryAsync(
            (core, now) => core.Queries.View.Members
                .Where(one => one.Agent != core.Self.Agent && one.Agent != absent)
                .Where(one => !core.Queries.IsSuspected(one.Agent, now)).ToArray(),
            cancellationToken);
        foreach (Member[] batch in others.Chunk(MaxParallelism))
        {
            Member?[] answers = await Task.WhenAll(batch.Select(async one => await HasAsync(one) ? one : null));
            if (answers.OfType<Member>().FirstOrDefault() is { } found)
            {
                return found;
            }
        }

        return null;

        async Task<bool> HasAsync(Member member)
        {
            try
            {
                PeerLogQuery end = query with { Follow = false, TailLines = 1 };
                return await peers.LogsAsync(member.Agent, member.Endpoint, end, cancellationToken)
                    .AnyAsync(cancellationToken);
            }
            catch (SwarmException)
            {
                return false;
            }
        }
    }
}
