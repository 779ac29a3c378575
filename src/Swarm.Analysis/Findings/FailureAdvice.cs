using Swarm.Analysis.Prediction;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Turns a rule's advice into the setting to change, with a value, for a group of like failures.</summary>
internal sealed class FailureAdvice(AnalysisScope scope, OutcomeTable successes, List<Setback> group)
{
    private const long MinuteMicros = 60_000_000;

    private const string CorrectProfiles =
        "Correct the profile that the message is about: pegasus.queue, pegasus.project, pegasus.cores, pegasus.nodes, "
        + "pegasus.memory, pegasus.gpus, pegasus.maxwalltime or pegasus.glite.arguments";

    /// <summary>The advice for the failure that stands for the group.</summary>
    internal string For(Setback first, FailureRule rule)
    {
        if (rule == FailureRule.OutOfMemory)
        {
            return WithProfile(ForMemory(first, rule.Advice), "memory");
        }

        if (rule == FailureRule.TimedOut)
        {
            return WithProfile(ForTime(first, rule.Advice), "time");
        }

        bool isRefusedJob = first.Cause.Rule == FailureRule.PluginRefused && first.Activity.Definition.Kind.IsBatchJob;
        return isRefusedJob && scope.Trace.IsFromPegasus ? CorrectProfiles : rule.Advice;
    }

    private string WithProfile(string advice, string key) =>
        scope.Context.CommandLine.Contains(" --profile", StringComparison.Ordinal)
            ? $"{advice}, or '{key}' in the profile, which wins" : advice;

    private KindPrediction? BaselineOf(ActivityKind kind) => scope.Context.Baselines.GetValueOrDefault(kind);

    private string ForMemory(Setback first, string advice)
    {
        ActivityDefinition definition = first.Activity.Definition;
        long peak = Math.Max(
            Math.Max(successes[definition.Kind].PeakMemoryBytes, BaselineOf(definition.Kind)?.HighMemoryBytes ?? 0),
            group.Max(one => Math.Max(
                one.Activity.Definition.Needs.MemoryBytes, one.Attempt?.Figures?.Usage.PeakMemoryBytes ?? 0)));
        if (peak == 0)
        {
            return advice;
        }

        long wanted = ResourceAdvisor.MemoryFor(peak);
        string call = ResourceAdvisor.NeedsCall(definition.Needs with { MemoryBytes = wanted });
        return NeedsLargerHost(first, wanted)
            ? $"Make it use less memory, or add a larger host and request more, for example {call}"
            : $"{advice}, for example {call}";
    }

    // Without a request, only the host's memory has limited it. The sizes of workers and clusters are not known here.
    private bool NeedsLargerHost(Setback first, long wanted) => first switch
    {
        { Activity.Definition.Kind.IsBatchJob: true } or { Attempt.Site: not null } => false,
        { Code: ErrorCode.OutOfMemory, Activity.Definition.Needs.MemoryBytes: 0 } => true,
        { Attempt.Worker: not null } => false,
        _ => scope.Context.Agents.Count > 0
            && scope.Context.Agents.All(agent => agent.Offered.MemoryBytes is > 0 and long bytes && bytes < wanted),
    };

    private string ForTime(Setback first, string advice)
    {
        ActivityDefinition definition = first.Activity.Definition;
        long longest = Math.Max(
            Math.Max(successes[definition.Kind].LongestMicros, BaselineOf(definition.Kind)?.HighMicros ?? 0),
            group.Max(one => (one.Attempt?.RunMicros(0) ?? 0) / 1_000_000 * 1_000_000));

        // A Pegasus job has one limit, which is also its walltime.
        if (definition.Kind.IsBatchJob && first.Facts.Cause == StatusCause.WallTimeEnded && !scope.Trace.IsFromPegasus)
        {
            return ForWalltime(definition, first.Facts.IsOfPart ? 0 : longest);
        }

        long time = Math.Max(longest, group.Max(one => one.Activity.Definition.TimeLimitMicros));
        return time == 0 ? advice
            : $"{advice}, for example {ResourceAdvisor.WithinCall(ResourceAdvisor.TimeLimitFor(time))}";
    }

    // The run time is 0 for an array, because only that of all its elements together is known.
    private static string ForWalltime(ActivityDefinition definition, long runMicros)
    {
        long minutes = (ResourceAdvisor.TimeLimitFor(runMicros) + MinuteMicros - 1) / MinuteMicros;
        string advice = minutes == 0 ? "Raise its walltime with .With(\"walltime\", …)"
            : $"Raise its walltime, for example .With(\"walltime\", \"{minutes / 60}:{minutes % 60:00}:00\")";
        return definition.TimeLimitMicros > 0 && (minutes == 0 || definition.TimeLimitMicros < minutes * MinuteMicros)
            ? $"{advice}, and keep .Within(…) at least as long" : advice;
    }
}
