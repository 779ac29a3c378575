using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>What a kind of activity requested and what it used. A figure that is unknown is 0.</summary>
/// <param name="Requested">The largest request of its activities.</param>
/// <param name="TimeLimitMicros">The largest time limit of its activities.</param>
public sealed record ResourceUse(ActivityKind Kind, Resources Requested, long TimeLimitMicros)
{
    /// <summary>The 95th percentile of CPU time divided by run time, in thousandths of a core.</summary>
    public int UsedMilliCores { get; init; }

    public long PeakMemoryBytes { get; init; }

    public long LongestRunMicros { get; init; }

    /// <summary>A better request for all; null if theirs differ or are adequate, or too little was measured.</summary>
    public Resources? Suggested { get; init; }

    /// <summary>A better time limit for all; 0 if their requests differ or the limit is adequate.</summary>
    public long SuggestedTimeLimitMicros { get; init; }

    /// <summary>The reasons for the suggestions and the call that applies them; empty if there are none.</summary>
    public string Suggestion { get; init; } = "";
}
