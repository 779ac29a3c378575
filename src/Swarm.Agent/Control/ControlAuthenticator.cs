using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Security.Users;
using Swarm.Core.Authorisation;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control;

/// <summary>
/// Authenticates control API callers: by client certificate over TCP, and by a per-call signature over the socket. If
/// the swarm only has its founder's local CA, any process that can open the socket counts as the owner.
/// </summary>
internal sealed class ControlAuthenticator(
    CallerAuthenticator check, UserAuthenticator owners, CertificateMonitor monitor, ILogger log)
{
    /// <summary>The status with which to reject a call; null if it is admitted.</summary>
    internal Status? Admit(HttpContext call)
    {
        if (call.Program() is not null)
        {
            return ProgramAccess.Admits(call) ? null : new Status(StatusCode.PermissionDenied, ProgramAccess.Refusal);
        }

        if (call.IsLocal()
            || check.TryAuthenticate(call, PrincipalKind.User, out CertificateVerdict? caller, out string? refusal))
        {
            return ClientVersions.Refuse(call);
        }

        // The rejection of a certificate, such as a revoked or expired one, names its own remedy.
        bool isRejected = ConnectionAuthState.In(call.ConnectionItems()) is { Presented: [_, ..] }
            && caller?.Who?.Kind is null or PrincipalKind.User;
        return new Status(
            StatusCode.PermissionDenied,
            isRejected ? refusal
            : $"{refusal}: remote commands need a user certificate ('swarm invite NAME --user', or 'swarm ca token "
                + "--user'); without one run this on the agent's own host, or forward its socket with 'ssh -L'");
    }

    /// <summary>
    /// Identifies the caller. It is anonymous without a proof, and has a verification error with an invalid one.
    /// </summary>
    internal CampaignOwner Identify(HttpContext call)
    {
        if (call.Program() is { } program)
        {
            return program.Owner;
        }

        if (!call.IsLocal())
        {
            return check.TryAuthenticate(call, PrincipalKind.User, out CertificateVerdict? caller, out _)
                ? ProofVerifier.OwnerOf(caller) : CampaignOwner.Anonymous;
        }

        CampaignOwner claimed = call.BinaryMetadata(WireProtocol.CallerMetadata) is { } proof
            ? Read(proof, call.MethodPath()) : CampaignOwner.Anonymous;
        return owners.IsLocal && !(claimed.IsNamed && claimed.VerificationError is null)
            ? CampaignOwner.Local : claimed;
    }

    /// <summary>Ends a remote call when its user is revoked; null for a local call.</summary>
    internal CertificateMonitor.Registration? Watch(HttpContext call, CancellationToken cancellationToken) =>
        !call.IsLocal() && ConnectionAuthState.In(call.ConnectionItems())?.Verdict is { } caller
            ? monitor.RegisterUntilRevoked(caller, cancellationToken) : null;

    /// <summary>Requires an operator. A local caller suffices for an operation that only affects this agent.</summary>
    /// <exception cref="SwarmException">The caller is not allowed.</exception>
    internal static void RequireOperator(HttpContext call, CampaignOwner caller, bool affectsSwarm)
    {
        if (caller.IsInGroup(CampaignOwner.Operators) || (call.IsLocal() && !affectsSwarm))
        {
            return;
        }

        throw new SwarmException(
            ErrorCode.NotAllowed,
            $"{caller} may not do that: it needs a user of the group '{CampaignOwner.Operators}' ('swarm ca user "
            + "--operator')" + (affectsSwarm
                ? "; if the CA's host is lost, run 'swarm ca restore'" : ", or run it on the agent's own host"));
    }

    /// <summary>Logs a call that was denied permission.</summary>
    internal void LogDenial(HttpContext call, SwarmException refusal)
    {
        if (refusal.Code == ErrorCode.NotAllowed)
        {
            Log.NotAllowed(log, Identify(call).ToString(), call.MethodPath(), refusal.Message);
        }
    }

    private CampaignOwner Read(byte[] bytes, string method)
    {
        try
        {
            V1.CallerProof proof = WireParser.Parse(V1.CallerProof.Parser, bytes);
            return proof.Certificates.Count is > 0 and <= OwnerProof.MaxCertificates
                ? owners.Authenticate(
                    [.. proof.Certificates.Select(one => one.Memory)], method, proof.AtMicros, proof.Signature.Memory)
                : CampaignOwner.Anonymous with { VerificationError = "the proof has no certificate" };
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            return CampaignOwner.Anonymous with { VerificationError = e.Message };
        }
    }
}
