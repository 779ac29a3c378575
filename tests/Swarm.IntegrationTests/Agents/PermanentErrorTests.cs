using Swarm.Core.Queries;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>An error that another attempt would meet again is tried at most once on each agent.</summary>
public sealed class PermanentErrorTests
{
    [RequiresTool("nats-server")]
    public async Task A_missing_local_input_is_tried_once_on_each_agent_that_can_run_its_reader()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("anywhere", "true").Reads("@agentdir/none"),
            Orders.Sh("placed", "true").Reads("@agentdir/none") with { Placement = new("beta") },
            Orders.Sh("named", "true").Reads("beta://none") with { Placement = new("beta") });

        CampaignQueries ended = await swarm["alpha"].RunAsync(graph);

        Assert.Equal(
            [(ActivityState.Failed, 2), (ActivityState.Failed, 1), (ActivityState.Failed, 1)],
            Enumerable.Range(0, 3).Select(ended.Activity).Select(one => (one.State, one.Attempt.Number)));
    }
}
