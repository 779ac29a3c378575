namespace Swarm.Core.Primitives;

/// <summary>
/// A P-256 public key that verifies an agent's signatures. The core only stores and compares keys; the host verifies
/// signatures.
/// </summary>
public sealed class PublicKey : IEquatable<PublicKey>
{
    /// <summary>The length of a key in bytes: 4, then the point's two coordinates.</summary>
    public const int SizeBytes = 65;

    private const byte Uncompressed = 4;

    private readonly byte[] _bytes;

    /// <summary>Wraps an uncompressed point: 4, X, Y. It does not check that the point is on the curve.</summary>
    /// <exception cref="ArgumentException">The length or the first byte is wrong.</exception>
    public PublicKey(ReadOnlySpan<byte> point)
    {
        if (point.Length != SizeBytes || point[0] != Uncompressed)
        {
            throw new ArgumentException($"a public key has {SizeBytes} bytes, the first is 4", nameof(point));
        }

        _bytes = point.ToArray();
    }

    /// <summary>The bytes: 4, X, Y.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>The key's digest, for comparison by users.</summary>
    public Digest Fingerprint => Digest.Of(_bytes);

    /// <inheritdoc/>
    public bool Equals(PublicKey? other) => other is not null && _bytes.AsSpan().SequenceEqual(other._bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as PublicKey);

    /// <inheritdoc/>
    public override int GetHashCode() => BitConverter.ToInt32(_bytes, SizeBytes - sizeof(int));

    /// <summary>The first digits of its fingerprint.</summary>
    public override string ToString() => Fingerprint.Short;
}
