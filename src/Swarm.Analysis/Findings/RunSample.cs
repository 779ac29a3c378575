using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>The run time of an attempt that succeeded or still runs, against what is typical for its kind.</summary>
/// <param name="Speed">The declared speed of its agent.</param>
internal sealed record RunSample(
    TracedActivity Activity, TracedAttempt Attempt, long RunMicros, double Speed, RunSample.Norm Typical)
{
    /// <summary>The logarithm of its run time relative to the expected one.</summary>
    internal double Residual { get; } = Math.Log(Math.Max(1, RunMicros) * Speed / Typical.MedianMicros);

    /// <summary>The median of its kind at the speed of its agent.</summary>
    internal long ExpectedMicros => (long)Math.Round(Typical.MedianMicros / Speed);

    internal long ExcessMicros => RunMicros - ExpectedMicros;

    /// <summary>The run times of a kind, at speed 1.</summary>
    /// <param name="Spread">A robust estimate of the standard deviation of their logarithms.</param>
    /// <param name="IsFromHistory">Whether the figures include earlier campaigns.</param>
    /// <param name="IsShared">Whether the kind ran on several agents.</param>
    internal sealed record Norm(double MedianMicros, double Spread, int Runs, bool IsFromHistory, bool IsShared);
}
