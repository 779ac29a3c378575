using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Identity;
using Swarm.Agent.Rpc;
using Swarm.Core.Authorisation;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control;

/// <summary>
/// Authenticates control API callers: by client certificate over TCP, and by a per-call signature over the socket. If
/// the swarm only has its founder's local CA, any process that can open the socket counts as the owner.
/// </summary>
internal sealed class Callers(CallerCheck check, OwnerBook owners, ILogger log)
{
    /// <summary>The status with which to reject a call; null if it is admitted.</summary>
    internal Status? Judge(HttpContext call) =>
        call.IsLocal() || check.IsGood(call, PrincipalKind.User, out _, out string? refusal)
            ? null
            : new Status(
                StatusCode.PermissionDenied,
                $"{refusal}: remote commands need a user certificate ('swarm ca token --user', then 'swarm ca "
                + "join'); without one run this on the agent's own host, or forward its socket with 'ssh -L'");

    /// <summary>
    /// Identifies the caller. The result is anonymous without a proof, and has a doubt if the proof is invalid.
    /// </summary>
    internal CampaignOwner Of(HttpContext call)
    {
        if (!call.IsLocal())
        {
            return check.IsGood(call, PrincipalKind.User, out CertificateVerdict? caller, out _)
                ? ProofJudge.OwnerOf(caller) : CampaignOwner.Nobody;
        }

        CampaignOwner shown = call.BinaryMetadata(WireProtocol.CallerMetadata) is { } proof
            ? Read(proof, call.MethodPath()) : CampaignOwner.Nobody;
        return owners.IsLocal && !(shown.IsSomebody && shown.Doubt is null) ? CampaignOwner.Local : shown;
    }

    /// <summary>Requires an operator. A local caller suffices for an operation that only affects this agent.</summary>
    /// <exception cref="SwarmException">The caller is not allowed.</exception>
    internal static void RequireOperator(HttpContext call, CampaignOwner caller, bool isOfSwarm)
    {
        if (caller.IsOf(CampaignOwner.Operators) || (call.IsLocal() && !isOfSwarm))
        {
            return;
        }

        throw new SwarmException(
            ErrorCode.NotAllowed,
            $"{caller} may not do that: it needs a user of the group '{CampaignOwner.Operators}' ('swarm ca user "
            + $"--operator'){(isOfSwarm ? "" : ", or run it on the agent's own host")}");
    }

    /// <summary>Logs a call that was denied permission.</summary>
    internal void Tell(HttpContext call, SwarmException refusal)
    {
        if (refusal.Code == ErrorCode.NotAllowed)
        {
            Log.NotAllowed(log, Of(call).ToString(), call.MethodPath(), refusal.Message);
        }
    }

    private CampaignOwner Read(byte[] bytes, string method)
    {
        try
        {
            V1.CallerProof proof = WireParser.Parse(V1.CallerProof.Parser, bytes);
            return proof.Certificates.Count is > 0 and <= OwnerProof.MaxCertificates
                ? owners.Judge(
                    [.. proof.Certificates.Select(one => one.Memory)], method, proof.AtMicros, proof.Signature.Memory)
                : CampaignOwner.Nobody with { Doubt = "the proof has no certificate" };
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            return CampaignOwner.Nobody with { Doubt = e.Message };
        }
    }
}
