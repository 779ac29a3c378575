using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>The explanation for a ready activity that is not running.</summary>
public sealed class ReadyWordsTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void An_agent_that_drains_says_how_it_takes_work_again()
    {
        _swarm.Order(OperatorCommand.Drain);
        CampaignGraph graph = _swarm.Submit(new ActivitySpec { Name = "a", Plugin = "noop" });

        Assert.True(_swarm.Core.IsDraining);
        Assert.Equal(
            ["solo is draining; 'swarm agent drain solo --resume' takes work again"],
            _swarm.Core.Queries.Explain(graph.Id, 0, _swarm.Now, _swarm.Core.Self.Agent));
    }

    [Fact]
    public void One_agent_is_busy()
    {
        ActivitySpec[] two = [.. "ab".Select(name => new ActivitySpec { Name = $"{name}", Plugin = "noop" })];
        CampaignGraph graph = _swarm.Submit(two);
        int waiting = 1 - Assert.Single(_swarm.Runs).Activity.Index;

        Assert.Equal(
            ["it is ready; solo could run it and is busy or about to start it"],
            _swarm.Core.Queries.Explain(graph.Id, waiting, _swarm.Now));
    }
}
