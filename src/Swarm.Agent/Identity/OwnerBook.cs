using System.Globalization;
using Microsoft.Extensions.Logging;
using Swarm.Core;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Identity;

/// <summary>
/// Authenticates campaign owners and API callers by their signatures, and signs for the single user of a swarm with a
/// throwaway CA. Expiry is checked at submission time; revocation applies at any time.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class OwnerBook(AgentIdentity identity, ILogger log, TimeProvider time)
{
    private const int MaxKnown = 1_024;
    private const string CampaignPurpose = "swarm-campaign-1";
    private const string CallPurpose = "swarm-call-1";
    private static readonly TimeSpan s_late = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly ProofJudge _judge = new();
    private readonly Dictionary<(Digest Certificates, long Trust), CertificateVerdict> _known = [];
    private readonly Dictionary<CampaignId, CertificateVerdict> _campaigns = [];

    /// <summary>Whether the swarm has a throwaway CA, and thus a single user.</summary>
    internal bool IsLocal => identity.Trust.Bundle.IsThrowaway;

    /// <summary>Verifies the owner of a campaign in the log.</summary>
    /// <returns>The entry, with a doubt attached if verification fails.</returns>
    internal PoolEvent.CampaignSubmitted Check(PoolEvent.CampaignSubmitted submitted, long brokerMicros)
    {
        CampaignOwner said = submitted.Owner;
        CampaignOwner found = said.Proof is { } proof
            ? Judge(proof, submitted.Body, DateTimeOffset.UnixEpoch.AddMicroseconds(brokerMicros), out var verdict)
            : ProofJudge.Doubted("the campaign is unsigned", out verdict);
        if (found.Doubt is null && (found.Name != said.Name || !found.Groups.SequenceEqual(said.Groups)))
        {
            found = ProofJudge.Doubted(
                $"it names {Printable.Of(said.Name, 60)} as its owner, but {found} signed it", out verdict);
        }

        if (found.Doubt is not null)
        {
            Log.OwnerDoubted(log, submitted.Graph.Id.Text, found.Doubt);
            return submitted with { Owner = said with { Doubt = found.Doubt } };
        }

        lock (_gate)
        {
            _campaigns.TryAdd(submitted.Graph.Id, verdict);
        }

        return submitted;
    }

    /// <summary>Authenticates the owner of a campaign being submitted.</summary>
    internal CampaignOwner Judge(OwnerProof proof, Digest campaign) =>
        Judge(proof, campaign, time.GetUtcNow(), out _) with { Proof = proof };

    /// <summary>Authenticates a signed API call.</summary>
    /// <param name="certificates">The caller's chain, each certificate in DER.</param>
    /// <param name="method">The path of the called method.</param>
    /// <param name="atMicros">The claimed signing time.</param>
    /// <param name="signature">The signature.</param>
    internal CampaignOwner Judge(
        IReadOnlyList<ReadOnlyMemory<byte>> certificates, string method, long atMicros, ReadOnlyMemory<byte> signature)
    {
        long apart = Math.Abs((time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond
            - atMicros);
        return apart > s_late.TotalMicroseconds
            ? ProofJudge.Doubted("the request was signed too long ago: synchronize the clocks of both sides", out _)
            : Judge(
                new OwnerProof(certificates, signature),
                ProofJudge.Statement(CallPurpose, method, atMicros.ToString(CultureInfo.InvariantCulture)),
                time.GetUtcNow(),
                out _);
    }

    /// <summary>Signs a campaign for the single user of a swarm with a throwaway CA.</summary>
    internal CampaignOwner Sign(Digest campaign)
    {
        Invariant.That(IsLocal, "an agent signs for its user where all users are one");
        return CampaignOwner.Local with
        {
            Proof = identity.Prove(ProofJudge.Statement(CampaignPurpose, campaign.ToString())),
        };
    }

    /// <summary>The reason why a campaign's verified owner has since been revoked; null if not revoked.</summary>
    internal string? WhyNot(CampaignId campaign)
    {
        CertificateVerdict? verdict;
        lock (_gate)
        {
            _campaigns.TryGetValue(campaign, out verdict);
        }

        return verdict is null ? null : identity.Trust.WhyRevoked(verdict);
    }

    private CampaignOwner Judge(
        OwnerProof proof, Digest campaign, DateTimeOffset at, out CertificateVerdict verdict) =>
        Judge(proof, ProofJudge.Statement(CampaignPurpose, campaign.ToString()), at, out verdict);

    private CampaignOwner Judge(
        OwnerProof proof, byte[] statement, DateTimeOffset at, out CertificateVerdict verdict) =>
        _judge.Judge(proof, statement, shown => Judge(shown, at), out verdict);

    // A user submits many campaigns, so cache the chain validation per trust list version.
    private CertificateVerdict Judge(ShownCertificates shown, DateTimeOffset at)
    {
        (Digest, long) name = (shown.Name, identity.Trust.Bundle.Version);
        CertificateVerdict? verdict;
        lock (_gate)
        {
            _known.TryGetValue(name, out verdict);
        }

        if (verdict is null || verdict.Chain.Any(one => one.NotAfter <= at || one.IssuedAt - s_late > at))
        {
            verdict = identity.Trust.JudgeAt(shown.Own, shown.Others, at);
            Remember(name, verdict);
        }

        return verdict.Reason is not null ? verdict
            : identity.Trust.WhyRevoked(verdict) is { } revoked ? CertificateVerdict.Refused(revoked)
            : verdict.Who!.Kind == PrincipalKind.User || IsLocal ? verdict
            : CertificateVerdict.Refused($"the certificate belongs to {verdict.Who}, but only users may own campaigns");
    }

    private void Remember((Digest, long) name, CertificateVerdict verdict)
    {
        lock (_gate)
        {
            if (_known.Count >= MaxKnown)
            {
                _known.Clear();
            }

            if (verdict.Reason is null)
            {
                _known[name] = verdict;
            }
        }
    }
}
