using System.Security.Cryptography;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Security.Signing;

/// <summary>A public key prepared for verification. Calls are serialized by a lock.</summary>
internal sealed class VerifyingKey
{
    private const int CoordinateBytes = 32;

    private readonly Lock _gate = new();
    private readonly ECDsa? _key;

    internal VerifyingKey(PublicKey key)
    {
        ECParameters point = new()
        {
            Curve = ECCurve.NamedCurves.nistP256,
            Q = new ECPoint
            {
                X = key.Bytes.Slice(1, CoordinateBytes).ToArray(),
                Y = key.Bytes[(1 + CoordinateBytes)..].ToArray(),
            },
        };
        try
        {
            _key = ECDsa.Create(point);
        }
        catch (CryptographicException)
        {
            // Not a point on the curve: all its signatures are invalid, on every agent.
        }
    }

    /// <summary>The lock held during verification.</summary>
    internal Lock Gate => _gate;

    /// <summary>Verifies a signature over a digest.</summary>
    internal bool Verify(Digest statement, ReadOnlySpan<byte> signature)
    {
        Span<byte> hash = stackalloc byte[Digest.SizeBytes];
        statement.CopyTo(hash);
        lock (_gate)
        {
            return _key is not null
                && _key.VerifyHash(hash, signature, DSASignatureFormat.IeeeP1363FixedFieldConcatenation);
        }
    }
}
