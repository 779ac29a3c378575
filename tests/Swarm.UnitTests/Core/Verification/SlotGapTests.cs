using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>A slot whose proposals are lost is decided in a later ballot and does not block later slots.</summary>
public sealed class SlotGapTests
{
    [Theory]
    [InlineData(AgreementMode.AllToAll)]
    [InlineData(AgreementMode.Collector)]
    [InlineData(AgreementMode.SingleVote)]
    public void Slots_whose_first_proposals_are_lost_are_decided_and_so_are_later_ones(AgreementMode mode)
    {
        using Loopback swarm = new(4, new SwarmRules(mode, 4) { Depth = 4 }, maxBatch: 1);
        swarm.Form();
        long epoch = swarm.Agents[0].Core.Queries.View.Epoch;
        long ahead = 0;
        swarm.Network = packet =>
        {
            if (packet.Message is not PeerMessage.Proposal { Ballot: 0 } proposal)
            {
                return [packet];
            }

            ahead = Math.Max(ahead, proposal.Slot.Number - Decided(swarm, epoch).Count);
            return proposal.Slot.Number % 3 == 1 ? [] : [packet];
        };

        swarm.RunCampaign("c", 24);

        List<LogEntry.Assigned> decided = Decided(swarm, epoch);
        Assert.Equal(Enumerable.Range(0, decided.Count), decided.Select(one => (int)one.Slot.Number));
        Assert.All(decided, one => Assert.Equal(one.Slot.Number % 3 == 1, one.Certificate.Ballot > 0));
        Assert.Equal(3, ahead);
        Assert.Empty(swarm.Seen);
    }

    /// <summary>All ready work is in later slots, which wait for a slot that has none.</summary>
    [Theory]
    [InlineData(AgreementMode.AllToAll)]
    [InlineData(AgreementMode.Collector)]
    [InlineData(AgreementMode.SingleVote)]
    public void A_slot_without_remaining_work_is_decided_empty(AgreementMode mode)
    {
        using Loopback swarm = new(4, new SwarmRules(mode, 4) { Depth = 4 }, maxBatch: 1);
        swarm.Form();
        long epoch = swarm.Agents[0].Core.Queries.View.Epoch;
        HashSet<long> proposed = [];
        swarm.Network = packet =>
        {
            if (packet.Message is not PeerMessage.Proposal { Ballot: 0 } proposal)
            {
                return [packet];
            }

            proposed.Add(proposal.Slot.Number);
            return proposal.Slot.Number == 0 ? [] : [packet];
        };

        CampaignGraph lost = CampaignGraph.Create(
            CampaignId.Parse("lost"), "lost", [new ActivitySpec { Name = "a", Plugin = "noop" }], []);
        swarm.Append(swarm.Agents[0].Id, new LogEntry.CampaignSubmitted(lost, Digest.Of([2])));
        swarm.Until(() => proposed.Contains(0));
        swarm.WhenSubmitted = () =>
        {
            swarm.Until(() => proposed.Contains(3));
            swarm.Append(swarm.Agents[0].Id, new LogEntry.CampaignCanceled(lost.Id, "nobody wants it"));
        };
        swarm.RunCampaign("c", 3);

        List<LogEntry.Assigned> decided = Decided(swarm, epoch);
        Assert.Empty(decided[0].Batch.Items);
        Assert.All(decided.Skip(1).Take(3), one => Assert.Single(one.Batch.Items));
        Assert.Empty(swarm.Seen);
    }

    // The first entry of each slot: members append by rank, so a decision can appear twice.
    private static List<LogEntry.Assigned> Decided(Loopback swarm, long epoch) =>
    [
        .. swarm.Log.Select(entry => entry.Event).OfType<LogEntry.Assigned>()
            .Where(one => one.Slot.Epoch == epoch).DistinctBy(one => one.Slot),
    ];
}
