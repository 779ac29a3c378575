using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>The run time of an attempt that succeeded or still runs, against what is typical for its input.</summary>
/// <param name="Speed">The declared speed of its agent.</param>
internal sealed record RunSample(
    TracedActivity Activity, TracedAttempt Attempt, long RunMicros, double Speed, RunSample.Norm Typical)
{
    /// <summary>The prediction for its input, at speed 1.</summary>
    internal SizeModel.Estimate Predicted { get; } = Typical.Model.At(Activity.InputBytes);

    /// <summary>The logarithm of its run time relative to the expected one.</summary>
    internal double Residual => Math.Log(Math.Max(1, RunMicros) * Speed / Math.Max(1, Predicted.Expected));

    /// <summary>The expected time at the speed of its agent.</summary>
    internal long ExpectedMicros => (long)Math.Round(Predicted.Expected / Speed);

    internal long ExcessMicros => RunMicros - ExpectedMicros;

    /// <summary>Whether it is far outside its range. In other campaigns, a slow run may have had its reason.</summary>
    internal bool IsOutlier =>
        RunMicros * Speed > Math.Max(Predicted.Outlier, Typical.IsFromHistory ? 2 * Predicted.Seen : 0);

    /// <summary>The run times of a kind, at speed 1.</summary>
    /// <param name="IsFromHistory">Whether they are those of other campaigns.</param>
    /// <param name="IsShared">Whether the kind ran on several agents.</param>
    internal sealed record Norm(SizeModel Model, bool IsFromHistory, bool IsShared);
}
