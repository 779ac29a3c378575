using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Checkers;

namespace Swarm.Simulation;

/// <summary>Replays a real agent's recorded inputs on a fresh core, under the checkers.</summary>
/// <param name="recording">The file written by <c>swarm agent start --record FILE</c>.</param>
/// <param name="trace">Receives the transcript; may be null.</param>
public sealed class Replay(Stream recording, Action<string>? trace = null)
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
        trace?.Invoke(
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

                trace?.Invoke($"{difference}: it was recorded by another version, so only the inputs follow");
                PrintInputs(step);
                return null;
            }

            Steps++;
            if (ReplayStep(core, step) is { } violation)
            {
                return $"step {Steps}: {violation}";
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
            TraceStep(step);
        }
    }

    private string? ReplayStep(AgentCore core, RecordedStep step)
    {
        _outbox.Clear();
        try
        {
            core.Step(step.Input, step.At, _outbox);
        }
        catch (InvariantViolationException violated)
        {
            trace?.Invoke($"{step.At.Micros / 1e6:F6} {TraceFormat.Of(step.Input)}");
            return violated.Message;
        }

        TraceStep(step);
        if (step.Input is AgentInput.LogEntryRead { Event: LogEntry.Founded founded })
        {
            _agreement = new AgreementChecker(founded.Rules.Mode);
        }

        string? violation = step.Input is AgentInput.LogEntryRead entry ? _agreement.OnLogged(entry.Event) : null;
        return violation ?? _outbox.Effects.Select(effect => Check(effect, core)).OfType<string>().FirstOrDefault();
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
    private void TraceStep(RecordedStep step)
    {
        List<Effect> notable =
            [.. _outbox.Effects.Where(effect => effect is not Effect.Send { Message: PeerMessage.Heartbeat })];
        bool isRoutine = step.Input is AgentInput.Tick or AgentInput.Idle
            or AgentInput.Peer { Message: PeerMessage.Heartbeat };
        if (trace is null || (isRoutine && notable.Count == 0))
        {
            return;
        }

        trace($"{step.At.Micros / 1e6:F6} {TraceFormat.Of(step.Input)}");
        foreach (Effect effect in notable.Where(effect => effect is not Effect.Send))
        {
            trace($"           -> {TraceFormat.Of(effect)}");
        }

        // A broadcast is printed once.
        foreach (IGrouping<PeerMessage, Effect.Send> broadcast
            in notable.OfType<Effect.Send>().GroupBy(send => send.Message))
        {
            trace($"           -> send to {string.Join(' ', broadcast.Select(send => send.To))}: "
                + $"{TraceFormat.Of(broadcast.Key)}");
        }
    }
}
