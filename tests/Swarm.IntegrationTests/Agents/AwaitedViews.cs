using Swarm.Agent.Control.Health;
using Swarm.Model;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>What the campaign, the explanation and the status say of work at an unreachable place.</summary>
internal static class AwaitedViews
{
    internal static async Task AssertAsync(LiveAgent agent, CampaignId id, string activity, string until, string remedy)
    {
        Assert.StartsWith("unreachable, waiting until 2", until);
        Assert.Contains(until, $"{await agent.ShowAsync(new V1.ShowCampaignRequest { Campaign = id.Text })}");
        Assert.Contains(until, string.Join("; ", await agent.ExplainAsync(id, activity)));
        Assert.Matches(
            $"{until}.*{remedy}", $"{(await agent.Get<SwarmHealth>().CheckAsync(asksPeers: false, default)).Findings}");
    }
}
