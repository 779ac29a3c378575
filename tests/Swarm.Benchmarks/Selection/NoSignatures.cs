using Swarm.Core.Verification;

namespace Swarm.Benchmarks.Selection;

/// <summary>Free dummy signatures of the real length, for comparison.</summary>
internal sealed class NoSignatures : ISignatureVerifier
{
    internal static ReadOnlyMemory<byte> Stamp { get; } = new byte[64];

    public bool Verify(in SignatureClaim claim) => true;
}
