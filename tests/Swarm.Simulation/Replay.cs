using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Checkers;

namespace Swarm.Simulation;

/// <summary>Replays a real agent's recorded inputs on a fresh core, under the checkers.</summary>
/// <param name="recording">The file written by <c>swarm agent start --record FILE</c>.</param>
/// <param name="tell">Receives the transcript; may be null.</param>
public sealed class Replay(Stream recording, Action<string>? tell = null)
{
    private readonly SingleRunChecker _singleRun = new();
    private readonly ChangeChecker _ledger = new();
    private readonly Outbox _outbox = new();
    private AgreementChecker _agreement = new(SwarmRules.Default.Mode);

    /// <summary>The number of steps replayed.</summary>
    public long Steps { get; private set; }

    /// <summary>Replays the whole recording.</summary>
    /// <returns>The first violation with its step, or null.</returns>
    /// <exception cref="FormatException">The file is not a recording.</exception>
    public string? Run()
    {
        RecordedProcess process = RecordingCodec.ReadProcess(recording);
        tell?.Invoke(
            $"agent {process.Agent} of version {process.Version} at {process.Settings.Endpoint}, seed {process.Seed}");
        AgentCore core = new(process.Settings, process.Agent, process.Seed);
        while (RecordingCodec.ReadStep(recording) is { } step)
        {
            if (Steps > 0 && step.EffectsBefore != _outbox.Effects.Count)
            {
                string difference = $"step {Steps} had {step.EffectsBefore} effects when it was recorded and has "
                    + $"{_outbox.Effects.Count} now";
                if (process.Version.Split('+')[0] == PeerVersion.Text)
                {
                    return $"{difference}: it was recorded by another build, or the core is not deterministic";
                }

                tell?.Invoke($"{difference}: it was recorded by another version, so only the inputs follow");
                PrintInputs(step);
                return null;
            }

            Steps++;
            if (Repeat(core, step) is { } wrong)
            {
                return $"step {Steps}: {wrong}";
            }
        }

        return null;
    }

    private void PrintInputs(RecordedStep first)
    {
        _outbox.Clear();
        for (RecordedStep? next = first; next is { } step; next = RecordingCodec.ReadStep(recording))
        {
            Steps++;
            Tell(step);
        }
    }

    private string? Repeat(AgentCore core, RecordedStep step)
    {
        _outbox.Clear();
        try
        {
            core.Step(step.Input, step.At, _outbox);
        }
        catch (InvariantViolationException violated)
        {
            tell?.Invoke($"{step.At.Micros / 1e6:F6} {Words.Of(step.Input)}");
            return violated.Message;
        }

        Tell(step);
        if (step.Input is AgentInput.LogEntryRead { Event: LogEntry.Founded founded })
        {
            _agreement = new AgreementChecker(founded.Rules.Mode);
        }

        string? wrong = step.Input is AgentInput.LogEntryRead entry ? _agreement.OnLogged(entry.Event) : null;
        return wrong ?? _outbox.Effects.Select(effect => Check(effect, core)).OfType<string>().FirstOrDefault();
    }

    private string? Check(Effect effect, AgentCore core) => effect switch
    {
        Effect.Run run => _singleRun.OnRun(run.Order.Activity, run.Order.Attempt, core.Self),
        Effect.Publish publish => _singleRun.OnPublish(publish.Activity, publish.Attempt, core.Self.Agent),
        Effect.Observe { Event: AgentEvent.CampaignAccepted accepted } => _ledger.Check(accepted.Change),
        Effect.Observe { Event: AgentEvent.CampaignChanged changed } => _ledger.Check(changed.Change),
        _ => null,
    };

    // Omits heartbeats, ticks and idle steps that have no other effect.
    private void Tell(RecordedStep step)
    {
        List<Effect> worthy =
            [.. _outbox.Effects.Where(effect => effect is not Effect.Send { Message: PeerMessage.Heartbeat })];
        bool isDull = step.Input is AgentInput.Tick or AgentInput.Idle
            or AgentInput.Peer { Message: PeerMessage.Heartbeat };
        if (tell is null || (isDull && worthy.Count == 0))
        {
            return;
        }

        tell($"{step.At.Micros / 1e6:F6} {Words.Of(step.Input)}");
        foreach (Effect effect in worthy.Where(effect => effect is not Effect.Send))
        {
            tell($"           -> {Words.Of(effect)}");
        }

        // A broadcast is printed once.
        foreach (IGrouping<PeerMessage, Effect.Send> said in worthy.OfType<Effect.Send>().GroupBy(send => send.Message))
        {
            tell($"           -> send to {string.Join(' ', said.Select(send => send.To))}: {Words.Of(said.Key)}");
        }
    }
}
