using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation.World;

/// <summary>
/// Cheap fake signatures: the signer's key followed by the statement. They are forgeable, but the simulation does not
/// exploit that.
/// </summary>
internal sealed class FakeSimSigner : ISimSigner
{
    private readonly Dictionary<AgentId, PublicKey> _keys = [];

    /// <inheritdoc/>
    public PublicKey KeyOf(AgentId agent)
    {
        if (!_keys.TryGetValue(agent, out PublicKey? key))
        {
            _keys[agent] = key = FakeSignatures.KeyOf(agent);
        }

        return key;
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Sign(AgentId agent, Digest statement)
    {
        byte[] signature = new byte[2 * Digest.SizeBytes];
        KeyOf(agent).Bytes[^Digest.SizeBytes..].CopyTo(signature);
        statement.CopyTo(signature.AsSpan(Digest.SizeBytes));
        return signature;
    }

    /// <inheritdoc/>
    public bool Verify(in SignatureClaim claim)
    {
        Span<byte> statement = stackalloc byte[Digest.SizeBytes];
        claim.Statement.CopyTo(statement);
        ReadOnlySpan<byte> signature = claim.Signature.Span;
        return signature.Length == 2 * Digest.SizeBytes
            && signature[..Digest.SizeBytes].SequenceEqual(claim.Key.Bytes[^Digest.SizeBytes..])
            && signature[Digest.SizeBytes..].SequenceEqual(statement);
    }
}
