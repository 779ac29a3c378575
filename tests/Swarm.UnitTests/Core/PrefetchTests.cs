using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class PrefetchTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void The_inputs_of_the_next_waiting_run_are_fetched_once()
    {
        ActivitySpec reader = new()
        {
            Name = "a",
            Plugin = "noop",
            Inputs = [new ActivityInput(DataRef.Parse("https://example.org/in"), "in")],
        };
        CampaignGraph graph = _swarm.Submit(reader, reader with { Name = "b" }, reader with { Name = "c" });
        int[] waiting = [.. Enumerable.Range(0, 3).Except([Assert.Single(_swarm.Runs).Activity.Index])];
        foreach (int index in waiting)
        {
            _swarm.Assign(new ActivityId(graph.Id, index));
            _swarm.Pass(1_000_000);
        }

        Assert.Equal(waiting[..1], _swarm.Prefetched.Select(order => order.Activity.Index));

        _swarm.End(_swarm.Runs[0], OutputManifest.Empty);

        Assert.Equal(waiting, _swarm.Prefetched.Select(order => order.Activity.Index));
    }
}
