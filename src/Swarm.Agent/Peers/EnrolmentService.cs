using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Identity;
using Swarm.Agent.Rpc;
using Swarm.Protocol.V1;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers;

/// <summary>
/// Serves enrolment and renewal requests. Only an agent with a CA or delegation issues certificates. A wrong token or
/// proof is answered after a delay.
/// </summary>
internal sealed class EnrolmentService(PeerIdentity identity, CallerCheck callers, ILogger log, TimeProvider time)
{
    private readonly PendingIntroductions _pending = new(time);
    private readonly GuessPauses _pauses = new(time);

    /// <summary>Whether a method may be called without a certificate.</summary>
    internal static bool IsOpen(string method) =>
        method is "/swarm.v1.Peer/Hello" or "/swarm.v1.Peer/Trust" or "/swarm.v1.Peer/Enrol";

    internal Task<HelloReply> HelloAsync(HelloRequest hello, ServerCallContext call)
    {
        if (PeerVersion.WhyNot(hello.Agent, hello.Version, hello.Protocol) is { } other)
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

        Introduction introduction = _pending.Begin(
            new Digest(hello.NonceA.Span), identity.Credentials.Fingerprint, caller, identity.Self);
        return Task.FromResult(new HelloReply
        {
            NonceB = ByteString.CopyFrom(introduction.NonceB.ToArray()),
            ProofB = ByteString.CopyFrom(introduction.ProveHello(secret)),
            Agent = identity.Self.Text,
            Version = PeerVersion.Text,
            Protocol = PeerVersion.Protocol,
        });
    }

    // An offered list is adopted only from an authenticated agent, and only if the CA signed it.
    internal Task<TrustList> TrustAsync(TrustList theirs, ServerCallContext call)
    {
        TrustStore trust = identity.Credentials.Trust;
        if (theirs.Text.Length > 0 && callers.IsGood(call.GetHttpContext(), PrincipalKind.Agent, out _, out _))
        {
            trust.TryAdopt(theirs.Text);
        }

        return Task.FromResult(new TrustList { Text = trust.Text });
    }

    internal async Task<EnrolReply> EnrolAsync(EnrolRequest wire, ServerCallContext call)
    {
        EnrolmentRequest request = EnrolmentWire.Read(wire);
        try
        {
            EnrolmentDesk desk = Desk();
            Enrolled enrolled = wire.Token.IsEmpty
                ? await AdmitAsync(desk, wire, request, call)
                : await desk.EnrolAsync(wire.Token.Memory, request, call.CancellationToken);
            return EnrolmentWire.Write(enrolled);
        }
        catch (SwarmException refused)
        {
            Log.EnrolmentRefused(
                log, Printable.Of(wire.Agent, 60), call.GetHttpContext().CallerAddress(), refused.Message);
            await _pauses.TakeAsync(call.CancellationToken);
            throw PeerErrors.Refusal(StatusCode.PermissionDenied, refused.Code, refused.Message);
        }
    }

    internal async Task<EnrolReply> RenewAsync(RenewRequest wire, ServerCallContext call)
    {
        if (!callers.IsGood(
            call.GetHttpContext(), PrincipalKind.Agent, out CertificateVerdict? caller, out string? refusal))
        {
            throw PeerErrors.Refusal(StatusCode.Unauthenticated, ErrorCode.PeerRefused, refusal);
        }

        try
        {
            return EnrolmentWire.Write(
                await Desk().RenewAsync(caller, wire.Request.ToByteArray(), call.CancellationToken));
        }
        catch (SwarmException refused)
        {
            throw PeerErrors.Refusal(StatusCode.PermissionDenied, refused.Code, refused.Message);
        }
    }

    private async Task<Enrolled> AdmitAsync(
        EnrolmentDesk desk, EnrolRequest wire, EnrolmentRequest request, ServerCallContext call)
    {
        Introduction? introduction = wire.NonceB.Length == Digest.SizeBytes
            ? _pending.Take(new Digest(wire.NonceB.Span))
            : null;
        bool isRight = identity.Secret is { } secret
            && introduction is not null
            && introduction.Caller.Text == request.Name
            && introduction.AcceptsEnter(secret, wire.ProofA.Span);

        // Only the holder of the root CA can issue a delegation.
        return isRight
            ? await desk.AdmitAsync(
                desk.CanDelegate ? request : request with { DelegationRequest = null }, call.CancellationToken)
            : throw new SwarmException(
                ErrorCode.PeerRefused,
                "the proof of the swarm's secret is wrong or has expired: copy the secret file of a member");
    }

    private EnrolmentDesk Desk() => identity.Credentials.Desk ?? throw new SwarmException(
        ErrorCode.PeerRefused,
        $"agent {identity.Self} cannot issue certificates: use the founding agent, or one that has a delegation");

    private RpcException Refuse(ServerCallContext call, string reason)
    {
        Log.HelloRefused(log, call.GetHttpContext().CallerAddress(), reason);
        return PeerErrors.Refusal(StatusCode.FailedPrecondition, ErrorCode.PeerRefused, reason);
    }
}
