using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;

namespace Swarm.Agent.Security.Tls;

/// <summary>Authenticates callers by the client certificate of their connection.</summary>
internal sealed class CallerAuthenticator(AgentIdentity identity, ILogger log)
{
    /// <summary>
    /// Whether the caller presented a valid certificate of the given kind. A refusal is logged once per connection.
    /// </summary>
    internal bool TryAuthenticate(
        HttpContext call,
        PrincipalKind kind,
        [NotNullWhen(true)] out CertificateVerdict? caller,
        [NotNullWhen(false)] out string? refusal) =>
        TryAuthenticate(
            new IncomingRequest(
                call.ConnectionItems(), call.CallerAddress(), call.MethodPath()), kind, out caller, out refusal);

    /// <summary>The same check for a request that is not a gRPC call.</summary>
    internal bool TryAuthenticate(
        IncomingRequest request,
        PrincipalKind kind,
        [NotNullWhen(true)] out CertificateVerdict? caller,
        [NotNullWhen(false)] out string? refusal)
    {
        ConnectionAuthState? state = ConnectionAuthState.In(request.Connection);
        state?.HasRequests = true;
        caller = state?.Verdict;
        refusal = caller is null ? "this connection is not secured"
            : identity.Trust.GetRejectionReason(caller)
                ?? (caller.Who!.Kind == kind
                    ? null : $"{caller.Who} may not make this request; it requires a certificate of another "
                    + "kind");
        if (refusal is not null && state?.IsFirstRefusal() != false)
        {
            Log.CallerRefused(log, request.Caller, request.Method, refusal);
        }

        return refusal is null;
    }

    /// <summary>The agent named by a validated certificate.</summary>
    internal static AgentId AgentOf(CertificateVerdict caller) => AgentId.Parse(caller.Who!.Name);

    /// <summary>The gRPC status for a refused caller.</summary>
    internal static Status Refuse(string reason) => new(StatusCode.Unauthenticated, reason);
}
