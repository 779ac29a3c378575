using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Security.Signing;

/// <summary>
/// This agent's private key, which signs its votes and certificate requests. It is generated locally, stored in an
/// owner-only file and never leaves the host.
/// </summary>
internal sealed class AgentKey : IDisposable
{
    /// <summary>The length of an ECDSA signature in bytes: r followed by s.</summary>
    internal const int SignatureBytes = 64;

    private const int CoordinateBytes = 32;

    private readonly ECDsa _key;

    private AgentKey(ECDsa key)
    {
        _key = key;
        ECPoint point = key.ExportParameters(includePrivateParameters: false).Q;
        PublicKey = new PublicKey([4, .. point.X!, .. point.Y!]);
    }

    internal PublicKey PublicKey { get; }

    /// <summary>Generates an in-memory key.</summary>
    internal static AgentKey New() => new(ECDsa.Create(ECCurve.NamedCurves.nistP256));

    /// <summary>Loads the key (PKCS#8, PEM), generating it first if the file is missing.</summary>
    /// <exception cref="SwarmException">
    /// The file cannot be created or read, is accessible to other users, or holds no P-256 key.
    /// </exception>
    internal static AgentKey LoadOrCreate(string path, ILogger log)
    {
        OwnerOnlyFile file = new(path, "the agent's key");
        if (!File.Exists(path))
        {
            using ECDsa made = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            file.CreatePem(made.ExportPkcs8PrivateKeyPem());
            Log.KeyCreated(log, path);
        }

        ECDsa key = ECDsa.Create();
        try
        {
            key.ImportFromPem(file.Read());
            return key.KeySize == CoordinateBytes * 8
                ? new AgentKey(key)
                : throw new CryptographicException($"a key of {key.KeySize} bits");
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"the agent's key '{path}' is not a P-256 key in PEM ({e.Message}): remove it, and the agent generates "
                + "another and joins as a new process",
                e);
        }
    }

    /// <summary>Signs a message: ECDSA over its SHA-256.</summary>
    internal byte[] Sign(ReadOnlySpan<byte> message) => Sign(Digest.Of(message));

    internal byte[] Sign(Digest statement) =>
        _key.SignHash(statement.ToArray(), DSASignatureFormat.IeeeP1363FixedFieldConcatenation);

    /// <summary>Verifies a signature over a message. Also false if the key is not a point on the curve.</summary>
    internal static bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        new VerifyingKey(key).Verify(Digest.Of(message), signature);

    /// <summary>A copy of the key for certificate requests and TLS. The caller disposes of it.</summary>
    internal ECDsa ExportForCertificate() => ECDsa.Create(_key.ExportParameters(includePrivateParameters: true));

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    /// <summary>Shows only the public key.</summary>
    public override string ToString() => $"key {PublicKey}";
}
