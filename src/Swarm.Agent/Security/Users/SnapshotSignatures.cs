using System.Globalization;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Messages;

namespace Swarm.Agent.Security.Users;

/// <summary>
/// Signs snapshots with this agent's certificate, and verifies the signers of others back to the CA.
/// </summary>
internal sealed class SnapshotSignatures(AgentIdentity identity)
{
    private const string Purpose = "swarm-checkpoint-1";

    private readonly ProofVerifier _verifier = new();

    internal LogEntry.SnapshotSigned Sign(ulong snapshot, Digest digest) =>
        new(snapshot, digest, identity.Prove(StatementOf(snapshot, digest)));

    /// <summary>
    /// Why a signature does not count; null if it does. Expiry is checked as of the entry. So are revocations and
    /// the retirement of CA keys with <paramref name="isAsOfEntry"/>, and otherwise as of now.
    /// </summary>
    internal string? GetRefusalReason(
        AgentInput.LogEntryRead entry, LogEntry.SnapshotSigned signed, bool isAsOfEntry = false)
    {
        DateTimeOffset at = DateTimeOffset.UnixEpoch.AddMicroseconds(entry.BrokerMicros);
        TrustStore trust = isAsOfEntry ? identity.Trust.AsOf(at) : identity.Trust;
        _verifier.Verify(
            signed.Proof,
            StatementOf(signed.Snapshot, signed.Digest),
            presented => trust.ValidateAt(presented.Leaf, presented.Intermediates, at),
            out CertificateVerdict verdict);
        return verdict.Reason ?? trust.GetRevocationReason(verdict, isAsOfEntry ? at : null)
            ?? (verdict.Who is { Kind: PrincipalKind.Agent } who && who.Name == entry.Author.Text
                ? null : $"the certificate belongs to {verdict.Who}");
    }

    private static byte[] StatementOf(ulong snapshot, Digest digest) =>
        ProofVerifier.Statement(Purpose, snapshot.ToString(CultureInfo.InvariantCulture), digest.ToString());
}
