using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// The simulated executor: fetches inputs from other agents, waits for the run time, and reports an outcome.
/// </summary>
internal sealed class SimRuns(SimClock clock, SimNetwork network, IReadOnlyList<SimAgent> agents, Rng rng)
{
    private readonly Dictionary<(ActivityId, Attempt), RunOrder> _checkpointing = [];

    internal SimFetches Fetches => field ??= new(this, clock, network, agents);

    /// <summary>The files at agents.</summary>
    internal SimFiles Files { get; } = new();

    /// <summary>Plays reuse checks and checkpoints; null if the campaigns have none.</summary>
    internal SimResume? Resume { get; set; }

    /// <summary>Plays generators and approvals; null if the campaigns have none.</summary>
    internal SimDynamic? Dynamic { get; set; }

    /// <summary>Plays the programs of open campaigns; null if there are none.</summary>
    internal SimSteering? Steering { get; set; }

    /// <summary>Asks for the starts of the activities that have only one.</summary>
    internal SimStarts? Starts { get; set; }

    /// <summary>Makes runs fail for good; null if no activity can run without an input.</summary>
    internal SimSurvivors? Survivors { get; set; }

    /// <summary>Called when a run begins, without an outcome, and when it ends.</summary>
    internal Action<SimAgent, RunOrder, ActivityOutcome?>? Witness { get; set; }

    /// <summary>Whether each attempt of an activity gives other outputs.</summary>
    internal bool VariesOutputs { get; set; }

    /// <inheritdoc cref="SimOptions.HasValues"/>
    internal bool LogsValues { get; init; }

    /// <summary>How many of a thousand runs fail.</summary>
    internal int FailPermille { get; set; }

    /// <summary>How many of a thousand runs hang until their limit ends them.</summary>
    internal int HangPermille { get; set; }

    /// <summary>The share of runs, in permille, that hang beyond their time limit.</summary>
    internal int StickPermille { get; set; }

    /// <summary>The effect of poison activities on their agent, by activity index.</summary>
    internal Dictionary<int, Action<SimAgent>> Poison { get; } = [];

    /// <summary>Where each attempt ended, and when.</summary>
    internal Dictionary<(ActivityId, Attempt), (SimProcess Process, long At)> Ended { get; } = [];

    /// <summary>How many runs were started.</summary>
    internal int Started { get; private set; }

    /// <summary>The run time at speed 1 and the peak memory of an activity that declares neither.</summary>
    internal Func<ActivitySpec, (long Micros, long PeakMemoryBytes)> Undeclared { get; set; } = _ => default;

    /// <summary>The true run times, by activity name; null if the expected times are exact.</summary>
    internal IReadOnlyDictionary<string, TimeSpan>? RunTimes { get; set; }

    /// <summary>How long an activity runs at speed 1.</summary>
    internal long TrueMicros(ActivitySpec spec) =>
        (long?)(RunTimes?[spec.Name] ?? spec.ExpectedTime)?.TotalMicroseconds ?? Undeclared(spec).Micros;

    /// <summary>The failure of a program.</summary>
    internal static ActivityOutcome.Failed ExitWith(int code, RunFigures figures) =>
        new(ErrorCode.ExitCode, $"exit code {code}", figures) { Facts = StatusFacts.OfExit(code) };

    /// <summary>Starts a run by staging its inputs.</summary>
    internal void Start(SimProcess process, RunOrder order)
    {
        Started++;
        process.Agent.Runs++;
        process.Runs.Add((order.Activity, order.Attempt));
        Witness?.Invoke(process.Agent, order, null);
        Steering?.OnStarted(process.Agent, order);
        if (order.Reuse is { } candidate)
        {
            clock.After(1_000 + rng.Below(300_000), () => End(
                process,
                order,
                Resume?.Check(candidate) ?? new ActivityOutcome.Succeeded(candidate.Outputs, RunFigures.None)));
            return;
        }

        if (order.Spec is not { Checkpoint: null, Steers: null, Service: null })
        {
            _checkpointing[(order.Activity, order.Attempt)] = order;
        }

        if (Poison.TryGetValue(order.Activity.Index, out Action<SimAgent>? strike))
        {
            clock.After(1_000, () => Strike(process, order, strike));
            return;
        }

        if (process.Agent.ForcedOutcomes.Count > 0)
        {
            ActivityOutcome outcome = process.Agent.ForcedOutcomes[^1];
            clock.After(1_000, () => End(process, order, outcome));
            return;
        }

        if (process.Agent.FailPermille > 0 && rng.Below(1000) < process.Agent.FailPermille)
        {
            ActivityOutcome failed = ExitWith(1, RunFigures.None);
            clock.After(1_000, () => End(process, order, failed));
            return;
        }

        Fetches.Stage(process, order);
    }

    /// <summary>Follows the program of an earlier process, or releases the attempt if there is none.</summary>
    internal void Adopt(SimProcess process, RunOrder order)
    {
        process.Runs.Add((order.Activity, order.Attempt));
        Steering?.OnStarted(process.Agent, order);
        _checkpointing[(order.Activity, order.Attempt)] = order;
        switch (process.Agent.Programs.Adopt(process, order))
        {
            case null:
                End(process, order, new ActivityOutcome.Released(ErrorCode.AgentLost, "its program is gone"));
                break;
            case { Outcome: { } outcome }:
                End(process, order, outcome);
                break;
            default:
                process.Post(new AgentInput.RunAdvanced(new(order.Activity, order.Attempt, ActivityState.Running)));
                break;
        }
    }

    /// <summary>Interrupts a run, which is released.</summary>
    internal void Preempt(SimProcess process, Effect.Preempt preempt) => clock.After(50_000, () => End(
        process,
        _checkpointing[(preempt.Activity, preempt.Attempt)],
        new ActivityOutcome.Released(ErrorCode.Draining, "its agent is draining")));

    /// <summary>
    /// Ends a run without a result. It reports usage only if the core awaits some, so other seeds keep their runs.
    /// </summary>
    internal void Cancel(SimProcess process, Effect.Cancel cancel)
    {
        if (process.Runs.Remove((cancel.Activity, cancel.Attempt)) && process.Core.Queries.OwesUsage)
        {
            int index = cancel.Activity.Index;
            RunFigures used = new(RunMicros: index % 5 == 4 ? 0 : 1_000 + index) { Usage = new(500, 1 << 20) };
            clock.After(20_000 + (index % 3 * 700_000), () => process.Post(new AgentInput.RunAdvanced(
                new RunReport(cancel.Activity, cancel.Attempt, ActivityState.Running) { Used = used })));
        }
    }

    internal static bool IsRunning(SimProcess process, RunOrder order) =>
        process.IsUp && process.Runs.Contains((order.Activity, order.Attempt));

    private static void Strike(SimProcess process, RunOrder order, Action<SimAgent> strike)
    {
        if (IsRunning(process, order))
        {
            strike(process.Agent);
        }
    }

    internal void Begin(SimProcess process, RunOrder order)
    {
        if (Files.MoveMicros(process.Agent, order.Spec) is > 0 and long move)
        {
            clock.After(move, () =>
            {
                if (IsRunning(process, order))
                {
                    Files.Arrive(process, order.Spec);
                    Execute(process, order);
                }
            });
            return;
        }

        Execute(process, order);
    }

    private void Execute(SimProcess process, RunOrder order)
    {
        if (order.Spec.StartsOnce)
        {
            Starts!.Claim(process, order, () => StartProgram(process, order));
            return;
        }

        StartProgram(process, order);
    }

    private void StartProgram(SimProcess process, RunOrder order)
    {
        long inputBytes = Files.MeasureUrls(order.Spec);
        order = order.Sizer is null ? order : order with { Adjusted = order.SizedFor(inputBytes) };
        process.Post(new AgentInput.RunAdvanced(
            new RunReport(order.Activity, order.Attempt, ActivityState.Running) { InputBytes = inputBytes }));
        long micros = 1_000 + TrueMicros(order.Spec) * 1000 / process.Agent.Capabilities.SpeedPermille;
        long limit = (long)order.Spec.TimeLimit!.Value.TotalMicroseconds;
        if (rng.Below(1000) < StickPermille)
        {
            return;
        }

        bool hangs = rng.Below(1000) < HangPermille;
        RunFigures figures = new(RunMicros: hangs ? limit : micros, KeepMicros: process.Agent.DiskMicros)
        {
            Usage = new ProgramUsage(0, Undeclared(order.Spec).PeakMemoryBytes, 0, 0),
            Environment = order.Activity.Index % 7 == 5 ? "modules: tool/1" : "",
            InputBytes = inputBytes,
            Granted = order.Sizer is null ? default : RunLimits.Of(order.Spec),
        };
        Digest content = VariesOutputs ? Digest.Of(BitConverter.GetBytes(Started)) : Fetches.Name(order.Activity);
        OutputManifest outputs = new(content, 1, Fetches.BytesOf(order.Spec), null)
        {
            Content = LogsValues && order.Activity.Index % 3 == 1 ? content.ToArray() : null,
        };
        bool isKilled = order.Spec.Resources.MemoryBytes is > 0 and long most && figures.Usage.PeakMemoryBytes > most;
        ActivityOutcome outcome = hangs ? new ActivityOutcome.Failed(ErrorCode.TimedOut, "it ran too long", figures)
            : isKilled && order.Spec.Arguments is ["limits-itself"] ? ExitWith(1, figures)
            : isKilled ? new ActivityOutcome.Failed(ErrorCode.OutOfMemory, "it was killed", figures)
            : rng.Below(1000) < FailPermille ? ExitWith(1, figures)
            : new ActivityOutcome.Succeeded(outputs, figures)
                .WithWarning(order.Activity.Index % 7 == 3 ? "a process was killed" : "");
        SimPrograms.Program program = process.Agent.Programs.Start(process, order);
        clock.After(
            figures.RunMicros + figures.KeepMicros, () => End(program.Process, order, program.Outcome = outcome));
    }

    internal void End(
        SimProcess process, RunOrder order, ActivityOutcome outcome, IReadOnlyList<LostOutput>? lost = null)
    {
        if (!process.IsUp || !process.Runs.Remove((order.Activity, order.Attempt)))
        {
            return;
        }

        if (outcome is ActivityOutcome.Succeeded)
        {
            process.Agent.Holds.Add(order.Activity);
        }

        if (!Ended.ContainsKey((order.Activity, order.Attempt)))
        {
            Witness?.Invoke(process.Agent, order, outcome);
        }

        Ended[(order.Activity, order.Attempt)] = (process, clock.Now);
        RunResult result = new(order.Activity, order.Attempt, outcome) { Lost = lost };
        result = Survivors?.Complete(order, result) ?? result;
        result = Dynamic?.Complete(order, result) ?? result;
        result = Steering?.Complete(order, result) ?? result;
        process.Post(new AgentInput.RunEnded(Resume is null ? result : SimResume.Complete(order, result)));
    }
}
