using Swarm.Core;
using Swarm.Core.Signing;

namespace Swarm.Agent.Identity;

/// <summary>Signs this agent's votes.</summary>
/// <param name="key">This agent's key.</param>
/// <param name="book">Caches each signature, so that it is not verified when it is read back.</param>
/// <param name="count">Called for each signed message.</param>
internal sealed class VoteSigner(AgentKey key, SignatureBook book, Action<PeerMessage> count)
{
    internal AgentInput.Signed Sign(Effect.Sign wanted)
    {
        byte[] signature = key.Sign(wanted.Statement);
        book.Add(new Claim(key.PublicKey, wanted.Statement, signature));
        count(wanted.Draft);
        return new AgentInput.Signed(wanted.Draft, signature);
    }
}
