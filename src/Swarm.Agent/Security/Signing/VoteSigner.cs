using Swarm.Core.Messages;
using Swarm.Core.Verification;

namespace Swarm.Agent.Security.Signing;

/// <summary>Signs this agent's votes.</summary>
/// <param name="key">This agent's key.</param>
/// <param name="verifier">Caches each signature, so that it is not verified when it is read back.</param>
/// <param name="onSigned">Called for each signed message.</param>
internal sealed class VoteSigner(AgentKey key, CachingVerifier verifier, Action<PeerMessage> onSigned)
{
    internal AgentInput.Signed Sign(Effect.Sign request)
    {
        byte[] signature = key.Sign(request.Statement);
        verifier.Add(new SignatureClaim(key.PublicKey, request.Statement, signature));
        onSigned(request.Draft);
        return new AgentInput.Signed(request.Draft, signature);
    }
}
