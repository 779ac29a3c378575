using System.Globalization;
using Microsoft.Extensions.Logging;
using Swarm.Core;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Identity;

/// <summary>
/// Authenticates user orders against the trust list in the log. All agents at the same log position get the same
/// result, even if they know newer lists from gossip. A swarm founded without a CA has no such list and accepts
/// unsigned orders from agents.
/// </summary>
/// <remarks>The log reader checks entries in order; queries are thread-safe.</remarks>
internal sealed class LogTrust(ILogger log, TimeProvider time)
{
    private const string Purpose = "swarm-order-1";
    private static readonly TimeSpan s_apart = TimeSpan.FromMinutes(10);

    private readonly ProofJudge _judge = new();
    private volatile TrustStore? _trust;
    private bool _isFounded;

    /// <summary>The version of the trust list in the log; null if orders need no signature.</summary>
    internal long? Version => _trust?.Bundle.Version;

    /// <summary>Verifies the user or CA signatures in the next log entry.</summary>
    internal PoolEvent Check(PoolEvent says, long brokerMicros)
    {
        switch (says)
        {
            case PoolEvent.Founded founded when !_isFounded:
                _isFounded = true;
                _trust = Begin(founded.Trust);
                return says;
            case PoolEvent.Trusted trusted:
                return trusted with { Problem = WhyNot(trusted.List) };
            case PoolEvent.Order order:
                return order with { Asker = Judge(order.Wish, order.Asker, brokerMicros) };
            default:
                return says;
        }
    }

    /// <summary>Authenticates the requester of an order. The result carries a doubt if verification fails.</summary>
    /// <param name="wish">The signed description of the order.</param>
    /// <param name="said">The claimed requester and its proof.</param>
    /// <param name="brokerMicros">When the entry was, or will be, written.</param>
    internal Asker Judge(string wish, Asker said, long brokerMicros)
    {
        if (_trust is not { } trust)
        {
            return Asker.Local;
        }

        DateTimeOffset at = DateTimeOffset.UnixEpoch.AddMicroseconds(brokerMicros);
        CampaignOwner found =
            said.Who.Proof is not { } proof
                ? ProofJudge.Doubted("the order is unsigned: send it with a user's certificate", out _)
            : Math.Abs(said.AtMicros - brokerMicros) > s_apart.TotalMicroseconds
                ? ProofJudge.Doubted("the order was signed more than ten minutes from the broker's time: synchronize the clocks", out _)
            : _judge.Judge(
                proof,
                ProofJudge.Statement(Purpose, wish, said.AtMicros.ToString(CultureInfo.InvariantCulture)),
                shown => Follow(trust, trust.JudgeAt(shown.Own, shown.Others, at)),
                out _);
        return said with { Who = found with { Proof = said.Who.Proof } };
    }

    private static CertificateVerdict Follow(TrustStore trust, CertificateVerdict verdict) =>
        verdict.Reason is not null ? verdict
        : trust.WhyRevoked(verdict) is { } revoked ? CertificateVerdict.Refused(revoked)
        : verdict.Who!.Kind == PrincipalKind.User ? verdict
        : CertificateVerdict.Refused($"the certificate belongs to {verdict.Who}, but only users may give orders");

    private TrustStore? Begin(string list)
    {
        try
        {
            SignedTrust? signed = list.Length > 0 ? SignedTrust.Parse(list) : null;
            return signed is { Bundle.IsThrowaway: false } && signed.IsSignedBy(signed.Bundle.Roots)
                ? TrustStore.Of(signed, log, time) : null;
        }
        catch (FormatException e)
        {
            Log.TrustUnreadable(log, e.Message);
            return null;
        }
    }

    private string? WhyNot(string list) =>
        _trust is not { } trust ? "the swarm was founded without an authority"
        : trust.TryAdopt(list) ? null
        : "it is not newer than the current list, or is not signed by a trusted authority";
}
