using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Overlay;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Ring agreement with a Byzantine or restarted proposer.</summary>
public sealed class RingCouncilTests
{
    private const long Second = 1_000_000;

    private readonly FoldedLog _log = new();

    [Fact]
    public void A_proposer_that_comes_back_while_its_search_runs_searches_again()
    {
        MemberKey[] members = _log.Gather(3);
        OverlayAgreement council = new(_log.Settings, _log.Fold, new AppendTracker(_log.Settings));
        council.Begin(members[1], new Instant(0));
        Assert.True(IsSearching(council, 10));

        MemberKey again = _log.Join(members[1].Agent.Text, members[1].Incarnation);
        _log.Install(members, members[0], again, members[2]);
        RingProposal found = _log.ProposeRings() with { Epoch = _log.Fold.View.Epoch - 1 };
        council.Begin(again, new Instant(11 * Second));
        council.OnRingsComputed(
            new RingTaskResult(members[1], found, 1, 0, "", []), new Instant(12 * Second), new Outbox());

        Assert.True(IsSearching(council, 30));
    }

    [Fact]
    public void Of_ever_new_proposals_of_one_member_few_are_weighed()
    {
        MemberKey proposer = _log.Gather(7)[0];
        RingBallot ballot = new(_log.RingCommittee(), _log.Fold.Views.Swarm);

        int weighed = Enumerable.Range(0, 600).Count(
            i => ballot.IsNew(proposer, Proposal(i), new Instant(i * Second / 10)));

        Assert.InRange(weighed, 1, 6);
    }

    [Fact]
    public void What_is_no_proposal_at_all_is_refused_without_a_reckoning()
    {
        MemberKey proposer = _log.Gather(7)[0];
        RingProposal proposal = _log.ProposeRings();
        RingTaskResult finding =
            RingSolver.Solve(new RingTask(proposer, proposal.Epoch, 1, new LatencyReports(new int[]?[7]))
        {
            Current = new RingSet(proposal.Rings),
            Proposal = proposal with { Rings = [] },
        });

        Assert.Contains("0 rings", finding.Problem, StringComparison.Ordinal);
        Assert.Equal(0, finding.CurrentDiameter);
    }

    // The first proposer sends different rings to each member, all better than those of the two honest proposers.
    [Fact]
    public void Who_proposes_something_else_to_each_keeps_nobody_from_agreeing()
    {
        _log.Gather(7);
        Committee committee = _log.RingCommittee();
        MemberKey[] honest = [.. committee.Members.Skip(1)];
        RingBallot[] ballots = [.. honest.Select(_ => new RingBallot(committee, _log.Fold.Views.Swarm))];
        for (int i = 0; i < ballots.Length; i++)
        {
            ballots[i].Add(
                new RingTaskResult(committee.Members[0], Proposal(i + 10), 50, 0, "", []), isAcceptable: true);
            ballots[i].Add(new RingTaskResult(honest[0], Proposal(1), 60, 0, "", []), isAcceptable: true);
            ballots[i].Add(new RingTaskResult(honest[1], Proposal(2), 61, 0, "", []), isAcceptable: true);
        }

        Vote(honest, ballots, (ballot, _) => ballot.Best());
        for (int tries = 1; tries <= 4; tries++)
        {
            Vote(honest, ballots, (ballot, self) => ballot.MostVoted(self, tries));
        }

        Assert.All(ballots, ballot => Assert.NotNull(ballot.Chosen()));
    }

    private void Vote(MemberKey[] voters, RingBallot[] ballots, Func<RingBallot, MemberKey, Digest> choose)
    {
        Digest[] wanted = [.. voters.Select((voter, i) => choose(ballots[i], voter))];
        for (int i = 0; i < voters.Length; i++)
        {
            RingVote vote = new(_log.Fold.View.Epoch, wanted[i], voters[i], new byte[] { 1 });
            Array.ForEach(ballots, ballot => ballot.Add(vote));
        }
    }

    private RingProposal Proposal(int which) => _log.ProposeRings() with { Diameter = which };

    private static bool IsSearching(OverlayAgreement council, int second)
    {
        Outbox outbox = new();
        council.Work(new Instant(second * Second), outbox);
        return outbox.Effects.OfType<Effect.ComputeRings>().Any();
    }
}
