using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// A ring committee member's state for one choice of rings: the evaluated proposals and the votes for them.
/// </summary>
internal sealed class RingBallot(Committee committee, Digest swarm)
{
    // Evaluation is expensive. A correct proposer changes its proposal only when a choice restarts, and keeps resending
    // it.
    private const long PauseMicros = 10_000_000;

    private readonly SortedDictionary<AgentId, EvaluatedProposal> _evaluated = [];
    private readonly SortedDictionary<AgentId, (Digest Rings, Instant HeardAt)> _last = [];
    private readonly Dictionary<Digest, SortedDictionary<AgentId, RingVote>> _votes = [];

    /// <summary>The number of proposers whose proposals were evaluated.</summary>
    internal int EvaluatedCount => _evaluated.Count;

    /// <summary>Whether a member's proposal was evaluated.</summary>
    internal bool HasEvaluated(MemberKey proposer) => _evaluated.ContainsKey(proposer.Agent);

    /// <summary>
    /// Whether a proposal should be evaluated: it differs from the proposer's last one and does not follow it too soon.
    /// </summary>
    internal bool IsNew(MemberKey proposer, RingProposal proposal, Instant now)
    {
        bool isKnown = _last.TryGetValue(proposer.Agent, out (Digest Rings, Instant HeardAt) last);
        if ((isKnown && now.Since(last.HeardAt) < PauseMicros) || last.Rings == proposal.DigestIn(swarm))
        {
            return false;
        }

        _last[proposer.Agent] = (proposal.DigestIn(swarm), now);
        return true;
    }

    /// <summary>Whether there is an acceptable proposal.</summary>
    internal bool HasChoice => _evaluated.Values.Any(evaluated => evaluated.IsAcceptable);

    /// <summary>Records the evaluation of a proposal. Only each proposer's latest counts.</summary>
    internal void Add(RingTaskResult result, bool isAcceptable) => _evaluated[result.By.Agent] =
        new EvaluatedProposal(
            result.By, result.Proposal, result.Proposal.DigestIn(swarm), result.Diameter, isAcceptable);

    internal void Add(RingVote vote)
    {
        if (committee.RankOf(vote.Voter) < 0 || vote.Signature.IsEmpty)
        {
            return;
        }

        // Bound the table, since a Byzantine member can vote for digests that do not exist. Real ones are only each
        // proposer's current and earlier proposals.
        if (!_votes.TryGetValue(vote.Rings, out SortedDictionary<AgentId, RingVote>? votes))
        {
            if (_votes.Count >= 4 * committee.Members.Count)
            {
                return;
            }

            _votes[vote.Rings] = votes = [];
        }

        votes[vote.Voter.Agent] = vote;
    }

    /// <summary>A member's vote for a set of rings, or null.</summary>
    internal RingVote? VoteOf(MemberKey voter, Digest rings) =>
        _votes.GetValueOrDefault(rings)?.GetValueOrDefault(voter.Agent);

    /// <summary>The first choice: the rings with the smallest diameter.</summary>
    internal Digest Best() =>
        Acceptable.OrderBy(evaluated => evaluated.Diameter).ThenBy(evaluated => evaluated.Rings).First().Rings;

    /// <summary>
    /// The fallback choice: the rings with the most votes from others, with ties rotating among proposers. An
    /// equivocating member then cannot prevent agreement.
    /// </summary>
    internal Digest MostVoted(MemberKey self, int tries) => Acceptable
        .OrderByDescending(evaluated => VotesFor(evaluated.Rings) - (VoteOf(self, evaluated.Rings) is null ? 0 : 1))
        .ThenBy(evaluated => (committee.RankOf(evaluated.By) + tries) % OverlayAgreement.Proposers).First().Rings;

    /// <summary>
    /// The proposer and the log entry of the rings that a quorum voted for; null until there is a quorum.
    /// </summary>
    internal (MemberKey By, LogEntry.RingsInstalled Entry)? Chosen()
    {
        EvaluatedProposal? chosen =
            _evaluated.Values.FirstOrDefault(evaluated => VotesFor(evaluated.Rings) >= committee.Quorum.Size);
        return chosen is null ? null : (chosen.By, new LogEntry.RingsInstalled(
            chosen.Proposal, [.. _votes[chosen.Rings].Values.Take(committee.Quorum.Size)]));
    }

    private IEnumerable<EvaluatedProposal> Acceptable => _evaluated.Values.Where(evaluated => evaluated.IsAcceptable);

    private int VotesFor(Digest rings) => _votes.TryGetValue(rings, out var votes) ? votes.Count : 0;

    /// <summary>An evaluated proposal.</summary>
    /// <param name="By">Its proposer.</param>
    /// <param name="Proposal">The proposal.</param>
    /// <param name="Rings">Its digest.</param>
    /// <param name="Diameter">Its diameter under this member's latencies.</param>
    /// <param name="IsAcceptable">Whether this member may vote for it.</param>
    private sealed record EvaluatedProposal(
        MemberKey By, RingProposal Proposal, Digest Rings, int Diameter, bool IsAcceptable);
}
