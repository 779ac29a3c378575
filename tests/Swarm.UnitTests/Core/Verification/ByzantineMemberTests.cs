using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>
/// With up to f Byzantine members, consensus stays safe and live, and equivocators are identified in the log.
/// </summary>
public sealed class ByzantineMemberTests
{
    private const int Activities = 60;

    public static TheoryData<AgreementMode, int> Committees => new()
    {
        { AgreementMode.AllToAll, 4 },
        { AgreementMode.AllToAll, 7 },
        { AgreementMode.Collector, 4 },
        { AgreementMode.Collector, 7 },
        { AgreementMode.SingleVote, 4 },
        { AgreementMode.SingleVote, 7 },
    };

    [Theory]
    [MemberData(nameof(Committees))]
    public void Honest_members_agree_without_accusations(AgreementMode mode, int members)
    {
        using Loopback swarm = Begin(mode, members);
        swarm.RunCampaign("honest", Activities);

        AssertSound(swarm, mode);
        Assert.Empty(swarm.Seen);
        Assert.All(swarm.Agents, agent => Assert.Empty(agent.Rejections));
        Assert.All(swarm.Agents, agent => Assert.Equal(0, agent.EntryVerifier.ForgedCount));
        Assert.Equal(0, swarm.Agents.Sum(agent => agent.Core.Queries.RoundTimeouts));
    }

    [Theory]
    [MemberData(nameof(Committees))]
    public void A_proposer_that_signs_two_proposals_is_barred(AgreementMode mode, int members)
    {
        using Loopback swarm = Begin(mode, members);
        MemberKey byzantine = CommitteeOf(swarm).Proposer(0);
        swarm.Network = packet => packet.From == byzantine && packet.Message is PeerMessage.Proposal proposal
            && CommitteeOf(swarm).RankOf(KeyOf(swarm, packet.To)) % 2 == 1
                ? [packet with { Message = Another(swarm, proposal) }] : [packet];
        swarm.RunCampaign("two-tongued", Activities);
        swarm.Until(() => swarm.Agents.TrueForAll(agent => agent.Core.Queries.View.Barred.Contains(byzantine.Agent)));
        swarm.RunCampaign("after", Activities);

        AssertSound(swarm, mode);
        LogEntry.MemberBanned proof =
            swarm.Log.Select(entry => entry.Event).OfType<LogEntry.MemberBanned>().First();
        Assert.Null(proof.Proof.Problem);
        Assert.Equal(byzantine, proof.Proof.First.Voter);
        Assert.DoesNotContain(byzantine, CommitteeOf(swarm).Members);
        Assert.All(swarm.Agents, agent => Assert.Equal([byzantine.Agent], agent.Core.Queries.View.Barred));
    }

    [Theory]
    [MemberData(nameof(Committees))]
    public void A_member_that_commits_to_two_batches_is_barred(AgreementMode mode, int members)
    {
        using Loopback swarm = Begin(mode, members);
        MemberKey byzantine = CommitteeOf(swarm).Members[1];
        swarm.Network = packet => packet.From == byzantine && packet.Message is PeerMessage.VoteCast { Vote: { } vote }
            ? [CommitFor(swarm, packet, vote, 13), CommitFor(swarm, packet, vote, 14), packet] : [packet];
        swarm.RunCampaign("two-handed", Activities);
        swarm.Until(() => swarm.Agents.TrueForAll(agent => agent.Core.Queries.View.Barred.Contains(byzantine.Agent)));

        AssertSound(swarm, mode);
        Assert.All(swarm.Agents, agent => Assert.Equal([byzantine.Agent], agent.Core.Queries.View.Barred));
    }

    [Theory]
    [MemberData(nameof(Committees))]
    public void Withheld_votes_do_not_block_progress(AgreementMode mode, int members)
    {
        using Loopback swarm = Begin(mode, members);
        MemberKey[] mute = [.. CommitteeOf(swarm).Members.Take(new Quorum(members).Faults)];
        swarm.Network = packet => mute.Contains(packet.From)
            && packet.Message is PeerMessage.Proposal or PeerMessage.VoteCast or PeerMessage.PreparesCollected
                ? [] : [packet];
        swarm.RunCampaign("silence", Activities);

        AssertSound(swarm, mode);
        Assert.Empty(swarm.Seen);
    }

    [Theory]
    [MemberData(nameof(Committees))]
    public void Forged_messages_are_dropped_and_counted(AgreementMode mode, int members)
    {
        using Loopback swarm = Begin(mode, members);
        long forged = 0;
        swarm.Network = packet =>
        {
            foreach (LoopbackPacket forgery in Forge(swarm, packet))
            {
                forged++;
                Assert.False(swarm.Arrive(forgery), $"{forgery} passed");
            }

            return [packet];
        };
        swarm.RunCampaign("forged", Activities);

        AssertSound(swarm, mode);
        Assert.Empty(swarm.Seen);
        Assert.True(forged > 0);
        Assert.InRange(swarm.Agents.Sum(agent => agent.Filter.Forged), forged / 2, forged);
        Assert.All(swarm.Agents, agent => Assert.NotEmpty(agent.Rejections));
    }

    [Theory]
    [MemberData(nameof(Committees))]
    public void Replayed_messages_change_nothing(AgreementMode mode, int members)
    {
        using Loopback swarm = Begin(mode, members);
        Queue<LoopbackPacket> sent = new();
        swarm.Network = packet =>
        {
            sent.Enqueue(packet);
            return sent.Count > 40 ? [packet, sent.Dequeue()] : [packet];
        };
        swarm.RunCampaign("again", Activities);

        AssertSound(swarm, mode);
        Assert.Empty(swarm.Seen);
        Assert.All(swarm.Agents, agent => Assert.Empty(agent.Rejections));
    }

    [Fact]
    public void Unsigned_prepares_do_not_count_in_collector_mode()
    {
        using Loopback swarm = Begin(AgreementMode.Collector, 4);
        swarm.Network = packet => packet.Message is PeerMessage.VoteCast { Vote.Phase: VotePhase.Prepare } cast
            ? [packet with { Message = cast with { Vote = cast.Vote with { Signature = default } } }] : [packet];

        InvalidOperationException stuck =
            Assert.Throws<InvalidOperationException>(() => swarm.RunCampaign("unsigned", 2));

        Assert.Contains("timed out", stuck.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(swarm.Log, entry => entry.Event is LogEntry.Assigned);
    }

    private static Loopback Begin(AgreementMode mode, int members)
    {
        Loopback swarm = new(members, new SwarmRules(mode, members));
        swarm.Form();
        return swarm;
    }

    // Forged variants of a message: votes of other members, and altered votes of the sender.
    private static IEnumerable<LoopbackPacket> Forge(Loopback swarm, LoopbackPacket packet)
    {
        MemberKey another = swarm.Agents.Select(agent => agent.Core.Self).First(key => key != packet.From);
        PeerMessage[] forgeries = packet.Message switch
        {
            PeerMessage.VoteCast { Vote: { Signature.IsEmpty: false } vote } cast =>
            [
                cast with { Vote = Other(vote) },
                cast with { Vote = vote with { Ballot = vote.Ballot + 1 } },
                cast with { Vote = vote with { Voter = another } },
                cast with { Vote = SignFor(swarm, vote, vote.Slot.Epoch, another: Digest.Of([66])) },
                cast with { Vote = SignFor(swarm, vote, vote.Slot.Epoch - 1) },
                cast with { Vote = SignFor(swarm, vote, vote.Slot.Epoch + 1) },
            ],
            PeerMessage.Proposal proposal =>
            [
                proposal with { Vote = proposal.Vote with { Signature = default } },
                proposal with { Vote = Other(proposal.Vote) },
            ],
            PeerMessage.PreparesCollected collected =>
            [
                collected with { Batch = Digest.Of([13]), Prepares = [.. collected.Prepares.Select(Other)] },
            ],
            _ => [],
        };
        return forgeries.Select(forgery => packet with { Message = forgery });
    }

    private static LoopbackPacket CommitFor(Loopback swarm, LoopbackPacket packet, SignedVote vote, byte batch) =>
        packet with
        {
            Message = new PeerMessage.VoteCast(
            Sign(swarm, vote with { Phase = VotePhase.Commit, Batch = Digest.Of([batch]) }), default),
        };

    private static SignedVote Other(SignedVote vote) => vote with { Batch = Digest.Of([13]) };

    private static Committee CommitteeOf(Loopback swarm) =>
        swarm.Agents[0].EntryVerifier.Keys.CommitteeOf(new Slot(swarm.Agents[0].EntryVerifier.Keys.Epoch, 0, 0))!;

    private static MemberKey KeyOf(Loopback swarm, AgentId agent) => swarm.Of(agent).Core.Self;

    private static PeerMessage.Proposal Another(Loopback swarm, PeerMessage.Proposal proposal)
    {
        Batch batch = proposal.Batch with { Items = [.. proposal.Batch.Items.Skip(1)] };
        Digest digest = batch.DigestIn(swarm.Agents[0].Core.Queries.Swarm, proposal.Slot);
        return proposal with { Batch = batch, Vote = Sign(swarm, proposal.Vote with { Batch = digest }) };
    }

    private static SignedVote Sign(Loopback swarm, SignedVote vote) => SignFor(swarm, vote, vote.Slot.Epoch);

    // Signs the vote as if it were of the given epoch and, optionally, of another swarm.
    private static SignedVote SignFor(Loopback swarm, SignedVote vote, long epoch, Digest? another = null) => vote with
    {
        Signature = swarm.Of(vote.Voter.Agent).Key.Sign(Statement.Of(
            vote with { Slot = vote.Slot with { Epoch = epoch } }, another ?? swarm.Agents[0].Core.Queries.Swarm)),
    };

    // Asserts that the campaign completed and that each slot has one decision.
    private static void AssertSound(Loopback swarm, AgreementMode mode)
    {
        foreach (IGrouping<Slot, LogEntry.Assigned> slot in swarm.Log.Select(entry => entry.Event)
            .OfType<LogEntry.Assigned>().GroupBy(assigned => assigned.Slot))
        {
            Assert.True(
                mode == AgreementMode.SingleVote || slot.Select(one => one.Certificate.Batch).Distinct().Count() == 1,
                $"slot {slot.Key} was decided two ways");
        }

        CampaignQueries first = swarm.Agents[0].Core.Queries.Find(swarm.Agents[0].Core.Queries.Campaigns[0])!;
        Assert.Equal(ActivityState.Completed, first.State);
    }
}
