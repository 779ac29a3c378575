using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>A free core gets ready work on an event. These runs have no tick once they have begun.</summary>
public sealed class NoTimerTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void Brief_steps_follow_each_other_whatever_is_known_of_them(int cores, bool isOneStep)
    {
        const int Count = 300;
        SoloSwarm swarm = new(offers: new Resources(1000 * cores));
        swarm.Submit(
        [
            .. Enumerable.Range(0, Count).Select(
                i => new ActivitySpec { Name = $"s{i}x", Plugin = "noop", Step = isOneStep ? "s" : $"s{i}x" }),
        ]);
        swarm.Pass(1);

        for (int ended = 0; ended < swarm.Runs.Count; ended++)
        {
            swarm.EndAfter(swarm.Runs[ended], 1_000);
        }

        Assert.Equal(Count, swarm.Runs.Count);
    }
}
