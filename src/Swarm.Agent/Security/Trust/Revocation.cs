using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>
/// Revokes one certificate by serial number, or all certificates issued to a name up to a point in time. A later
/// enrolment with a new token is valid; a renewal is not.
/// </summary>
/// <param name="Kind">Agent or user. Revoking an agent also revokes its issuer grant.</param>
/// <param name="Name">The subject's name.</param>
/// <param name="Serial">
/// The serial number in upper-case hexadecimal; null for all certificates up to <paramref name="At"/>.
/// </param>
/// <param name="At">The time of revocation.</param>
/// <param name="Why">The reason, for display.</param>
internal sealed record Revocation(
    PrincipalKind Kind, string Name, string? Serial, DateTimeOffset At, string Why)
{
    /// <summary>Whether this revokes a certificate.</summary>
    internal bool Covers(CertificateFacts certificate) =>
        Serial is not null
            ? certificate.Serial == Serial
            : certificate.Who.Name == Name && KindOf(certificate.Who) == Kind
                && (certificate.EnrolledAt ?? certificate.IssuedAt) <= At;

    private static PrincipalKind KindOf(Principal who) =>
        who.Kind == PrincipalKind.Issuer ? PrincipalKind.Agent : who.Kind;
}
