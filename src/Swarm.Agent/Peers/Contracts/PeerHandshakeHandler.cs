using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>The server side of the peer handshake: checks protocol compatibility and describes the swarm.</summary>
internal sealed class PeerHandshakeHandler(PeerIdentity identity, PeerHandlers handlers, ILogger log)
{
    /// <summary>Answers the handshake of an agent whose certificate was validated.</summary>
    /// <exception cref="RpcException">The agent is refused, or this agent is not ready.</exception>
    internal async Task<EnterReply> EnterAsync(
        EnterRequest enter, CertificateVerdict certificate, string address, CancellationToken cancellationToken)
    {
        AgentId caller = CallerAuthenticator.AgentOf(certificate);
        string? problem = identity.Protocols.GetMismatch(caller.Text, enter.Version, enter.Protocol, enter.MaxProtocol)
            ?? (caller == identity.Self
                ? $"this agent is also named {caller}: one certificate is used by two agents" : null);
        if (problem is not null)
        {
            Log.HelloRefused(log, address, problem);
            throw PeerErrors.Refusal(StatusCode.FailedPrecondition, ErrorCode.PeerRefused, problem);
        }

        try
        {
            if (PeerAddress.IsValid(enter.Endpoint))
            {
                handlers.OnLinked?.Invoke(caller, enter.Endpoint);
                if (enter.Recovery is not null)
                {
                    handlers.OnRecovery?.Invoke(caller, enter.Endpoint, enter.Recovery);
                }
            }

            PeerWelcome welcome = handlers.Welcome() ?? throw new SwarmException(
                ErrorCode.NotReady, $"agent {identity.Self} is not in a swarm yet: try again in a moment");
            await handlers.AdmitAsync(certificate, cancellationToken);
            return Write(welcome);
        }
        catch (SwarmException refused)
        {
            throw PeerErrors.Refusal(StatusCode.Unavailable, refused.Code, refused.Message);
        }
    }

    private EnterReply Write(PeerWelcome welcome)
    {
        EnterReply reply = new()
        {
            Version = PeerVersion.Text,
            Protocol = identity.Protocols.Active,
            MaxProtocol = identity.Protocols.Highest,
            TrustVersion = identity.Credentials.Trust.Bundle.Version,
            Swarm = ModelCodec.Encode(welcome.Swarm),
            BrokerUrl = welcome.BrokerUrl,
            BrokerToken = welcome.BrokerToken ?? "",
            BrokerHost = welcome.BrokerHost?.Text ?? "",
            Log = welcome.Log,
            Replicas = welcome.Replicas,
            RunsReplica = welcome.RunsReplica,
            Checkpoints = { welcome.Snapshots },
        };
        reply.Members.AddRange(welcome.Members.OrderBy(member => member.Key.Agent).Select(member => new KnownMember
        {
            Agent = member.Key.Agent.Text,
            Incarnation = member.Key.Incarnation.Sequence,
            Endpoint = member.Endpoint,
        }));
        return reply;
    }
}
