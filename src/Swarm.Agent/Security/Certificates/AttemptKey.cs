using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Agent.Security.Certificates;

/// <summary>A key with which the processes of one attempt authenticate each other. Nothing else trusts it.</summary>
internal static class AttemptKey
{
    /// <summary>A new key and its self-signed certificate.</summary>
    internal static string CreatePem()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=attempt", key, HashAlgorithmName.SHA256);

        // The key lives only as long as its attempt, so the certificate need not depend on a clock.
        using X509Certificate2 certificate = request.CreateSelfSigned(
            DateTimeOffset.UnixEpoch, new DateTimeOffset(9999, 1, 1, 0, 0, 0, TimeSpan.Zero));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }
}
