using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Prediction;

/// <summary>What the swarm has learned about the kinds of activity of one campaign.</summary>
/// <param name="Kinds">The kinds that have run before.</param>
/// <param name="MilliCores">The cores of all members; 0 if unknown.</param>
/// <param name="SpeedPermille">Their mean speed, weighted by cores.</param>
public sealed record Predictions(
    IReadOnlyDictionary<ActivityKind, KindPrediction> Kinds, long MilliCores = 0, int SpeedPermille = 1000)
{
    /// <summary>Nothing is known. The end can still be estimated from the campaign's own runs.</summary>
    public static Predictions None { get; } = new(new Dictionary<ActivityKind, KindPrediction>());

    /// <summary>The prediction for a kind; null if it has not run.</summary>
    public KindPrediction? For(ActivityKind kind) => Kinds.GetValueOrDefault(kind);

    /// <summary>
    /// When a campaign will end. Null if it has ended, or if the run time of most remaining activities is unknown.
    /// </summary>
    public EndEstimate? EstimateEnd(CampaignTrace trace) => EndEstimator.Estimate(trace, this);
}
