using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Ca;

/// <summary>The issuer's record of a certificate.</summary>
/// <param name="Serial">The serial number in upper-case hexadecimal.</param>
/// <param name="Kind">The subject's role.</param>
/// <param name="Name">The subject's name.</param>
/// <param name="Key">The hexadecimal digest of its key.</param>
/// <param name="IssuedAt">When it was issued.</param>
/// <param name="NotAfter">When it expires.</param>
internal sealed record IssuedCertificate(
    string Serial, PrincipalKind Kind, string Name, string Key, DateTimeOffset IssuedAt, DateTimeOffset NotAfter)
{
    /// <summary>The requested validity, before capping at the issuer's expiry; null in older records.</summary>
    public TimeSpan? Valid { get; init; }
}
