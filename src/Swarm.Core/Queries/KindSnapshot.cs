namespace Swarm.Core.Queries;

/// <summary>
/// The median and the 95th percentile of a kind's latest runs. Times are at speed 1; memory is 0 if none was measured.
/// </summary>
public sealed record KindSnapshot(
    int Runs, long MedianMicros, long HighMicros, long MedianMemoryBytes, long HighMemoryBytes);
