using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class TickRateTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void A_backlog_that_stands_still_needs_no_fast_ticks_until_it_moves()
    {
        _swarm.Submit([.. "abc".Select(name => new ActivitySpec { Name = $"{name}", Plugin = "noop" })]);

        Assert.False(_swarm.Core.IsDeciding);

        _swarm.Release(Assert.Single(_swarm.Runs));
        _swarm.Pass(1);

        Assert.Equal(2, _swarm.Runs.Count);
        Assert.True(_swarm.Core.IsDeciding);
    }
}
