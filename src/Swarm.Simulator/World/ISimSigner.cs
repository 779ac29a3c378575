using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation.World;

/// <summary>Signs and verifies for all simulated agents.</summary>
internal interface ISimSigner : ISignatureVerifier
{
    /// <summary>An agent's public key.</summary>
    PublicKey KeyOf(AgentId agent);

    /// <summary>Signs a statement as an agent.</summary>
    ReadOnlyMemory<byte> Sign(AgentId agent, Digest statement);
}
