using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that applied decisions and views rest on votes that were really cast, by the committee or the previous view,
/// and that only Byzantine members are banned.
/// </summary>
internal sealed class CertificateChecker
{
    private readonly HashSet<(Slot, int Ballot, Digest Batch, MemberKey Voter)> _commits = [];
    private readonly HashSet<(Digest View, MemberKey Voter)> _viewVotes = [];

    /// <summary>Records a message that an agent signs.</summary>
    internal void OnSigned(PeerMessage draft)
    {
        if (AgreementChecker.VoteIn(draft) is { Phase: VotePhase.Commit } vote)
        {
            _commits.Add((vote.Slot, vote.Ballot, vote.Batch, vote.Voter));
        }
        else if (draft is PeerMessage.ViewProposed proposed)
        {
            _viewVotes.Add((proposed.Vote.View, proposed.Vote.Voter));
        }
    }

    /// <summary>Checks an applied entry, as a process received it.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, SimWorld world)
    {
        switch (entry.Event)
        {
            case LogEntry.Assigned assigned:
                SignedVote? made = assigned.Certificate.Commits.FirstOrDefault(vote =>
                    !_commits.Contains((vote.Slot, vote.Ballot, vote.Batch, vote.Voter))
                    && IsHonest(vote.Voter, world));
                return made is null
                    ? null : $"{made.Voter} never voted for the decision applied in slot {assigned.Slot}";
            case LogEntry.ViewInstalled installed:
                ViewVote? cut = installed.Evidence.FirstOrDefault(vote =>
                    !_viewVotes.Contains((vote.View, vote.Voter)) && IsHonest(vote.Voter, world));
                return cut is null ? null : $"{cut.Voter} never voted for the view of epoch {installed.View.Epoch}";
            case LogEntry.MemberBanned banned:
                MemberKey accused = banned.Proof.First.Voter;
                return IsHonest(accused, world) ? $"{accused} is honest but was banned: {banned.Proof}" : null;
            default:
                return null;
        }
    }

    private static bool IsHonest(MemberKey voter, SimWorld world) =>
        world.Agents.Any(agent => agent.Id == voter.Agent && !agent.IsByzantine);
}
