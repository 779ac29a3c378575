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
public sealed class OverlayAgreementTests
{
    private const long Second = 1_000_000;

    private readonly LogBuilder _log = new();

    [Fact]
    public void A_proposer_that_rejoins_during_its_search_searches_again()
    {
        MemberKey[] members = _log.Gather(3);
        OverlayAgreement agreement = new(_log.Settings, _log.State, new AppendTracker(_log.Settings));
        agreement.Begin(members[1], new Instant(0));
        Assert.True(IsSearching(agreement, 10));

        MemberKey again = _log.Join(members[1].Agent.Text, members[1].Incarnation);
        _log.Install(members, members[0], again, members[2]);
        RingProposal found = _log.ProposeRings() with { Epoch = _log.State.View.Epoch - 1 };
        agreement.Begin(again, new Instant(11 * Second));
        agreement.OnRingsComputed(
            new RingTaskResult(members[1], found, 1, 0, "", []), new Instant(12 * Second), new Outbox());

        Assert.True(IsSearching(agreement, 30));
    }

    [Fact]
    public void Proposals_of_one_member_are_rate_limited()
    {
        MemberKey proposer = _log.Gather(7)[0];
        RingBallot ballot = new(_log.RingCommittee(), _log.State.Views.Swarm);

        int evaluated = Enumerable.Range(0, 600).Count(
            i => ballot.IsNew(proposer, Proposal(i), new Instant(i * Second / 10)));

        Assert.InRange(evaluated, 1, 6);
    }

    [Fact]
    public void A_malformed_proposal_is_refused_without_evaluation()
    {
        MemberKey proposer = _log.Gather(7)[0];
        RingProposal proposal = _log.ProposeRings();
        RingTaskResult result =
            RingSolver.Solve(new RingTask(proposer, proposal.Epoch, 1, new LatencyReports(new int[]?[7]))
            {
                Current = new RingSet(proposal.Rings),
                Proposal = proposal with { Rings = [] },
            });

        Assert.Contains("0 rings", result.Problem, StringComparison.Ordinal);
        Assert.Equal(0, result.CurrentDiameter);
    }

    // The first proposer sends different rings to each member, all better than those of the two honest proposers.
    [Fact]
    public void An_equivocating_proposer_does_not_prevent_agreement()
    {
        _log.Gather(7);
        Committee committee = _log.RingCommittee();
        MemberKey[] honest = [.. committee.Members.Skip(1)];
        RingBallot[] ballots = [.. honest.Select(_ => new RingBallot(committee, _log.State.Views.Swarm))];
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
            RingVote vote = new(_log.State.View.Epoch, wanted[i], voters[i], new byte[] { 1 });
            Array.ForEach(ballots, ballot => ballot.Add(vote));
        }
    }

    private RingProposal Proposal(int which) => _log.ProposeRings() with { Diameter = which };

    private static bool IsSearching(OverlayAgreement agreement, int second)
    {
        Outbox outbox = new();
        agreement.Work(new Instant(second * Second), outbox);
        return outbox.Effects.OfType<Effect.ComputeRings>().Any();
    }
}
