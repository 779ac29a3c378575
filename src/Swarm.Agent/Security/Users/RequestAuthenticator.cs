using System.Globalization;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Security.Users;

/// <summary>
/// Authenticates user requests against the trust list in the log. All agents at the same log position get the same
/// result, even if they know newer lists from gossip. A swarm founded without a CA has no such list and accepts
/// unsigned requests from agents.
/// </summary>
/// <remarks>The log reader checks entries in order; queries are thread-safe.</remarks>
internal sealed class RequestAuthenticator(ILogger log, TimeProvider time)
{
    private const string Purpose = "swarm-order-1";
    private static readonly TimeSpan s_maxSkew = TimeSpan.FromMinutes(10);

    private readonly ProofVerifier _verifier = new();
    private volatile TrustStore? _trust;
    private bool _isFounded;

    /// <summary>The version of the trust list in the log; null if requests need no signature.</summary>
    internal long? Version => _trust?.Bundle.Version;

    /// <summary>The trust list in the log, for a snapshot; empty if requests need no signature.</summary>
    internal string TrustList => _trust?.Text ?? "";

    /// <summary>Continues with the trust list of a snapshot.</summary>
    internal void Load(string list)
    {
        _isFounded = true;
        _trust = list.Length > 0 ? TrustStore.Of(SignedTrust.Parse(list), log, time) : null;
    }

    /// <summary>Verifies the user or CA signatures in the next log entry.</summary>
    internal LogEntry Check(LogEntry entry, long brokerMicros)
    {
        switch (entry)
        {
            case LogEntry.Founded founded when !_isFounded:
                _isFounded = true;
                _trust = ParseInitialTrust(founded.Trust);
                return entry;
            case LogEntry.TrustListUpdated trusted:
                return trusted with { Problem = AdoptOrExplain(trusted.List) };
            case LogEntry.UserRequest request:
                return request with { Requester = Authenticate(request.SignedText, request.Requester, brokerMicros) };
            default:
                return entry;
        }
    }

    /// <summary>Authenticates the author of a request. On failure, the result has a verification error.</summary>
    /// <param name="request">The signed description of the request.</param>
    /// <param name="claimed">The claimed requester and its proof.</param>
    /// <param name="brokerMicros">When the entry was, or will be, written.</param>
    internal Requester Authenticate(string request, Requester claimed, long brokerMicros)
    {
        if (_trust is not { } trust)
        {
            return Requester.Local;
        }

        DateTimeOffset at = DateTimeOffset.UnixEpoch.AddMicroseconds(brokerMicros);
        CampaignOwner found =
            claimed.User.Proof is not { } proof
                ? ProofVerifier.Unverified("the request is unsigned: send it with a user's certificate", out _)
            : Math.Abs(claimed.AtMicros - brokerMicros) > s_maxSkew.TotalMicroseconds
                ? ProofVerifier.Unverified(
                    "the request was signed more than ten minutes from the broker's time: synchronize the clocks",
                    out _)
            : _verifier.Verify(
                proof,
                ProofVerifier.Statement(Purpose, request, claimed.AtMicros.ToString(CultureInfo.InvariantCulture)),
                presented => RequireUser(trust, trust.ValidateAt(presented.Leaf, presented.Intermediates, at)),
                out _);
        return claimed with { User = found with { Proof = claimed.User.Proof } };
    }

    private static CertificateVerdict RequireUser(TrustStore trust, CertificateVerdict verdict) =>
        verdict.Reason is not null ? verdict
        : trust.GetRevocationReason(verdict) is { } revoked ? CertificateVerdict.Refused(revoked)
        : verdict.Who!.Kind == PrincipalKind.User ? verdict
        : CertificateVerdict.Refused($"the certificate belongs to {verdict.Who}, but only users may make requests");

    private TrustStore? ParseInitialTrust(string list)
    {
        try
        {
            SignedTrust? signed = list.Length > 0 ? SignedTrust.Parse(list) : null;
            return signed is { Bundle.IsThrowaway: false } && signed.IsSignedBy(signed.Bundle.Roots)
                ? TrustStore.Of(signed, log, time) : null;
        }
        catch (FormatException e)
        {
            Trust.Log.TrustUnreadable(log, e.Message);
            return null;
        }
    }

    private string? AdoptOrExplain(string list) =>
        _trust is not { } trust ? "the swarm was founded without an authority"
        : trust.TryAdopt(list) ? null
        : "it is not newer than the current list, or is not signed by a trusted authority";
}
