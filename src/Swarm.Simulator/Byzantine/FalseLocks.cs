using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Hides its lock in a ballot change, or claims a lock on a batch that it has only seen.</summary>
/// <param name="claims">Whether it claims a lock instead of hiding one.</param>
/// <param name="signer">Signs the altered messages.</param>
internal sealed class FalseLocks(bool claims, ByzantineSigner signer) : IByzantineBehaviour
{
    private readonly Dictionary<Slot, Batch> _seen = [];

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        if (message.Message is PeerMessage.Proposal proposal)
        {
            _seen[proposal.Slot] = proposal.Batch;
        }

        yield return message.Message is PeerMessage.BallotChanged changed
            ? message with { Message = claims ? Claim(sender, changed) : Hide(sender, changed) }
            : message;
    }

    private PeerMessage.BallotChanged Hide(SimProcess sender, PeerMessage.BallotChanged changed) =>
        new(signer.Sign(sender, changed.Change with { Lock = null, Seen = [] }), null);

    private PeerMessage.BallotChanged Claim(SimProcess sender, PeerMessage.BallotChanged changed)
    {
        BallotChange change = changed.Change;
        if (!_seen.TryGetValue(change.Slot, out Batch? batch))
        {
            batch = new Batch([]);
        }

        BallotMark mark = new(batch.DigestIn(sender.Core.Queries.Swarm, change.Slot), change.Ballot - 1);
        return new PeerMessage.BallotChanged(signer.Sign(sender, change with { Lock = mark, Seen = [mark] }), batch);
    }
}
