using Swarm.Core.Verification;

namespace Swarm.Benchmarks.Selection;

/// <summary>Signatures that are as long as real ones, cost nothing and mean nothing, for comparison.</summary>
internal sealed class NoSignatures : ISignatureVerifier
{
    internal static ReadOnlyMemory<byte> Stamp { get; } = new byte[64];

    public bool Verify(in SignatureClaim claim) => true;
}
