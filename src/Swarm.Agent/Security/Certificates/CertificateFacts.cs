using System.Security.Cryptography.X509Certificates;

namespace Swarm.Agent.Security.Certificates;

/// <summary>The fields of a certificate whose signature was verified.</summary>
/// <param name="Who">The subject.</param>
/// <param name="Serial">The serial number in upper-case hexadecimal.</param>
/// <param name="IssuedAt">When it was issued, to the second.</param>
/// <param name="NotAfter">When it expires.</param>
internal sealed record CertificateFacts(
    Principal Who, string Serial, DateTimeOffset IssuedAt, DateTimeOffset NotAfter)
{
    /// <summary>For a renewal, the time of the original enrolment.</summary>
    public DateTimeOffset? EnrolledAt { get; init; }

    internal static CertificateFacts Of(X509Certificate2 certificate, Principal who) => new(
        who,
        certificate.SerialNumber,
        certificate.NotBefore.ToUniversalTime() + CertificateAuthority.BackdateOf(who.Kind),
        certificate.NotAfter.ToUniversalTime())
    {
        EnrolledAt = EnrolmentTime.Of(certificate),
    };
}
