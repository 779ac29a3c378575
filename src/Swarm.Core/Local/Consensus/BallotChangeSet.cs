using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Consensus;

/// <summary>The newest ballot change of each member.</summary>
internal sealed class BallotChangeSet
{
    private readonly SortedDictionary<AgentId, PeerMessage.BallotChanged> _latest = [];

    /// <summary>The ballot changes of the members that are currently in a ballot.</summary>
    internal IReadOnlyList<BallotChange> In(int ballot) =>
        [.. _latest.Values.Select(message => message.Change).Where(change => change.Ballot == ballot)];

    /// <summary>Adds a ballot change unless a newer one from the same voter is present.</summary>
    internal void Add(PeerMessage.BallotChanged message)
    {
        AgentId voter = message.Change.Voter.Agent;
        if (!_latest.TryGetValue(voter, out PeerMessage.BallotChanged? known)
            || known.Change.Ballot < message.Change.Ballot)
        {
            _latest[voter] = message;
        }
    }

    /// <summary>The highest ballot that at least this many members have reached; 0 if there is none.</summary>
    internal int ReachedBy(int members)
    {
        int[] ballots = [.. _latest.Values.Select(message => message.Change.Ballot).OrderDescending()];
        return ballots.Length >= members ? ballots[members - 1] : 0;
    }

    /// <summary>Whether a member has announced a later ballot.</summary>
    internal bool IsBeyond(MemberKey member, int ballot) =>
        _latest.TryGetValue(member.Agent, out PeerMessage.BallotChanged? message)
        && message.Change.Voter == member && message.Change.Ballot > ballot;

    /// <summary>Finds a batch that some member is locked on, by its digest; null if no member sent it.</summary>
    internal Batch? BatchOf(Digest digest) =>
        _latest.Values.FirstOrDefault(message => message.Change.Lock?.Batch == digest)?.Locked;
}
