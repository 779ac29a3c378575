using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Model;

namespace Swarm.UnitTests.Analysis;

/// <summary>Builds a trace from the changes that the ledger would record. Times are seconds since submission.</summary>
internal sealed class ScriptedCampaign
{
    internal const string Id = "c1";
    internal const long Second = 1_000_000;

    private const long Start = 1_700_000_000 * Second;

    private readonly List<ActivityDefinition> _activities = [];
    private readonly List<TraceChange> _changes = [new(Start, -1, ActivityState.Created)];
    private readonly Dictionary<int, int> _attempts = [];

    /// <summary>The time at which the next attempt becomes ready.</summary>
    internal double Now { get; set; }

    /// <summary>The plugin of the activities that are added next.</summary>
    internal string Plugin { get; set; } = "shell";

    /// <summary>The facts of the next results; null to read them from their messages.</summary>
    internal StatusFacts? Facts { get; set; }

    /// <summary>The size of the inputs of the activities that become ready next.</summary>
    internal long InputBytes { get; set; }

    /// <summary>The ceilings of the activities that are added next.</summary>
    internal RunLimits Ceiling { get; set; }

    /// <summary>The automatic limits of the next results.</summary>
    internal RunLimits Granted { get; set; }

    internal bool IsFromPegasus { get; init; }

    internal ProgramState Program { get; set; }

    internal static long At(double seconds) => Start + (long)(seconds * Second);

    /// <summary>Runs that are all alike, but for one.</summary>
    internal static SizeModel ModelOf(int runs, long usual, long highest) =>
        SizeModel.Of(Enumerable.Repeat(usual, runs - 1).Append(highest).Select(one => new SizeModel.Sample(0, one)))!;

    /// <summary>Adds an activity, whose kind is its name up to the first dash.</summary>
    internal int Add(string name, params int[] parents) => Add(name, Resources.OneCore, 0, parents);

    internal int Add(string name, Resources needs, long limitSeconds = 0, params int[] parents)
    {
        string kind = name.IndexOf('-') is > 0 and int dash ? name[..dash] + "-*" : name;
        _activities.Add(new ActivityDefinition(name, new ActivityKind(kind, Plugin), parents)
        {
            Needs = needs,
            Ceiling = Ceiling,
            TimeLimitMicros = limitSeconds * Second,
        });
        return _activities.Count - 1;
    }

    internal int Mark(int activity, ActivityState state, ErrorCode code = ErrorCode.None, string? message = null)
    {
        _changes.Add(
            new TraceChange(At(Now), activity, state) { Code = code, Message = message, InputBytes = InputBytes });
        return activity;
    }

    internal int Skip(int activity) => Mark(activity, ActivityState.Skipped, ErrorCode.Skipped);

    internal int Begin(int activity, string agent, double wait = 0, ActivityState state = ActivityState.Running)
    {
        int attempt = _attempts[activity] = _attempts.GetValueOrDefault(activity) + 1;
        Mark(activity, ActivityState.Queued);
        Now += wait;
        _changes.Add(new TraceChange(At(Now), activity, ActivityState.Assigned, attempt, agent));
        _changes.Add(new TraceChange(At(Now), activity, state, attempt, agent));
        return activity;
    }

    internal int Succeed(
        int activity, string agent = "a", double seconds = 1, ProgramUsage? usage = null, double wait = 0,
        long outputBytes = 100) =>
        End(Begin(activity, agent, wait), seconds, ActivityState.Completed, ErrorCode.None, null, usage, outputBytes);

    internal int SucceedLate(int activity, double seconds, double delay)
    {
        Begin(activity, "a");
        Now += delay;
        return End(activity, seconds, ActivityState.Completed, ErrorCode.None, null, null, 0);
    }

    internal int Fail(
        int activity, string message, string agent = "a", ErrorCode code = ErrorCode.ExitCode, double seconds = 1,
        ProgramUsage? usage = null) =>
        End(Begin(activity, agent), seconds, ActivityState.Failed, code, message, usage, 0);

    internal int Requeue(int activity, string agent, ErrorCode code, string message, double seconds = 1)
    {
        Begin(activity, agent);
        Now += seconds;
        return Mark(activity, ActivityState.Created, code, message);
    }

    internal int GiveBack(int activity, string agent, double seconds)
    {
        int attempt = _attempts[activity] = _attempts.GetValueOrDefault(activity) + 1;
        Mark(activity, ActivityState.Queued);
        _changes.Add(new TraceChange(At(Now), activity, ActivityState.Assigned, attempt, agent));
        Now += seconds;
        _changes.Add(new TraceChange(At(Now), activity, ActivityState.Created, attempt, agent)
        {
            Facts = new StatusFacts { Cause = StatusCause.GivenBack },
        });
        return activity;
    }

    internal int Reuse(int activity)
    {
        Begin(activity, "a", state: ActivityState.StagingIn);
        _changes.Add(new TraceChange(At(Now), activity, ActivityState.Completed)
        {
            Figures = new RunFigures { IsReused = true },
        });
        return activity;
    }

    internal CampaignTrace Trace(ActivityState state = ActivityState.Failed) =>
        new CampaignTrace(Id, "test", _activities) { IsFromPegasus = IsFromPegasus, Program = Program }
            .With([.. _changes, new TraceChange(At(Now), -1, state)]);

    internal IReadOnlyList<Finding> Findings(
        ActivityState state = ActivityState.Failed, AnalysisContext? context = null) =>
        CampaignAnalyzer.Analyze(Trace(state), context ?? AnalysisContext.Empty).Findings;

    private int End(
        int activity, double seconds, ActivityState state, ErrorCode code, string? message, ProgramUsage? usage,
        long outputBytes)
    {
        Now += seconds;
        _changes.Add(new TraceChange(At(Now), activity, state)
        {
            Code = code,
            Message = message,
            Facts = Facts,
            Figures = new RunFigures(RunMicros: (long)(seconds * Second))
            {
                Usage = usage ?? ProgramUsage.None,
                Granted = Granted,
            },
            OutputBytes = outputBytes,
        });
        return activity;
    }
}
