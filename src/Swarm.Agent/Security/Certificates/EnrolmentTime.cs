using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Agent.Security.Certificates;

/// <summary>
/// The original enrolment time, carried in renewed certificates as the private key usage period extension. The renewing
/// issuer may not yet know that the name was revoked, and the revocation must also cover the renewal.
/// </summary>
internal static class EnrolmentTime
{
    private const string KeyUsagePeriod = "2.5.29.16";

    private static readonly Asn1Tag s_notBefore = new(TagClass.ContextSpecific, 0);

    internal static X509Extension Write(DateTimeOffset enrolledAt)
    {
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteGeneralizedTime(enrolledAt, omitFractionalSeconds: true, s_notBefore);
        }

        return new X509Extension(KeyUsagePeriod, writer.Encode(), critical: false);
    }

    /// <summary>The enrolment time; null if the extension is missing or malformed.</summary>
    internal static DateTimeOffset? Of(X509Certificate2 certificate)
    {
        if (certificate.Extensions[KeyUsagePeriod] is not { } found)
        {
            return null;
        }

        try
        {
            return new AsnReader(found.RawData, AsnEncodingRules.DER).ReadSequence().ReadGeneralizedTime(s_notBefore);
        }
        catch (AsnContentException)
        {
            return null;
        }
    }
}
