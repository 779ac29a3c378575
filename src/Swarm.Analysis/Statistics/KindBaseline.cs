namespace Swarm.Analysis.Statistics;

/// <summary>What the swarm measured for a kind of activity, in this and other campaigns, at speed 1.</summary>
/// <param name="Runs">The number of runs behind the figures.</param>
/// <param name="PeakMemoryBytes">A high percentile of the peak memory; 0 if it was not measured.</param>
public sealed record KindBaseline(int Runs, long MedianRunMicros, long P95RunMicros, long PeakMemoryBytes)
{
    /// <summary>A campaign with fewer runs of a kind relies on its baseline.</summary>
    internal const int EnoughRuns = 5;
}
