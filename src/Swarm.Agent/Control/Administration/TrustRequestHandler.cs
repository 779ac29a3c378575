using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>
/// Exchanges trust lists with the commands of the CA. The caller needs no rights: the list is public, and only the CA's
/// signature changes it.
/// </summary>
internal sealed class TrustRequestHandler(PeerIdentity identity, ICoreReader reader, GrpcPeerTransport peers)
{
    private const int Fanout = 8;

    internal async Task<V1.ExchangeTrustReply> ExchangeAsync(
        V1.ExchangeTrustRequest request, CancellationToken cancellationToken)
    {
        TrustStore trust = identity.Credentials.Trust;
        (Member[] others, Dictionary<string, string> keys) = await reader.QueryAsync(
            (core, now) => (
                core.Queries.View.Members
                    .Where(one => one.Agent != identity.Self && !core.Queries.IsSuspected(one.Agent, now)).ToArray(),
                KeysOf(core.Queries, trust.Bundle)),
            cancellationToken);
        V1.ExchangeTrustReply reply = new() { AgentKeys = { keys } };
        if (request.List.Length > 0 && (trust.TryAdopt(request.List) || trust.Text == request.List))
        {
            string?[] told = await Task.WhenAll(others.Take(Fanout).Select(one => TellAsync(one, cancellationToken)));
            reply.Holders.AddRange(told.OfType<string>().Prepend(identity.Self.Text));
        }

        reply.List = trust.Text;
        return reply;
    }

    // A revoked name that is a member again has enrolled again.
    private static Dictionary<string, string> KeysOf(CoreQueries queries, TrustBundle trust) =>
        queries.View.Members
            .Concat(queries.Candidates.Concat(queries.Departures.Select(gone => gone.Member))
                .Where(one => !trust.HasRevoked(one.Agent.Text)))
            .Where(one => queries.GetEvictionReason(one.Agent) is null).DistinctBy(one => one.Agent)
            .ToDictionary(one => one.Agent.Text, one => one.PublicKey.Fingerprint.ToString());

    private async Task<string?> TellAsync(Member member, CancellationToken cancellationToken)
    {
        try
        {
            await peers.ShareTrustAsync(new KnownPeer(member.Key, member.Endpoint), cancellationToken);
            return member.Agent.Text;
        }
        catch (Exception e) when (e is SwarmException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // It gets the list from the periodic exchange.
            return null;
        }
    }
}
