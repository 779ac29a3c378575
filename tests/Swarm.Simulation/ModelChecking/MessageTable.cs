using Swarm.Core.Messages;

namespace Swarm.Simulation.ModelChecking;

/// <summary>Interns all sent messages, and enumerates those that a Byzantine member can send.</summary>
internal sealed class MessageTable(CommitteeFixture committees, Func<AgentId, string> twin)
{
    /// <summary>The placeholder for every signature: no member forges another's here.</summary>
    internal static readonly ReadOnlyMemory<byte> Signature = new byte[] { 1 };

    private readonly StateText _plain = new(agent => agent.Text);
    private readonly StateText _twin = new(twin);
    private readonly Dictionary<string, ExploredMessage> _known = [];
    private readonly List<ExploredMessage> _messages = [];

    internal IReadOnlyList<ExploredMessage> Messages => _messages;

    /// <summary>Interns a message.</summary>
    internal ExploredMessage Of(int from, PeerMessage message)
    {
        string key = $"{from} {message.GetType().Name} {_plain.Of(message)}";
        if (!_known.TryGetValue(key, out ExploredMessage? interned))
        {
            int twinFrom = committees.Committee.Members.ToList().FindIndex(
                member => member.Agent.Text == twin(committees.At(from).Agent));
            string other = $"{twinFrom} {message.GetType().Name} {_twin.Of(message)}";
            interned =
                new ExploredMessage(_messages.Count, from, message, GroupOf(message), Hashes.Of(key), Hashes.Of(other));
            _messages.Add(interned);
            _known[key] = interned;
        }

        return interned;
    }

    /// <summary>
    /// The messages that a Byzantine member may send at any time: any prepare in any ballot, and a ballot change with
    /// any lock.
    /// </summary>
    internal IEnumerable<ExploredMessage> ByzantineVotes(int byzantine, int lastBallot, int batches)
    {
        for (int ballot = 0; ballot <= lastBallot; ballot++)
        {
            for (int batch = 0; batch < batches; batch++)
            {
                yield return Of(
                    byzantine, new PeerMessage.VoteCast(Vote(byzantine, ballot, VotePhase.Prepare, batch), default));
            }

            for (int batch = -1; ballot > 0 && batch < batches; batch++)
            {
                for (int locked = 0; locked < (batch < 0 ? 1 : ballot); locked++)
                {
                    yield return Of(byzantine, Change(byzantine, ballot, batch, locked));
                }
            }
        }
    }

    /// <summary>
    /// The proposals of a Byzantine proposer, with every usable subset of the real ballot changes as justification.
    /// </summary>
    internal IEnumerable<ExploredMessage> ByzantineProposals(
        int byzantine, int ballot, int batches, IReadOnlyList<ExploredMessage> sent)
    {
        List<IReadOnlyList<BallotChange>> justifications = ballot == 0 ? [[]]
            : [.. Subsets(sent.Where(interned => interned.Group == $"change {ballot}").ToList(), byzantine)];
        for (int batch = 0; batch < batches; batch++)
        {
            foreach (IReadOnlyList<BallotChange> justification in justifications)
            {
                SignedVote vote = Vote(byzantine, ballot, VotePhase.Prepare, batch);
                yield return Of(byzantine, new PeerMessage.Proposal(
                    committees.Slot, ballot, 0, committees.Batches[batch], vote, justification));
            }
        }
    }

    private static IEnumerable<IReadOnlyList<BallotChange>> Subsets(List<ExploredMessage> changes, int byzantine)
    {
        BallotChange[] honest = [.. changes.Where(interned => interned.From != byzantine).Select(ChangeOf)];
        BallotChange[] own = [.. changes.Where(interned => interned.From == byzantine).Select(ChangeOf)];
        for (int mask = 1; mask < 1 << honest.Length; mask++)
        {
            BallotChange[] quoted = [.. honest.Where((_, place) => (mask >> place & 1) == 1)];
            if (quoted.Length >= CommitteeFixture.Members - 1)
            {
                yield return quoted;
            }

            foreach (BallotChange forged in quoted.Length >= CommitteeFixture.Members - 2 ? own : [])
            {
                yield return [.. quoted, forged];
            }
        }
    }

    private static BallotChange ChangeOf(ExploredMessage interned) =>
        ((PeerMessage.BallotChanged)interned.Message).Change;

    private SignedVote Vote(int voter, int ballot, VotePhase phase, int batch) =>
        new(committees.Slot, ballot, phase, committees.Digests[batch], committees.At(voter), Signature);

    // Claims to have seen every batch, so that any claimed lock has one witness.
    private PeerMessage.BallotChanged Change(int byzantine, int ballot, int batch, int locked)
    {
        BallotMark? mark = batch < 0 ? null : new BallotMark(committees.Digests[batch], locked);
        BallotChange change = new(
            committees.Slot,
            ballot,
            mark,
            [.. committees.Digests.Select(digest => new BallotMark(digest, ballot - 1))],
            committees.At(byzantine),
            Signature);
        return new PeerMessage.BallotChanged(change, batch < 0 ? null : committees.Batches[batch]);
    }

    private static string GroupOf(PeerMessage message) => message switch
    {
        PeerMessage.VoteCast { Vote: { } vote } => $"{vote.Phase} {vote.Ballot}",
        PeerMessage.BallotChanged { Change: { } change } => $"change {change.Ballot}",
        PeerMessage.Proposal proposal => $"proposal {proposal.Ballot}",
        PeerMessage.PreparesCollected collected => $"collected {collected.Ballot}",
        _ => throw Invariant.Unreachable(message),
    };
}
