using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Protocol.V1;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Serves enrolment and renewal requests. Only an agent with a CA or issuer grant issues certificates. A wrong token or
/// proof is answered after a delay.
/// </summary>
internal sealed class EnrolmentService(
    PeerIdentity identity, CallerAuthenticator callers, ILogger log, TimeProvider time)
{
    private const int MaxChainLength = 16 << 10;

    private readonly PendingHandshakes _pending = new(time);
    private readonly AuthFailureThrottle _throttle = new(time);

    /// <summary>Whether a method may be called without a certificate.</summary>
    internal static bool AllowsAnonymous(string method) =>
        method is "/swarm.v1.Peer/Hello" or "/swarm.v1.Peer/Trust" or "/swarm.v1.Peer/Enrol";

    internal Task<HelloReply> HelloAsync(HelloRequest hello, ServerCallContext call)
    {
        if (!hello.TokenId.IsEmpty)
        {
            return Task.FromResult(ProveIssuer(hello.TokenId));
        }

        if (PeerVersion.GetMismatch(hello.Agent, hello.Version, hello.Protocol) is { } other)
        {
            throw Refuse(call, other);
        }

        if (identity.Secret is not { } secret)
        {
            throw Refuse(
                call, "this swarm has an authority and enrols by tokens, not by a secret: 'swarm ca join' with a "
                    + "token");
        }

        if (!AgentId.TryParse(hello.Agent, out AgentId caller) || hello.NonceA.Length != Digest.SizeBytes)
        {
            throw Refuse(call, "a Hello must have an agent's name and 32 random bytes");
        }

        if (caller == identity.Self)
        {
            throw Refuse(call, $"this agent is already named {caller}: give yours another name");
        }

        SecretHandshake handshake = _pending.Begin(
            new Digest(hello.NonceA.Span), identity.Credentials.Fingerprint, caller, identity.Self);
        return Task.FromResult(new HelloReply
        {
            NonceB = ByteString.CopyFrom(handshake.NonceB.ToArray()),
            ProofB = ByteString.CopyFrom(handshake.ProveHello(secret)),
            Agent = identity.Self.Text,
            Version = PeerVersion.Text,
            Protocol = PeerVersion.Protocol,
        });
    }

    // An offered list is adopted only from an authenticated agent, and only if the CA signed it.
    internal Task<TrustList> TrustAsync(TrustList theirs, ServerCallContext call)
    {
        TrustStore trust = identity.Credentials.Trust;
        if (theirs.Text.Length > 0 && callers.TryAuthenticate(call.GetHttpContext(), PrincipalKind.Agent, out _, out _))
        {
            trust.TryAdopt(theirs.Text);
        }

        return Task.FromResult(new TrustList { Text = trust.Text, NowMicros = ClockOffset.NowMicros(time) });
    }

    internal async Task<EnrolReply> EnrolAsync(EnrolRequest wire, ServerCallContext call)
    {
        EnrolmentRequest request = EnrolmentWire.Read(wire);
        try
        {
            CertificateIssuer issuer = Issuer();
            EnrolmentResult enrolled = wire.Expired.Length is > 0 and <= MaxChainLength
                ? await issuer.ReadmitAsync(
                    identity.Credentials.Trust.ValidateDespiteExpiry(wire.Expired),
                    request.Request,
                    call.CancellationToken)
                : wire.Token.IsEmpty ? await AdmitAsync(issuer, wire, request, call)
                : await issuer.EnrolAsync(wire.Token.Memory, request, call.CancellationToken);
            return EnrolmentWire.Write(enrolled);
        }
        catch (SwarmException refused)
        {
            Log.EnrolmentRefused(
                log, Printable.Of(wire.Agent, 60), call.GetHttpContext().CallerAddress(), refused.Message);
            await _throttle.DelayAsync(call.CancellationToken);
            throw PeerErrors.Refusal(StatusCode.PermissionDenied, refused.Code, refused.Message);
        }
    }

    internal async Task<EnrolReply> RenewAsync(RenewRequest wire, ServerCallContext call)
    {
        if (!callers.TryAuthenticate(
            call.GetHttpContext(), PrincipalKind.Agent, out CertificateVerdict? caller, out string? refusal))
        {
            throw PeerErrors.Refusal(StatusCode.Unauthenticated, ErrorCode.PeerRefused, refusal);
        }

        try
        {
            return EnrolmentWire.Write(
                await Issuer().RenewAsync(caller, wire.Request.ToByteArray(), call.CancellationToken));
        }
        catch (SwarmException refused)
        {
            throw PeerErrors.Refusal(StatusCode.PermissionDenied, refused.Code, refused.Message);
        }
    }

    private HelloReply ProveIssuer(ByteString tokenId)
    {
        try
        {
            TokenProof? token = identity.Credentials.Issuer?.FindToken(tokenId.Memory);
            return new() { ProofB = ByteString.CopyFrom(token?.Prove(identity.Credentials.Fingerprint) ?? []) };
        }
        catch (SwarmException unreadable)
        {
            throw PeerErrors.Refusal(StatusCode.Aborted, unreadable.Code, unreadable.Message);
        }
    }

    private async Task<EnrolmentResult> AdmitAsync(
        CertificateIssuer issuer, EnrolRequest wire, EnrolmentRequest request, ServerCallContext call)
    {
        SecretHandshake? handshake = wire.NonceB.Length == Digest.SizeBytes
            ? _pending.Take(new Digest(wire.NonceB.Span))
            : null;
        bool isValid = identity.Secret is { } secret
            && handshake is not null
            && handshake.Caller.Text == request.Name
            && handshake.AcceptsEnter(secret, wire.ProofA.Span);

        // Only the holder of the root CA can issue an issuer grant.
        return isValid
            ? await issuer.AdmitAsync(
                issuer.CanGrant ? request : request with { IssuerGrantRequest = null }, call.CancellationToken)
            : throw new SwarmException(
                ErrorCode.PeerRefused,
                "the proof of the swarm's secret is wrong or has expired: copy the secret file of a member");
    }

    private CertificateIssuer Issuer() => identity.Credentials.Issuer ?? throw new SwarmException(
        ErrorCode.PeerRefused,
        $"agent {identity.Self} cannot issue certificates: use the founding agent, or one that has an issuer grant");

    private RpcException Refuse(ServerCallContext call, string reason)
    {
        Contracts.Log.HelloRefused(log, call.GetHttpContext().CallerAddress(), reason);
        return PeerErrors.Refusal(StatusCode.FailedPrecondition, ErrorCode.PeerRefused, reason);
    }
}
