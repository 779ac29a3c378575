using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.FaultScenarios;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>
/// Pipelining: later slots of a bucket are decided before earlier ones reach the log, and are applied in order.
/// </summary>
[Trait("Tier", "Full")]
public sealed class PipelineDepthTests
{
    private const int Activities = 8;
    private const int Steps = 400;

    private readonly CampaignGraph _graph = CampaignGraph.Create(
        CampaignId.Parse("c"),
        "c",
        [.. Enumerable.Range(0, Activities).Select(i => new ActivitySpec { Name = $"a{i}", Plugin = "noop" })],
        []);
    private readonly List<(long Number, LogEntry.Assigned Decision)> _written = [];
    private readonly List<AgentEvent> _seen = [];
    private readonly List<RunOrder> _runs = [];
    private readonly Queue<AgentInput> _inputs = new();
    private ulong _sequence;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public void Open_slots_are_limited_by_the_depth_and_share_no_activity(int depth)
    {
        CoreDriver agent = Begin(depth);

        Pump(agent);

        Assert.Equal(Enumerable.Range(0, depth), _written.Select(one => (int)one.Decision.Slot.Number));
        IEnumerable<BatchItem> items = _written.SelectMany(one => one.Decision.Batch.Items);
        Assert.Equal(depth, items.Select(item => item.Activity).Distinct().Count());
        Assert.Empty(_runs);
    }

    [Fact]
    public void An_out_of_order_decision_is_ignored_and_appended_again()
    {
        CoreDriver agent = Begin(2);
        Pump(agent);
        ((long first, LogEntry.Assigned zero), (long second, LogEntry.Assigned one)) = (_written[0], _written[1]);
        _written.Clear();

        Store(second, one);
        Pump(agent);
        Assert.Single(_seen.OfType<AgentEvent.EntryIgnored>());
        Assert.Empty(_written);
        Assert.Empty(_runs);

        Store(first, zero);
        Pump(agent);
        Assert.Equal(zero.Batch.Items[0].Activity, Assert.Single(_runs).Activity);
        Assert.Equal(one.Slot, _written[0].Decision.Slot);
        Assert.Equal(one.Batch, _written[0].Decision.Batch);
    }

    [Fact]
    public void Each_activity_is_assigned_once()
    {
        CoreDriver agent = Begin(4);
        for (int i = 0; i < Activities; i++)
        {
            Pump(agent);
            _written.ForEach(one => Store(one.Number, one.Decision));
            _written.Clear();
            _runs.Skip(i).ToList().ForEach(End);
        }

        Pump(agent);
        Assert.Equal(Activities, _runs.Select(run => run.Activity).Distinct().Count());
        Assert.Equal(Activities, _runs.Count);
        Assert.Empty(_seen.OfType<AgentEvent.EntryIgnored>());
    }

    [Fact]
    public void A_deeper_pipeline_is_faster_at_high_latency()
    {
        (int Early, long Micros)[] runs = [.. ((int[])[1, 4, 16]).Select(RunWithHighLatency)];

        Assert.Equal(0, runs[0].Early);
        Assert.True(runs[1].Early > 50 && runs[2].Early > 50, $"{runs[1].Early}, {runs[2].Early} slots opened early");
        Assert.True(runs[1].Micros * 2 < runs[0].Micros, $"{runs[1].Micros} us at depth 4, {runs[0].Micros} at 1");
        Assert.True(runs[2].Micros < runs[1].Micros, $"{runs[2].Micros} us at depth 16, {runs[1].Micros} at 4");
    }

    private static (int Early, long Micros) RunWithHighLatency(int depth)
    {
        FaultScenario far =
            FaultScenarioList.All.Single(one => one.FaultScenario.Name == $"depth_{depth}_at_50_ms").FaultScenario;
        Simulator run = new(1, far.OptionsFor(1));
        run.Run();
        return (run.Early, run.ElapsedMicros - far.Bag.AtMicros);
    }

    private CoreDriver Begin(int depth)
    {
        CoreDriver agent = new(1, maxBatch: 1, depth: depth);
        _inputs.Enqueue(new AgentInput.CaughtUp());
        Pump(agent);
        Store(0, new LogEntry.CampaignSubmitted(_graph, Digest.Of([1])));
        return agent;
    }

    // Holds decisions back and stores all other appends at once.
    private void Pump(CoreDriver agent)
    {
        for (int i = 0; i < Steps; i++)
        {
            AgentInput input = _inputs.TryDequeue(out AgentInput? next) ? next
                : i % 2 == 0 ? AgentInput.Tick.Instance : AgentInput.Idle.Instance;
            foreach (Effect effect in agent.Step(input))
            {
                Do(effect);
            }
        }
    }

    private void Do(Effect effect)
    {
        switch (effect)
        {
            case Effect.Append { Event: LogEntry.Assigned decision } append:
                _written.Add((append.Number, decision));
                break;
            case Effect.Append append:
                Store(append.Number, append.Event);
                break;
            case Effect.Sign sign:
                _inputs.Enqueue(new AgentInput.Signed(
                    sign.Draft, FakeSignatures.Sign(AgentId.Parse(CoreDriver.Solo), sign.Statement)));
                break;
            case Effect.Run run:
                _runs.Add(run.Order);
                break;
            case Effect.Observe observe:
                _seen.Add(observe.Event);
                break;
            default:
                break;
        }
    }

    private void Store(long number, LogEntry entry)
    {
        _inputs.Enqueue(new AgentInput.LogEntryRead(
            ++_sequence, AgentId.Parse(CoreDriver.Solo), 1_700_000_000_000_000 + (long)_sequence, entry));
        _inputs.Enqueue(new AgentInput.AppendCompleted(number, new AppendOutcome.Stored(_sequence)));
    }

    private void End(RunOrder run) => _inputs.Enqueue(new AgentInput.RunEnded(new RunResult(
        run.Activity, run.Attempt, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None))));
}
