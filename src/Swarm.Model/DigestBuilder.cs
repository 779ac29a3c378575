using System.Security.Cryptography;

namespace Swarm.Model;

/// <summary>Computes a digest incrementally.</summary>
public sealed class DigestBuilder : IDisposable
{
    private readonly IncrementalHash _hash;

    /// <summary>Starts with no pieces.</summary>
    public DigestBuilder() => _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    private DigestBuilder(IncrementalHash hash) => _hash = hash;

    /// <summary>Adds the next piece.</summary>
    public void Append(ReadOnlySpan<byte> piece) => _hash.AppendData(piece);

    /// <summary>Returns the digest of all pieces and resets the builder.</summary>
    public Digest Finish()
    {
        Span<byte> bytes = stackalloc byte[Digest.SizeBytes];
        _hash.GetHashAndReset(bytes);
        return new Digest(bytes);
    }

    /// <inheritdoc/>
    public void Dispose() => _hash.Dispose();

    /// <summary>An independent builder with the same pieces.</summary>
    internal DigestBuilder Clone() => new(_hash.Clone());
}
