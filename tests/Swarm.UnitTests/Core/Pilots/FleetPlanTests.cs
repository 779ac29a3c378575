using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Pilots;

public sealed class FleetPlanTests
{
    private const long Second = 1_000_000;

    private static readonly AutoscaleRules s_rules = new(Min: 1, Max: 4, MilliCores: 2000, IdleMicros: 60 * Second);

    private readonly PilotAutoscaler _plan = new(s_rules);
    private readonly List<PilotSnapshot> _pilots = [];

    [Fact]
    public void The_fewest_are_there_without_work_and_nobody_else()
    {
        Assert.Equal((1, 0), Next(0, 0));
        Add(stays: true, PilotStage.Queued);
        Assert.Equal((0, 0), Next(0, 1));
    }

    [Fact]
    public void Work_that_nobody_takes_brings_as_many_as_it_fills_and_no_more_than_may_be()
    {
        Add(stays: true, PilotStage.Working);
        Assert.Equal((0, 0), Next(3000, 10));
        Assert.Equal((0, 2), Next(3000, 12));

        Add(stays: false, PilotStage.Queued);
        Add(stays: false, PilotStage.Starting);
        Assert.Equal((0, 0), Next(3000, 13));
        Assert.Equal((0, 1), Next(1_000_000, 14));
    }

    [Fact]
    public void Work_that_somebody_takes_soon_brings_nobody()
    {
        Add(stays: true, PilotStage.Working);
        Next(3000, 10);
        Next(0, 11);
        Assert.Equal((0, 0), Next(3000, 12));
    }

    [Fact]
    public void Those_that_wait_for_room_are_sent_away_when_there_is_nothing_to_do_any_more()
    {
        Add(stays: true, PilotStage.Queued);
        Add(stays: false, PilotStage.Queued);
        Add(stays: false, PilotStage.Working);
        Assert.Empty(Step(0, 0).ToCancel);
        Assert.Equal([_pilots[1].Agent], Step(0, 60).ToCancel);
    }

    [Fact]
    public void After_those_that_never_came_to_work_the_next_ones_wait_longer_each_time()
    {
        _plan.OnEnded(hasWorked: false, At(0));
        Assert.Equal((0, 0), Next(0, 9));
        Assert.Equal((1, 0), Next(0, 10));
        _plan.OnEnded(hasWorked: false, At(10));
        Assert.Equal((0, 0), Next(0, 29));
        Assert.Equal((1, 0), Next(0, 30));

        Enumerable.Range(0, 100).ToList().ForEach(_ => _plan.OnEnded(hasWorked: false, At(30)));
        Assert.Equal((1, 0), Next(0, 630));
        _plan.OnEnded(hasWorked: true, At(640));
        Assert.Equal((1, 0), Next(0, 640));
    }

    [Fact]
    public void There_are_never_more_than_may_be_nor_fewer_than_there_are_to_be() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Gen.Choose(0, 20_000).ArrayOf().ToArbitrary(), wanted =>
        {
            PilotAutoscaler plan = new(s_rules);
            List<PilotSnapshot> pilots = [];
            for (int i = 0; i < wanted.Length; i++)
            {
                AutoscaleAction step = plan.Next(wanted[i], pilots, At(i));
                for (int n = 0; n < step.Permanent + step.Elastic; n++)
                {
                    AgentId agent = AgentId.Parse($"p{pilots.Count}");
                    pilots.Add(new PilotSnapshot(agent, n < step.Permanent, PilotStage.Working));
                }

                Assert.InRange(pilots.Count, s_rules.Min, s_rules.Max);
            }
        }));

    private static Instant At(long seconds) => new(seconds * Second);

    private void Add(bool stays, PilotStage stage) =>
        _pilots.Add(new PilotSnapshot(AgentId.Parse($"p{_pilots.Count}"), stays, stage));

    private AutoscaleAction Step(long wantedMilliCores, long seconds) =>
        _plan.Next(wantedMilliCores, _pilots, At(seconds));

    private (int Staying, int Coming) Next(long wantedMilliCores, long seconds)
    {
        AutoscaleAction step = Step(wantedMilliCores, seconds);
        return (step.Permanent, step.Elastic);
    }
}
