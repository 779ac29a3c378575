using System.Security.Cryptography;

namespace Swarm.Agent.Security.Ca;

/// <summary>
/// Lets a token's bearer recognize its issuer, without revealing the token to any other member. The proof is bound to
/// the issuer's TLS certificate, so a member in between cannot pass it off as its own.
/// </summary>
/// <param name="key">The digest of the token's secret, which only the two know.</param>
internal sealed class TokenProof(Digest key)
{
    /// <summary>The token's public name.</summary>
    internal byte[] Id => HMACSHA256.HashData(key.ToArray(), "swarm token id"u8);

    /// <summary>The proof of the issuer with this certificate.</summary>
    internal byte[] Prove(Digest certificate) =>
        HMACSHA256.HashData(key.ToArray(), (byte[])[.. "swarm token issuer"u8, .. certificate.ToArray()]);

    internal bool Accepts(ReadOnlySpan<byte> proof, Digest certificate) =>
        CryptographicOperations.FixedTimeEquals(Prove(certificate), proof);
}
