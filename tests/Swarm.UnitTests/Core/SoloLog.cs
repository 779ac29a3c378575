using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core;

/// <summary>The log that a swarm of one agent writes about one campaign, from its founding to its end.</summary>
internal sealed class SoloLog
{
    private const int MaxSteps = 10_000;

    private readonly CoreDriver _agent;
    private readonly Queue<AgentInput> _inputs = new();
    private readonly CampaignGraph _graph;
    private readonly ActivityOutcome[] _outcomes;

    private SoloLog(int activities, ActivityOutcome[] outcomes, string[]? plugins = null)
    {
        _agent = new(seed: 1, plugins: plugins);
        _outcomes = outcomes;
        _graph = CampaignGraph.Create(
            CampaignId.Parse("c1"),
            "test",
            [
                .. Enumerable.Range(0, activities)
                    .Select(i => new ActivitySpec { Name = $"a{i}", Plugin = "noop", Retries = outcomes.Length }),
            ],
            []);
    }

    internal List<AgentInput.LogEntryRead> Entries { get; } = [];

    /// <summary>Runs a campaign in which successive attempts of each activity have the given outcomes.</summary>
    internal static SoloLog Of(int activities, params ActivityOutcome[] outcomes)
    {
        SoloLog log = new(activities, outcomes);
        log.Run();
        return log;
    }

    /// <summary>The state of a swarm whose agent has one more plugin than <c>noop</c>.</summary>
    internal static CoreQueries SwarmWith(string plugin)
    {
        SoloLog log = new(1, [new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None)], ["noop", plugin]);
        log.Run();
        return log._agent.Core.Queries;
    }

    internal ActivityId Activity(int index) => new(_graph.Id, index);

    private void Run()
    {
        _inputs.Enqueue(new AgentInput.CaughtUp());
        for (int i = 0; i < MaxSteps; i++)
        {
            if (!_inputs.TryDequeue(out AgentInput? input))
            {
                input = i % 2 == 0 ? AgentInput.Tick.Instance : AgentInput.Idle.Instance;
            }

            foreach (Effect effect in _agent.Step(input))
            {
                Do(effect);
            }

            if (_agent.Core.Queries.Find(_graph.Id) is { } campaign && campaign.State.IsFinal())
            {
                return;
            }
        }

        throw new InvalidOperationException("the campaign did not end");
    }

    private void Do(Effect effect)
    {
        switch (effect)
        {
            case Effect.Append append:
                Append(append.Event);
                _inputs.Enqueue(
                    new AgentInput.AppendCompleted(append.Number, new AppendOutcome.Stored((ulong)Entries.Count)));
                break;
            case Effect.Sign sign:
                _inputs.Enqueue(new AgentInput.Signed(
                    sign.Draft, FakeSignatures.Sign(AgentId.Parse(CoreDriver.Solo), sign.Statement)));
                break;
            case Effect.Run run:
                ActivityOutcome outcome = _outcomes[Math.Min(run.Order.Attempt.Number, _outcomes.Length) - 1];
                _inputs.Enqueue(new AgentInput.RunEnded(new(run.Order.Activity, run.Order.Attempt, outcome)));
                break;
            default:
                break;
        }
    }

    private void Append(LogEntry entry)
    {
        ulong sequence = (ulong)Entries.Count + 1;
        Entries.Add(
            new AgentInput.LogEntryRead(sequence, AgentId.Parse(CoreDriver.Solo), (long)sequence * 1_000, entry));
        _inputs.Enqueue(Entries[^1]);
        if (entry is LogEntry.Founded)
        {
            Append(new LogEntry.CampaignSubmitted(_graph, Digest.Of("body"u8)));
        }
    }
}
