using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Agent.Security.Users;

/// <summary>A parsed certificate chain that a caller presented.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class PresentedChain
{
    private readonly Lock _gate = new();
    private readonly ECDsa? _key;

    /// <summary>Parses a chain.</summary>
    /// <param name="cacheKey">The digest of the whole chain.</param>
    /// <param name="certificates">The DER certificates, leaf first.</param>
    /// <exception cref="CryptographicException">A certificate is malformed.</exception>
    internal PresentedChain(Digest cacheKey, IReadOnlyList<ReadOnlyMemory<byte>> certificates)
    {
        CacheKey = cacheKey;
        Leaf = X509CertificateLoader.LoadCertificate(certificates[0].Span);
        Intermediates = [.. certificates.Skip(1).Select(one => X509CertificateLoader.LoadCertificate(one.Span))];
        _key = Leaf.GetECDsaPublicKey();
    }

    /// <summary>The digest of the whole chain.</summary>
    internal Digest CacheKey { get; }

    internal X509Certificate2 Leaf { get; }

    internal X509Certificate2Collection Intermediates { get; }

    /// <summary>Verifies a signature with the leaf's key.</summary>
    internal bool HasSigned(byte[] statement, ReadOnlySpan<byte> signature)
    {
        lock (_gate)
        {
            return _key?.VerifyData(statement, signature, HashAlgorithmName.SHA256) is true;
        }
    }
}
