using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Rpc;

namespace Swarm.Agent.Identity;

/// <summary>Says who asks, by the certificate of the connection, and why it may not.</summary>
internal sealed class CallerCheck(AgentIdentity identity, ILogger log)
{
    /// <summary>Whether the caller shows a good certificate of some kind.</summary>
    /// <param name="call">The call.</param>
    /// <param name="kind">Agent or user.</param>
    /// <param name="caller">The certificate.</param>
    /// <param name="refusal">What the caller is told; it is logged here, once for a connection.</param>
    internal bool IsGood(
        HttpContext call,
        PrincipalKind kind,
        [NotNullWhen(true)] out CertificateVerdict? caller,
        [NotNullWhen(false)] out string? refusal) =>
        IsGood(
            new Inquiry(
                call.ConnectionItems(), call.CallerAddress(), call.MethodPath()), kind, out caller, out refusal);

    /// <summary>The same of whoever asks by other means.</summary>
    internal bool IsGood(
        Inquiry inquiry,
        PrincipalKind kind,
        [NotNullWhen(true)] out CertificateVerdict? caller,
        [NotNullWhen(false)] out string? refusal)
    {
        ConnectionNote? note = ConnectionNote.In(inquiry.Connection);
        note?.WasAsked = true;
        caller = note?.Verdict;
        refusal = caller is null ? "this connection is not secured"
            : identity.Trust.WhyNot(caller)
                ?? (caller.Who!.Kind == kind ? null : $"{caller.Who} may not ask this; a certificate of another kind "
                    + "may");
        if (refusal is not null && note?.IsFirstRefusal() != false)
        {
            Log.CallerRefused(log, inquiry.Caller, inquiry.What, refusal);
        }

        return refusal is null;
    }

    /// <summary>The agent that calls; its certificate was found good before.</summary>
    internal static AgentId AgentOf(CertificateVerdict caller) => AgentId.Parse(caller.Who!.Name);

    /// <summary>The status by which a caller is refused.</summary>
    internal static Status Refuse(string reason) => new(StatusCode.Unauthenticated, reason);
}
