using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation.Rooms;

/// <summary>Signs and verifies for all simulated agents.</summary>
internal interface ISeals : ISignatureVerifier
{
    /// <summary>An agent's public key.</summary>
    PublicKey KeyOf(AgentId agent);

    /// <summary>Signs a statement as an agent.</summary>
    ReadOnlyMemory<byte> Sign(AgentId agent, Digest statement);
}
