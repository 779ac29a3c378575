using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Security.Users;

/// <summary>
/// Signs the campaigns that this site delegates, and verifies those of other sites. A proof ends in its root
/// certificate, so that it can be verified without the link; the core checks that the link trusts that root.
/// </summary>
internal sealed class DelegationSignatures(AgentIdentity identity, TimeProvider time)
{
    private const string Purpose = "swarm-delegation-1";

    private readonly ProofVerifier _verifier = new();

    /// <summary>Vouches for a campaign of one of this site's users.</summary>
    internal CampaignOwner Sign(Digest campaign, CampaignOwner owner)
    {
        OwnerProof proof = identity.Prove(StatementOf(campaign, owner));
        IEnumerable<ReadOnlyMemory<byte>> root = identity.Trust.Bundle.Roots
            .Where(one => TrustBundle.FingerprintOf(one) == identity.Verdict.Root).Select(one => one.RawDataMemory);
        return owner with { Proof = proof with { Certificates = [.. proof.Certificates, .. root] } };
    }

    /// <summary>Why the signature of a delegated campaign is invalid at a time; null if it is valid.</summary>
    internal string? GetVerificationError(LogEntry.CampaignSubmitted submitted, long brokerMicros) =>
        submitted.Owner.Proof is not { } proof ? "the campaign is unsigned" : _verifier.Verify(
            proof,
            StatementOf(submitted.Body, submitted.Owner),
            presented => Validate(presented, DateTimeOffset.UnixEpoch.AddMicroseconds(brokerMicros)),
            out _).VerificationError;

    private static byte[] StatementOf(Digest campaign, CampaignOwner owner) =>
        ProofVerifier.Statement(Purpose, campaign.ToString(), owner.Name);

    private CertificateVerdict Validate(PresentedChain presented, DateTimeOffset at)
    {
        if (presented.Intermediates.Count == 0 || !CertificateNames.TryRead(presented.Leaf, out Principal? who)
            || who.Kind != PrincipalKind.Agent)
        {
            return CertificateVerdict.Refused("no agent of the other site signed it");
        }

        TrustBundle root = new()
        {
            Swarm = who.Swarm,
            Title = "",
            Version = 1,
            IsThrowaway = false,
            Roots = [presented.Intermediates[^1]],
            Revocations = [],
        };
        return new ChainValidator(root, time).Validate(presented.Leaf, presented.Intermediates, at);
    }
}
