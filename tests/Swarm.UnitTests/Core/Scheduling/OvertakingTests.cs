using Swarm.Core.Authorisation;
using Swarm.Model;
using Swarm.Simulation.Scenarios;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>A reservation keeps no core idle for want of run times, and still protects its activity.</summary>
public sealed class OvertakingTests
{
    private static readonly ActivitySpec s_long = Step("long");
    private static readonly ActivitySpec s_wide = Step("wide") with { Resources = new Resources(2000) };

    private readonly SoloSwarm _solo = new(offers: new Resources(2000));

    private IEnumerable<string> Started => _solo.Runs.Select(run => run.Spec.Name);

    [Theory]
    [InlineData("overtaking-cores")]
    [InlineData("overtaking-memory")]
    public void Free_resources_are_used_and_the_large_activity_does_not_starve(string scenario) =>
        Assert.Null(Record.Exception(() => ScenarioRun.Run(scenario, 1)));

    [Theory]
    [InlineData(false, 1_000)]
    [InlineData(true, 1_000)]
    [InlineData(false, 5_000_000)]
    [InlineData(true, 5_000_000)]
    public void Steps_follow_each_other_on_the_free_core_without_a_tick(bool isOneStep, long micros)
    {
        const int Count = 100;
        _solo.Submit(
        [
            s_long, s_wide,
            .. Enumerable.Range(0, Count).Select(i => Step($"s{i}x") with { Step = isOneStep ? "s" : $"s{i}x" }),
        ]);

        for (int ended = 1; ended < _solo.Runs.Count; ended++)
        {
            _solo.EndAfter(_solo.Runs[ended], micros);
        }

        Assert.Equal(1 + Count, _solo.Runs.Count);

        _solo.EndAfter(_solo.Runs[0], 1_000);

        Assert.Equal("wide", Started.Last());
    }

    [Fact]
    public void A_lower_priority_does_not_overtake_and_explain_names_the_reservation()
    {
        CampaignGraph graph = _solo.Submit(s_long, s_wide, Step("short") with { Priority = -1 });

        Assert.Equal(["long"], Started);
        Assert.Contains(
            "the free cores of solo are reserved for 'wide', which needs more; "
                + "work that is known to end in time may use them",
            _solo.Core.Queries.Explain(graph.Id, 2, _solo.Now));
    }

    [Fact]
    public void Another_campaign_does_not_overtake()
    {
        _solo.Submit(Step("gate") with { Priority = 1 }, s_long, s_wide with { Priority = 1, After = ["gate"] });
        _solo.End(_solo.Runs.Single(run => run.Spec.Name == "gate"), OutputManifest.Empty);

        _solo.Submit(CampaignOwner.Anonymous, "other");

        Assert.Equal(["gate", "long"], Started.Order());
    }

    private static ActivitySpec Step(string name) => new() { Name = name, Plugin = "noop", Step = name };
}
