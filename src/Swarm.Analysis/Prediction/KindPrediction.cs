namespace Swarm.Analysis.Prediction;

/// <summary>
/// What the owner's latest successful runs of a kind of activity showed, in this and earlier campaigns.
/// </summary>
/// <param name="Runs">How many runs count; at most 40.</param>
/// <param name="MedianMicros">The median run time, on an agent of speed 1.</param>
/// <param name="HighMicros">The 95th percentile, which with fewer than 39 runs is the maximum.</param>
/// <param name="MedianMemoryBytes">The median peak memory; 0 if none was measured.</param>
/// <param name="HighMemoryBytes">Its 95th percentile.</param>
public sealed record KindPrediction(
    int Runs, long MedianMicros, long HighMicros, long MedianMemoryBytes, long HighMemoryBytes)
{
    private const long MemoryStepBytes = 64L << 20;

    /// <summary>
    /// The memory to request: 1.5 times the high value, rounded up to 64 MiB; 0 if no memory was measured.
    /// </summary>
    public long SuggestedMemoryBytes => long.CreateSaturating(
        (((Int128)HighMemoryBytes * 3 / 2) + MemoryStepBytes - 1) / MemoryStepBytes * MemoryStepBytes);
}
