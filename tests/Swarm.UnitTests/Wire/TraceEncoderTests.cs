using Swarm.Agent.Control.History;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Wire;

public sealed class TraceEncoderTests
{
    [Theory]
    [InlineData(0, "pass is ***")]
    [InlineData(-1, "pass is made-up")]
    public void A_recorded_message_loses_the_secrets_of_its_activity(int activity, string shown)
    {
        ActivitySpec spec = new()
        {
            Name = "bad",
            Plugin = "shell",
            Arguments = ["false"],
            Environment = new Dictionary<string, string> { ["DB_PASS"] = "made-up" },
        };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "old", [spec], []);
        CampaignChange change = new(
            graph.Id, 1, 0, activity, ActivityState.Failed, Attempt.First, null, ErrorCode.ExitCode, "pass is made-up",
            null);

        Assert.Equal(shown, TraceEncoder.WithoutSecrets(change, graph).Message);
    }
}
