using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

public sealed class CampaignWatchTests
{
    [Fact]
    public void The_reported_start_outlasts_its_attempt_until_the_next_one()
    {
        CampaignGraph graph = Orders.Graph([], Orders.Sh("a", "true"));
        CampaignWatch watch = new();
        watch.Begin(graph);
        ActivityState[] states =
        [
            ActivityState.Assigned, ActivityState.Running, ActivityState.Completed, ActivityState.Created,
            ActivityState.Assigned, ActivityState.Completed,
        ];

        long?[] starts = [.. states.Select((state, i) =>
        {
            watch.Add(new CampaignChange(graph.Id, i + 1, 100 + i, 0, state, new(1), null, ErrorCode.None, "", null));
            return watch.RunningMicrosOf(new ActivityId(graph.Id, 0));
        })];

        Assert.Equal([null, 101, 101, null, null, null], starts);
    }
}
