using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Security.Certificates;

/// <summary>Key generation, certificate signing requests and key digests.</summary>
internal static class CertificateKeys
{
    /// <summary>The maximum size of a signing request.</summary>
    internal const int MaxRequestBytes = 4096;

    private const string Curve = "1.2.840.10045.3.1.7";
    private const byte Uncompressed = 4;

    /// <summary>A new key on the curve P-256.</summary>
    internal static ECDsa New() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>Loads a PKCS#8 PEM key.</summary>
    /// <exception cref="SwarmException">The file is unreadable, accessible to other users, or holds no key.</exception>
    internal static ECDsa Load(OwnerOnlyFile file)
    {
        ECDsa key = ECDsa.Create();
        try
        {
            key.ImportFromPem(file.Read());
            return key;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"{file.Description} '{file.Path}' is not a PEM key: restore it from your backup", e);
        }
    }

    /// <summary>Creates a certificate signing request.</summary>
    internal static byte[] Request(ECDsa key) =>
        new CertificateRequest("CN=request", key, HashAlgorithmName.SHA256).CreateSigningRequest();

    /// <summary>Extracts only the public key from a signing request; the token determines the subject.</summary>
    /// <exception cref="FormatException">
    /// The request is malformed, has a bad signature, or uses another curve.
    /// </exception>
    internal static PublicKey ReadRequest(ReadOnlySpan<byte> request)
    {
        try
        {
            if (request.Length > MaxRequestBytes)
            {
                throw new FormatException($"a certificate request may have at most {MaxRequestBytes} bytes");
            }

            PublicKey key = CertificateRequest.LoadSigningRequest(
                request.ToArray(), HashAlgorithmName.SHA256, signerSignaturePadding: null).PublicKey;
            using ECDsa? point = key.GetECDsaPublicKey();
            return point?.ExportParameters(includePrivateParameters: false).Curve.Oid.Value == Curve
                ? key
                : throw new FormatException("the key of a certificate must be on the curve P-256");
        }
        catch (CryptographicException e)
        {
            throw new FormatException($"the certificate request is malformed or not signed by its key", e);
        }
    }

    /// <summary>The digest of a certificate's key.</summary>
    internal static Digest DigestOf(X509Certificate2 certificate)
    {
        using ECDsa? key = certificate.GetECDsaPublicKey();
        return DigestOf(key);
    }

    /// <summary>The digest of a key's uncompressed point (0x04, X, Y).</summary>
    internal static Digest DigestOf(PublicKey key)
    {
        using ECDsa? point = key.GetECDsaPublicKey();
        return DigestOf(point);
    }

    /// <summary>The digest of a key's uncompressed point (0x04, X, Y); the default digest for null.</summary>
    internal static Digest DigestOf(ECDsa? key)
    {
        if (key is null)
        {
            return default;
        }

        ECPoint point = key.ExportParameters(includePrivateParameters: false).Q;
        return Digest.Of([Uncompressed, .. point.X!, .. point.Y!]);
    }
}
