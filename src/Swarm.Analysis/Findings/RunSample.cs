using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>The run time of an attempt that succeeded or still runs, against what is typical for its kind.</summary>
internal sealed record RunSample(TracedActivity Activity, TracedAttempt Attempt, long RunMicros, RunSample.Norm Typical)
{
    /// <summary>The logarithm of its run time relative to the median.</summary>
    internal double Residual { get; } = Math.Log((double)Math.Max(1, RunMicros) / Typical.MedianMicros);

    internal long ExcessMicros => RunMicros - Typical.MedianMicros;

    /// <summary>The run times of a kind.</summary>
    /// <param name="Spread">A robust estimate of the standard deviation of their logarithms.</param>
    /// <param name="IsFromHistory">Whether the figures are from earlier campaigns.</param>
    /// <param name="IsShared">Whether the kind ran on several agents.</param>
    internal sealed record Norm(long MedianMicros, double Spread, int Runs, bool IsFromHistory, bool IsShared);
}
