using Swarm.Core.Messages;

namespace Swarm.Simulation;

/// <summary>A bag of independent activities, submitted after the swarm has formed.</summary>
/// <param name="Millis">The run time of each.</param>
/// <param name="AtMicros">The submission time.</param>
/// <param name="Cores">The cores per agent.</param>
/// <param name="EveryMicros">
/// The interval between single-activity campaigns; 0 to submit all activities in one campaign.
/// </param>
public sealed record SimBag(int Millis, long AtMicros, int Cores, long EveryMicros = 0)
{
    /// <summary>The placement of the activities.</summary>
    public Placement Placement { get; init; } = Placement.Anywhere;

    /// <summary>The time limit of each activity.</summary>
    public int LimitMillis { get; init; } = 5_000;

    /// <summary>The most activities in a batch.</summary>
    public int MaxBatch { get; init; } = Batch.MaxItems;
}
