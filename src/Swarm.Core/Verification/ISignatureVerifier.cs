namespace Swarm.Core.Verification;

/// <summary>
/// Verifies signatures for the core, which has no implementation of its own. Verification is a pure function, so all
/// agents get the same result.
/// </summary>
public interface ISignatureVerifier
{
    /// <summary>Whether a signature is valid.</summary>
    bool Verify(in SignatureClaim claim);
}
