using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Reads an attempt's log from the agent that ran it.</summary>
internal sealed class RemoteLogReader(ICoreReader reader, GrpcPeerTransport peers)
{
    internal async IAsyncEnumerable<V1.LogChunk> ReadAsync(
        AgentId holder,
        ActivityId activity,
        Attempt attempt,
        V1.LogsRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Member? member = await reader.QueryAsync((core, _) => core.Queries.View.Find(holder), cancellationToken);
        if (member is null)
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable, $"agent {holder}, which keeps these logs, is not in the swarm at present");
        }

        PeerLogQuery query = new(activity, attempt, request.Follow, request.TailLines);
        await foreach (TaskOutputChunk piece in peers.LogsAsync(holder, member.Endpoint, query, cancellationToken))
        {
            yield return new V1.LogChunk { Content = ByteString.CopyFrom(piece.Content.Span), IsError = piece.IsError };
        }
    }
}
