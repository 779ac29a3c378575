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
/// <param name="Spared">The agents whose certificates from a revoked issuer grant stay valid, as "NAME KEY".</param>
internal sealed record Revocation(
    PrincipalKind Kind, string Name, string? Serial, DateTimeOffset At, string Why,
    IReadOnlyList<string>? Spared = null)
{
    /// <summary>Whether this revokes a certificate.</summary>
    internal bool Covers(CertificateFacts certificate) =>
        Serial is not null
            ? certificate.Serial == Serial
            : certificate.Who.Name == Name && KindOf(certificate.Who) == Kind
                && (certificate.EnrolledAt ?? certificate.IssuedAt) <= At;

    /// <summary>
    /// Whether a chain stays valid although this revokes its issuer grant. An attacker with the grant can sign any
    /// name and date, but does not have the spared keys.
    /// </summary>
    internal bool Spares(CertificateVerdict verdict) =>
        Spared is not null && verdict.Chain is [{ Who.Kind: PrincipalKind.Agent } own, _] && !Covers(own)
        && (own.EnrolledAt ?? own.IssuedAt) <= At && Spared.Contains($"{own.Who.Name} {verdict.Key}");

    private static PrincipalKind KindOf(Principal who) =>
        who.Kind == PrincipalKind.Issuer ? PrincipalKind.Agent : who.Kind;
}
