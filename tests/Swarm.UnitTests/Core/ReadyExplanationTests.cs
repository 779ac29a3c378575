using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>The explanation for a ready activity that is not running.</summary>
public sealed class ReadyExplanationTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void The_explanation_names_a_draining_agent_and_how_to_resume_it()
    {
        _swarm.Order(OperatorCommand.Drain);
        CampaignGraph graph = _swarm.Submit(new ActivitySpec { Name = "a", Plugin = "noop" });

        Assert.True(_swarm.Core.IsDraining);
        Assert.Equal(
            ["solo is draining; 'swarm agent drain solo --resume' takes work again"],
            _swarm.Core.Queries.Explain(graph.Id, 0, _swarm.Now, _swarm.Core.Self.Agent));
    }

    [Fact]
    public void The_explanation_names_a_busy_agent()
    {
        ActivitySpec[] two = [.. "ab".Select(name => new ActivitySpec { Name = $"{name}", Plugin = "noop" })];
        CampaignGraph graph = _swarm.Submit(two);
        int waiting = 1 - Assert.Single(_swarm.Runs).Activity.Index;

        Assert.Equal(
            ["it is ready; solo could run it and is busy or about to start it"],
            _swarm.Core.Queries.Explain(graph.Id, waiting, _swarm.Now));
    }
}
