using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Pilots;

public sealed class PilotAutoscalerTests
{
    private const long Second = 1_000_000;

    private static readonly AutoscaleRules s_rules = new(Min: 1, Max: 4, MilliCores: 2000, IdleMicros: 60 * Second);

    private readonly PilotAutoscaler _autoscaler = new(s_rules);
    private readonly List<PilotSnapshot> _pilots = [];

    [Fact]
    public void Without_work_only_the_minimum_is_launched()
    {
        Assert.Equal((1, 0), Next(0, 0));
        Add(isPermanent: true, PilotStage.Queued);
        Assert.Equal((0, 0), Next(0, 1));
    }

    [Fact]
    public void Unclaimed_work_launches_pilots_up_to_the_maximum()
    {
        Add(isPermanent: true, PilotStage.Working);
        Assert.Equal((0, 0), Next(3000, 10));
        Assert.Equal((0, 2), Next(3000, 12));

        Add(isPermanent: false, PilotStage.Queued);
        Add(isPermanent: false, PilotStage.Starting);
        Assert.Equal((0, 0), Next(3000, 13));
        Assert.Equal((0, 1), Next(1_000_000, 14));
    }

    [Fact]
    public void Work_that_is_claimed_soon_launches_no_pilot()
    {
        Add(isPermanent: true, PilotStage.Working);
        Next(3000, 10);
        Next(0, 11);
        Assert.Equal((0, 0), Next(3000, 12));
    }

    [Fact]
    public void Queued_elastic_pilots_are_canceled_when_demand_ends()
    {
        Add(isPermanent: true, PilotStage.Queued);
        Add(isPermanent: false, PilotStage.Queued);
        Add(isPermanent: false, PilotStage.Working);
        Assert.Empty(Step(0, 0).ToCancel);
        Assert.Equal([_pilots[1].Agent], Step(0, 60).ToCancel);
    }

    [Fact]
    public void The_newest_queued_pilots_are_canceled_when_demand_shrinks_also_during_a_backoff()
    {
        Add(isPermanent: false, PilotStage.Queued);
        Add(isPermanent: false, PilotStage.Queued);
        Add(isPermanent: false, PilotStage.Queued);
        Assert.Empty(Step(6000, 0).ToCancel);
        Assert.Empty(Step(1000, 60).ToCancel);
        _autoscaler.OnEnded(hasWorked: false, At(119));
        Assert.Equal([_pilots[1].Agent, _pilots[2].Agent], Step(1000, 120).ToCancel);
    }

    [Fact]
    public void Failed_launches_back_off_exponentially()
    {
        _autoscaler.OnEnded(hasWorked: false, At(0));
        Assert.Equal((0, 0), Next(0, 9));
        Assert.Equal((1, 0), Next(0, 10));
        _autoscaler.OnEnded(hasWorked: false, At(10));
        Assert.Equal((0, 0), Next(0, 29));
        Assert.Equal((1, 0), Next(0, 30));

        Enumerable.Range(0, 100).ToList().ForEach(_ => _autoscaler.OnEnded(hasWorked: false, At(30)));
        Assert.Equal((1, 0), Next(0, 630));
        _autoscaler.OnEnded(hasWorked: true, At(640));
        Assert.Equal((1, 0), Next(0, 640));
    }

    [Fact]
    public void The_pilot_count_stays_between_minimum_and_maximum() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Gen.Choose(0, 20_000).ArrayOf().ToArbitrary(), wanted =>
        {
            PilotAutoscaler autoscaler = new(s_rules);
            List<PilotSnapshot> pilots = [];
            for (int i = 0; i < wanted.Length; i++)
            {
                AutoscaleAction step = autoscaler.Next(wanted[i], pilots, At(i));
                for (int n = 0; n < step.Permanent + step.Elastic; n++)
                {
                    AgentId agent = AgentId.Parse($"p{pilots.Count}");
                    pilots.Add(new PilotSnapshot(agent, n < step.Permanent, PilotStage.Working));
                }

                Assert.InRange(pilots.Count, s_rules.Min, s_rules.Max);
            }
        }));

    private static Instant At(long seconds) => new(seconds * Second);

    private void Add(bool isPermanent, PilotStage stage) =>
        _pilots.Add(new PilotSnapshot(AgentId.Parse($"p{_pilots.Count}"), isPermanent, stage));

    private AutoscaleAction Step(long wantedMilliCores, long seconds) =>
        _autoscaler.Next(wantedMilliCores, _pilots, At(seconds));

    private (int Staying, int Coming) Next(long wantedMilliCores, long seconds)
    {
        AutoscaleAction step = Step(wantedMilliCores, seconds);
        return (step.Permanent, step.Elastic);
    }
}
