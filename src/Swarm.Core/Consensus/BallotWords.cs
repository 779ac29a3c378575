using Swarm.Core.Membership;

namespace Swarm.Core.Consensus;

/// <summary>The newest ballot change of each member.</summary>
internal sealed class BallotWords
{
    private readonly SortedDictionary<AgentId, PeerMessage.BallotChanged> _words = [];

    /// <summary>The ballot changes of the members that are currently in a ballot.</summary>
    internal IReadOnlyList<BallotChange> In(int ballot) =>
        [.. _words.Values.Select(word => word.Change).Where(change => change.Ballot == ballot)];

    /// <summary>Adds a ballot change unless a newer one from the same voter is present.</summary>
    internal void Add(PeerMessage.BallotChanged word)
    {
        AgentId voter = word.Change.Voter.Agent;
        if (!_words.TryGetValue(voter, out PeerMessage.BallotChanged? known)
            || known.Change.Ballot < word.Change.Ballot)
        {
            _words[voter] = word;
        }
    }

    /// <summary>The highest ballot that at least this many members have reached; 0 if there is none.</summary>
    internal int ReachedBy(int members)
    {
        int[] ballots = [.. _words.Values.Select(word => word.Change.Ballot).OrderDescending()];
        return ballots.Length >= members ? ballots[members - 1] : 0;
    }

    /// <summary>Whether a member has announced a later ballot.</summary>
    internal bool IsBeyond(MemberKey member, int ballot) =>
        _words.TryGetValue(member.Agent, out PeerMessage.BallotChanged? word)
        && word.Change.Voter == member && word.Change.Ballot > ballot;

    /// <summary>Finds a batch that some member is locked on, by its digest; null if no member sent it.</summary>
    internal Batch? BatchOf(Digest digest) =>
        _words.Values.FirstOrDefault(word => word.Change.Lock?.Batch == digest)?.Locked;
}
