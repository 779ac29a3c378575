using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Agent.Identity;

/// <summary>A parsed certificate chain that a caller presented.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ShownCertificates
{
    private readonly Lock _gate = new();
    private readonly ECDsa? _key;

    /// <summary>Parses a chain.</summary>
    /// <param name="name">The digest of the whole chain.</param>
    /// <param name="certificates">The DER certificates, leaf first.</param>
    /// <exception cref="CryptographicException">A certificate is malformed.</exception>
    internal ShownCertificates(Digest name, IReadOnlyList<ReadOnlyMemory<byte>> certificates)
    {
        Name = name;
        Own = X509CertificateLoader.LoadCertificate(certificates[0].Span);
        Others = [.. certificates.Skip(1).Select(one => X509CertificateLoader.LoadCertificate(one.Span))];
        _key = Own.GetECDsaPublicKey();
    }

    /// <summary>The digest of the whole chain.</summary>
    internal Digest Name { get; }

    internal X509Certificate2 Own { get; }

    internal X509Certificate2Collection Others { get; }

    /// <summary>Verifies a signature with the leaf's key.</summary>
    internal bool HasSigned(byte[] statement, ReadOnlySpan<byte> signature)
    {
        lock (_gate)
        {
            return _key?.VerifyData(statement, signature, HashAlgorithmName.SHA256) is true;
        }
    }
}
