using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Records the invitations that operators leave with this agent.</summary>
internal sealed class InvitationRequestHandler(AgentOptions options, PeerIdentity identity, TimeProvider time)
{
    private const int MaxParcelBytes = 16 << 10;
    private const long MaxValidMicros = 7 * TimeSpan.MicrosecondsPerDay;

    internal async Task<V1.KeepInvitationReply> KeepAsync(
        V1.KeepInvitationRequest request, CancellationToken cancellationToken)
    {
        if (identity.Credentials.Trust.Bundle.IsThrowaway)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                "this swarm uses a shared secret, and has no invitations: join it with --join and --secret-file, or "
                + "stop it and found one with 'swarm init'");
        }

        if (identity.Credentials.Issuer is not { } issuer || issuer.NotAfter <= time.GetUtcNow())
        {
            return request.Name.Length == 0 ? new V1.KeepInvitationReply() : throw new SwarmException(
                ErrorCode.PeerRefused, $"agent {options.Name} has no valid issuer grant: use a trusted host");
        }

        if (request.Name.Length > 0)
        {
            await issuer.Issuances.AddAsync(Read(request, time.GetUtcNow()), cancellationToken);
        }

        return new V1.KeepInvitationReply { Issuer = options.Name, Endpoint = options.Endpoint };
    }

    private static IssuedToken Read(V1.KeepInvitationRequest request, DateTimeOffset now) =>
        Principal.KindOf(request.Kind) is { } kind && AgentId.TryParse(request.Name, out _)
        && Digest.TryParse(request.TokenHash, out Digest hash)
        && request is { ValidMicros: > 0 and <= MaxValidMicros, Parcel.Length: > 0 and <= MaxParcelBytes }
            ? new IssuedToken(
                hash.ToString(),
                kind,
                request.Name,
                now.AddMicroseconds(request.ValidMicros),
                CertificateIssuer.DefaultValidity)
            {
                MadeAt = now,
                Parcel = request.Parcel.ToByteArray(),
            }
            : throw new SwarmException(
                ErrorCode.BadReference, "the invitation is malformed: make one with 'swarm invite'");
}
