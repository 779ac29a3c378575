namespace Swarm.Analysis.Prediction;

/// <summary>The expected end of a campaign.</summary>
/// <param name="RemainingMicros">The time from the trace's snapshot to the end.</param>
/// <param name="EndMicros">The end, in broker time.</param>
public sealed record EndEstimate(long RemainingMicros, long EndMicros);
