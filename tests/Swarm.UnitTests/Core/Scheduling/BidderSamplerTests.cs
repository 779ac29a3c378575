using Swarm.Core.Local.Scheduling;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>In a large swarm, all agents must draw the same sample of bidders for an activity.</summary>
public sealed class BidderSamplerTests
{
    private readonly LogBuilder _log = new();

    [Fact]
    public void Proposer_and_bidders_agree_on_the_sample_in_each_view()
    {
        MemberKey[] agents = [_log.Found("a"), .. Enumerable.Range(0, 99).Select(i => _log.Join($"b{i}"))];
        _log.Install(agents[..1], agents);
        CampaignGraph graph = _log.Submit(("a", []), ("b", []), ("c", []));
        BidderSampler sampler = new(_log.Settings, _log.State);
        AssertSamplesAgree(sampler, graph, agents.Length);

        _log.Install(agents, agents[..50]);
        AssertSamplesAgree(sampler, graph, 50);
    }

    private void AssertSamplesAgree(BidderSampler sampler, CampaignGraph graph, int members)
    {
        Assert.Equal(members, _log.State.View.Members.Count);
        CampaignRecord campaign = _log.State.Ledger.Find(graph.Id)!;
        for (int index = 0; index < graph.Activities.Count; index++)
        {
            ulong drawn = RendezvousHash.Hash(new ActivityId(graph.Id, index));
            ulong limit = ulong.MaxValue / (ulong)members * BidderSampler.SampleSize;
            AgentId[] few =
            [
                .. _log.State.View.Members.Select(member => member.Agent)
                    .Where(agent => Rng.Mix(drawn ^ RendezvousHash.Hash(agent.Text)) < limit),
            ];

            Assert.InRange(few.Length, 1, members - 1);
            Assert.Equal(few, sampler.InitialSample(campaign, index).Select(member => member.Agent));
            Assert.Equal(few, _log.State.View.Members
                .Where((_, place) => sampler.IsSampled(campaign, index, place, campaign.Activities[index].ReadyMicros))
                .Select(member => member.Agent));
        }
    }
}
