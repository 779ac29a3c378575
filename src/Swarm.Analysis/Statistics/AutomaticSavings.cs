using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>What the automatic limits of a step reserved, against what its declared ones would have.</summary>
/// <param name="Attempts">The attempts that have ended.</param>
/// <param name="TooSmall">Those that were killed below the declared limit, which a fixed request avoids.</param>
internal sealed record AutomaticSavings(ActivityKind Kind, int Attempts, int TooSmall)
{
    private const double ByteMicrosInGibHour = (1L << 30) * 3600e6;

    /// <summary>The requested memory times the run time, also of the attempts that were too small.</summary>
    internal double ReservedGibHours { get; init; }

    internal double DeclaredGibHours { get; init; }

    /// <summary>The sum of the time limits, by which a batch system plans.</summary>
    internal long RequestedMicros { get; init; }

    internal long DeclaredMicros { get; init; }

    /// <summary>The share of the declared memory-hours that was spared; null if memory is not automatic.</summary>
    internal double? SavedMemory => DeclaredGibHours > 0 ? 1 - (ReservedGibHours / DeclaredGibHours) : null;

    /// <summary>The kinds that have run with automatic limits.</summary>
    internal static AutomaticSavings[] Of(CampaignTrace trace) =>
    [
        .. trace.Activities.Where(activity => activity.Definition.Ceiling != default)
            .SelectMany(activity => activity.Attempts.Select(attempt => (Of: activity, Attempt: attempt)))
            .Where(run => run.Attempt.Figures is { IsReused: false, RunMicros: > 0 })
            .GroupBy(run => run.Of.Definition.Kind)
            .Select(kind => kind.Aggregate(new AutomaticSavings(kind.Key, 0, 0), (sum, run) => sum.Plus(run))),
    ];

    private AutomaticSavings Plus((TracedActivity Of, TracedAttempt Attempt) run)
    {
        (RunFigures figures, RunLimits ceiling) = (run.Attempt.Figures!, run.Of.Definition.Ceiling);
        bool isTooSmall = run.Attempt.WasUndersized(run.Of);
        RunLimits declared = isTooSmall ? default : ceiling;

        // An agent that was restarted during the attempt no longer knows what it granted.
        RunLimits granted = figures.Granted == default ? ceiling : figures.Granted;
        return new(Kind, Attempts + 1, TooSmall + (isTooSmall ? 1 : 0))
        {
            ReservedGibHours = ReservedGibHours + (granted.MemoryBytes / ByteMicrosInGibHour * figures.RunMicros),
            DeclaredGibHours = DeclaredGibHours + (declared.MemoryBytes / ByteMicrosInGibHour * figures.RunMicros),
            RequestedMicros = Saturating.Add(RequestedMicros, granted.Micros),
            DeclaredMicros = Saturating.Add(DeclaredMicros, declared.Micros),
        };
    }
}
