namespace Swarm.Core.Authorisation;

/// <summary>Proves who owns a campaign.</summary>
/// <param name="Certificates">The user's certificate and its chain to the CA, each in DER.</param>
/// <param name="Signature">The user's signature over the campaign's digest.</param>
public sealed record OwnerProof(IReadOnlyList<ReadOnlyMemory<byte>> Certificates, ReadOnlyMemory<byte> Signature)
{
    /// <summary>The maximum length of the certificate chain.</summary>
    public const int MaxCertificates = 3;

    /// <summary>The maximum size of one certificate.</summary>
    public const int MaxCertificateBytes = 4096;
}
