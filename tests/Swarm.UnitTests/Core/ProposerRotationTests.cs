using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Proposers;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Proposers rotate, and the log limits what each assigns to itself.</summary>
public sealed class ProposerRotationTests
{
    public static TheoryData<string> Cases =>
        [.. ProposerCases.All.Select(one => one.FaultScenario).Where(one => one.Agents == 4).Select(one => one.Name)];

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait("Tier", "Full")]
    public void A_swarm_of_four_meets_the_expectation(string name)
    {
        ProposerCase one = Case(name);

        Assert.Null(one.Check(one.Run(1, ProtocolVersion.RotatingProposer)));
    }

    [Theory]
    [InlineData("greedy_unnamed")]
    [InlineData("starving")]
    public void The_same_proposer_succeeds_under_protocol_6(string name)
    {
        ProposerCase one = Case(name);

        Assert.NotNull(one.Check(one.Run(1, ProtocolVersion.CampaignControls)));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Rotation_changes_the_latency_in_virtual_time_by_less_than_a_tenth()
    {
        double Mean(int protocol) => Case("latency_4_one_by_one").Run(2, protocol).WaitMicros.Average();

        Assert.InRange(Mean(ProtocolVersion.RotatingProposer) / Mean(ProtocolVersion.CampaignControls), 0.9, 1.1);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_running_swarm_upgrades_from_protocol_6(ulong seed)
    {
        Simulator run = new(seed, new SimOptions { Protocol = ProtocolVersion.CampaignControls, IsUpgrading = true });

        run.Run();

        Assert.Equal(ProtocolVersion.RotatingProposer, run.Protocol);
    }

    [Fact]
    public void An_excess_is_ignored_and_stays_on_record_for_a_day()
    {
        (LogBuilder log, MemberKey[] members) = Swarm(ProtocolVersion.RotatingProposer);

        TakeAll(log, members[0]);

        // The overdraft of an agent with one core.
        Assert.Equal(17, log.LastResult.Opened.Count);
        ShareViolation violation = log.LastResult.ShareExceeded!;
        Assert.Equal((members[0], 23), (violation.Proposer, violation.Ignored));
        Assert.Equal([violation], log.State.ProposerShares.ReportsAt(violation.BrokerMicros + 86_399_000_000));
        Assert.Empty(log.State.ProposerShares.ReportsAt(violation.BrokerMicros + 86_400_000_000));
    }

    [Fact]
    public void A_view_of_protocol_6_keeps_its_proposer_and_has_no_limit()
    {
        (LogBuilder log, MemberKey[] members) = Swarm(ProtocolVersion.CampaignControls);
        Slot later = log.State.NextSlot(0) with { Number = Committee.TermSlots };
        Assert.Equal(log.State.CommitteeOf(0).Members, log.State.CommitteeOf(later).Members);

        TakeAll(log, members[0]);

        Assert.Equal(40, log.LastResult.Opened.Count);
        Assert.Null(log.LastResult.ShareExceeded);
    }

    private static ProposerCase Case(string name) => ProposerCases.All.Single(one => one.FaultScenario.Name == name);

    private static (LogBuilder Log, MemberKey[] Members) Swarm(int protocol)
    {
        LogBuilder log = new();
        MemberKey[] members = [log.Found("a", protocol), log.Join("b"), log.Join("c"), log.Join("d")];
        log.Install([members[0]], members);
        Assert.Equal(4, log.State.View.Members.Count);
        return (log, members);
    }

    private static void TakeAll(LogBuilder log, MemberKey proposer)
    {
        CampaignGraph graph = log.Submit([.. Enumerable.Range(0, 40).Select(i => ($"t{i}", Array.Empty<string>()))]);
        Slot slot = log.State.NextSlot(0);
        Batch batch =
            new([.. Enumerable.Range(0, 40).Select(i => new BatchItem(new(graph.Id, i), Attempt.First, proposer))]);
        Batch named = batch with { Proposer = proposer };
        Digest digest = (log.State.Views.RotatesProposers ? named : batch).DigestIn(log.State.Views.Swarm, slot);
        SignedVote[] votes =
        [
            .. log.State.CommitteeOf(0).Members.Select(voter =>
                LogBuilder.Sign(new(slot, 0, VotePhase.Commit, digest, voter, default), log.State.Views.Swarm)),
        ];
        log.Read("a", new LogEntry.Assigned(slot, named, new Certificate(slot, 0, digest, votes)));
        Assert.Null(log.LastResult.IgnoreReason);
    }
}
