using Swarm.Agent.Programs;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>An agent caches a campaign's path, and a command in another process can replace it.</summary>
public sealed class CampaignPathsTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _state.Delete(recursive: true);

    [Fact]
    public void An_attempt_gets_the_path_that_another_instance_has_set_last()
    {
        CampaignPaths.Enable(_state.FullName);
        (CampaignPaths agent, CampaignPaths command) = (new(_state.FullName), new(_state.FullName));
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"), "c", [new ActivitySpec { Name = "a", Plugin = "shell", Arguments = ["true"] }], []);
        RunOrder order = new(new ActivityId(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>());
        agent.Set(graph.Id, "/one");
        Assert.Equal("/one", CampaignPaths.Of(agent.Apply(order)));

        // The size of the file stays the same.
        command.Set(graph.Id, "/two");
        Assert.Equal("/two", CampaignPaths.Of(agent.Apply(order)));

        command.Clear();
        Assert.Null(CampaignPaths.Of(agent.Apply(order)));
    }
}
