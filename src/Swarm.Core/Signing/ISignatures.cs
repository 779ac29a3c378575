namespace Swarm.Core.Signing;

/// <summary>
/// Verifies signatures for the core, which has no implementation of its own. Verification is a pure function, so all
/// agents get the same result.
/// </summary>
public interface ISignatures
{
    /// <summary>Whether a signature is valid.</summary>
    bool Holds(in Claim claim);
}
