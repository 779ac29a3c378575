using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation;

/// <summary>
/// Cheap fake keys and signatures for tests of the core: a signature is a digest of the public key and the statement.
/// They are forgeable, but the simulation does not exploit that.
/// </summary>
public sealed class FakeSignatures : ISignatureVerifier
{
    /// <summary>The public key of an agent: the same in every run.</summary>
    public static PublicKey KeyOf(AgentId agent)
    {
        byte[] half = Digest.Of(System.Text.Encoding.UTF8.GetBytes(agent.Text)).ToArray();
        return new PublicKey([4, .. half, .. half]);
    }

    /// <summary>Signs a statement. The signature has the length of a real one.</summary>
    public static ReadOnlyMemory<byte> Sign(AgentId agent, Digest statement) => Sign(KeyOf(agent), statement);

    /// <inheritdoc/>
    public bool Verify(in SignatureClaim claim) =>
        claim.Signature.Span.SequenceEqual(Sign(claim.Key, claim.Statement).Span);

    private static ReadOnlyMemory<byte> Sign(PublicKey key, Digest statement)
    {
        Span<byte> bytes = stackalloc byte[PublicKey.SizeBytes + Digest.SizeBytes];
        key.Bytes.CopyTo(bytes);
        statement.CopyTo(bytes[PublicKey.SizeBytes..]);
        byte[] half = Digest.Of(bytes).ToArray();
        return (byte[])[.. half, .. half];
    }
}
