using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Agent.Security.Signing;

/// <summary>
/// Verifies ECDSA P-256 signatures and caches the valid ones, so that a vote verified on a link is not verified again
/// in a certificate. Thread-safe.
/// </summary>
internal sealed class CachingVerifier : ISignatureVerifier
{
    private const int MaxKeys = 2_048;
    private const int MaxCached = 8_192;

    private readonly Lock _gate = new();
    private readonly Dictionary<PublicKey, VerifyingKey> _keys = [];
    private readonly HashSet<Digest> _verified = [];
    private readonly Queue<Digest> _order = new();
    private long _checks;

    /// <summary>The number of cache misses that needed a verification.</summary>
    internal long Checks => Interlocked.Read(ref _checks);

    /// <inheritdoc/>
    public bool Verify(in SignatureClaim claim)
    {
        if (claim.Signature.Length != AgentKey.SignatureBytes)
        {
            return false;
        }

        Digest cacheKey = CacheKeyOf(claim);
        VerifyingKey key;
        lock (_gate)
        {
            if (_verified.Contains(cacheKey))
            {
                return true;
            }

            key = KeyOf(claim.Key);
        }

        // The same vote may arrive on several links at once, so check the cache again under the key's lock.
        lock (key.Gate)
        {
            if (IsCached(cacheKey))
            {
                return true;
            }

            Interlocked.Increment(ref _checks);
            if (!key.Verify(claim.Statement, claim.Signature.Span))
            {
                return false;
            }

            Cache(cacheKey);
            return true;
        }
    }

    /// <summary>Caches a signature that this agent made.</summary>
    internal void Add(in SignatureClaim claim) => Cache(CacheKeyOf(claim));

    private static Digest CacheKeyOf(in SignatureClaim claim)
    {
        Span<byte> bytes = stackalloc byte[PublicKey.SizeBytes + Digest.SizeBytes + AgentKey.SignatureBytes];
        claim.Key.Bytes.CopyTo(bytes);
        claim.Statement.CopyTo(bytes[PublicKey.SizeBytes..]);
        claim.Signature.Span.CopyTo(bytes[(PublicKey.SizeBytes + Digest.SizeBytes)..]);
        return Digest.Of(bytes);
    }

    private bool IsCached(Digest cacheKey)
    {
        lock (_gate)
        {
            return _verified.Contains(cacheKey);
        }
    }

    private void Cache(Digest cacheKey)
    {
        lock (_gate)
        {
            if (!_verified.Add(cacheKey))
            {
                return;
            }

            _order.Enqueue(cacheKey);
            if (_order.Count > MaxCached)
            {
                _verified.Remove(_order.Dequeue());
            }
        }
    }

    private VerifyingKey KeyOf(PublicKey key)
    {
        if (!_keys.TryGetValue(key, out VerifyingKey? known))
        {
            if (_keys.Count >= MaxKeys)
            {
                _keys.Clear();
            }

            _keys[key] = known = new VerifyingKey(key);
        }

        return known;
    }
}
