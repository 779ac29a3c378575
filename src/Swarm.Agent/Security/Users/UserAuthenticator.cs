using System.Globalization;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;

namespace Swarm.Agent.Security.Users;

/// <summary>
/// Authenticates campaign owners and API callers by their signatures, and signs for the single user of a swarm with a
/// throwaway CA. Expiry is checked at submission time; revocation applies at any time.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class UserAuthenticator(AgentIdentity identity, ILogger log, TimeProvider time)
{
    private const int MaxCached = 1_024;
    private const string CampaignPurpose = "swarm-campaign-1";
    private const string CallPurpose = "swarm-call-1";
    private static readonly TimeSpan s_maxSkew = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly ProofVerifier _verifier = new();
    private readonly Dictionary<(Digest Certificates, long Trust), CertificateVerdict> _cache = [];
    private readonly Dictionary<CampaignId, CertificateVerdict> _campaigns = [];

    /// <summary>Signs and verifies the campaigns that cross sites.</summary>
    internal DelegationSignatures Delegations { get; } = new(identity, time);

    /// <summary>Whether the swarm has a throwaway CA, and thus a single user.</summary>
    internal bool IsLocal => identity.Trust.Bundle.IsThrowaway;

    /// <summary>Verifies the owner of a campaign in the log.</summary>
    /// <param name="submitted">The entry.</param>
    /// <param name="brokerMicros">When it was written.</param>
    /// <param name="mayRun">False for an archived campaign, whose owner need not be watched for revocation.</param>
    /// <returns>The entry, with a verification error attached if verification fails.</returns>
    internal LogEntry.CampaignSubmitted Check(
        LogEntry.CampaignSubmitted submitted, long brokerMicros, bool mayRun = true)
    {
        if (submitted.Owner.Site is not null)
        {
            string? error = Delegations.GetVerificationError(submitted, brokerMicros);
            return submitted with { Owner = submitted.Owner with { VerificationError = error } };
        }

        // The owner of a trigger signed once, when it was added.
        brokerMicros = submitted.Firing?.AddedMicros ?? brokerMicros;
        CampaignOwner claimed = submitted.Owner;
        CampaignOwner found = claimed.Proof is { } proof
            ? Authenticate(
                proof, submitted.Body, DateTimeOffset.UnixEpoch.AddMicroseconds(brokerMicros), out var verdict)
            : ProofVerifier.Unverified("the campaign is unsigned", out verdict);
        if (found.VerificationError is null
            && (found.Name != claimed.Name || !found.Groups.SequenceEqual(claimed.Groups)))
        {
            found = ProofVerifier.Unverified(
                $"it names {Printable.Of(claimed.Name, 60)} as its owner, but {found} signed it", out verdict);
        }

        if (found.VerificationError is not null)
        {
            Log.OwnerUnverified(log, submitted.Graph.Id.Text, found.VerificationError);
            return submitted with { Owner = claimed with { VerificationError = found.VerificationError } };
        }

        lock (_gate)
        {
            _ = mayRun && _campaigns.TryAdd(submitted.Graph.Id, verdict);
        }

        return submitted;
    }

    /// <summary>Forgets the owner of a campaign that has left memory.</summary>
    internal void Forget(CampaignId campaign)
    {
        lock (_gate)
        {
            _campaigns.Remove(campaign);
        }
    }

    /// <summary>Authenticates the owner of a campaign being submitted.</summary>
    internal CampaignOwner Authenticate(OwnerProof proof, Digest campaign) =>
        Authenticate(proof, campaign, time.GetUtcNow(), out _) with { Proof = proof };

    /// <summary>Why a trigger's signature is not or no longer valid, as after a revocation; null if it is.</summary>
    internal string? GetVerificationError(TriggerRecord trigger) =>
        trigger.Owner.Proof is not { } proof ? "it is unsigned"
        : Authenticate(
            proof, trigger.Definition.Digest, DateTimeOffset.UnixEpoch.AddMicroseconds(trigger.AddedMicros), out _)
            .VerificationError;

    /// <summary>The same for a campaign, which agents then refuse to run. It may be archived.</summary>
    internal string? GetVerificationError(CampaignQueries campaign) =>
        campaign is not { Owner: { VerificationError: null, Site: null }, Proof: { } proof }
            ? campaign.Owner.VerificationError
            : Authenticate(proof, campaign.Body, DateTimeOffset.UnixEpoch.AddMicroseconds(campaign.SignedMicros), out _)
                .VerificationError;

    /// <summary>Authenticates a signed API call.</summary>
    /// <param name="certificates">The caller's chain, each certificate in DER.</param>
    /// <param name="method">The path of the called method.</param>
    /// <param name="atMicros">The claimed signing time.</param>
    /// <param name="signature">The signature.</param>
    internal CampaignOwner Authenticate(
        IReadOnlyList<ReadOnlyMemory<byte>> certificates, string method, long atMicros, ReadOnlyMemory<byte> signature)
    {
        long skew = Math.Abs((time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond
            - atMicros);
        return skew > s_maxSkew.TotalMicroseconds
            ? ProofVerifier.Unverified(
                "the request was signed too long ago: synchronize the clocks of both sides", out _)
            : Authenticate(
                new OwnerProof(certificates, signature),
                ProofVerifier.Statement(CallPurpose, method, atMicros.ToString(CultureInfo.InvariantCulture)),
                time.GetUtcNow(),
                out _);
    }

    /// <summary>Signs a campaign for the single user of a swarm with a throwaway CA.</summary>
    internal CampaignOwner Sign(Digest campaign)
    {
        Invariant.That(IsLocal, "an agent signs for its user where all users are one");
        return CampaignOwner.Local with
        {
            Proof = identity.Prove(ProofVerifier.Statement(CampaignPurpose, campaign.ToString())),
        };
    }

    /// <summary>The reason why a campaign's verified owner has since been revoked; null if not revoked.</summary>
    internal string? GetRevocationReason(CampaignId campaign)
    {
        CertificateVerdict? verdict;
        lock (_gate)
        {
            _campaigns.TryGetValue(campaign, out verdict);
        }

        return verdict is null ? null : identity.Trust.GetRevocationReason(verdict);
    }

    private CampaignOwner Authenticate(
        OwnerProof proof, Digest campaign, DateTimeOffset at, out CertificateVerdict verdict) =>
        Authenticate(proof, ProofVerifier.Statement(CampaignPurpose, campaign.ToString()), at, out verdict);

    private CampaignOwner Authenticate(
        OwnerProof proof, byte[] statement, DateTimeOffset at, out CertificateVerdict verdict) =>
        _verifier.Verify(proof, statement, presented => Authenticate(presented, at), out verdict);

    // A user submits many campaigns, so cache the chain validation per trust list version.
    private CertificateVerdict Authenticate(PresentedChain presented, DateTimeOffset at)
    {
        (Digest, long) name = (presented.CacheKey, identity.Trust.Bundle.Version);
        CertificateVerdict? verdict;
        lock (_gate)
        {
            _cache.TryGetValue(name, out verdict);
        }

        if (verdict is null || verdict.Chain.Any(one => one.NotAfter <= at || one.IssuedAt - s_maxSkew > at))
        {
            verdict = identity.Trust.ValidateAt(presented.Leaf, presented.Intermediates, at);
            Cache(name, verdict);
        }

        return verdict.Reason is not null ? verdict
            : identity.Trust.GetRevocationReason(verdict) is { } revoked ? CertificateVerdict.Refused(revoked)
            : verdict.Who!.Kind == PrincipalKind.User || IsLocal ? verdict
            : CertificateVerdict.Refused($"the certificate belongs to {verdict.Who}, but only users may own campaigns");
    }

    private void Cache((Digest, long) name, CertificateVerdict verdict)
    {
        lock (_gate)
        {
            if (_cache.Count >= MaxCached)
            {
                _cache.Clear();
            }

            if (verdict.Reason is null)
            {
                _cache[name] = verdict;
            }
        }
    }
}
