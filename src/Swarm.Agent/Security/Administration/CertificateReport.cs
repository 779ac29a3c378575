using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Administration;

/// <summary>An issued certificate, for display.</summary>
/// <param name="Name">The subject's name.</param>
/// <param name="Kind">The subject's role.</param>
/// <param name="Serial">The serial number in upper-case hexadecimal.</param>
/// <param name="IssuedAt">When it was issued.</param>
/// <param name="NotAfter">When it expires.</param>
/// <param name="Revoked">The revocation reason; empty if it is not revoked.</param>
public sealed record CertificateReport(
    string Name, PrincipalKind Kind, string Serial, DateTimeOffset IssuedAt, DateTimeOffset NotAfter, string Revoked);
