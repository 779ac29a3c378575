using Swarm.Core.Messages;

namespace Swarm.Simulation;

/// <summary>Activities that need nothing of each other, given to a swarm that is complete.</summary>
/// <param name="Millis">How long each runs.</param>
/// <param name="AtMicros">When it is submitted.</param>
/// <param name="Cores">How many cores each agent has.</param>
/// <param name="EveryMicros">
/// After what time the next campaign of one activity comes; 0 when all activities come at once, in one campaign.
/// </param>
public sealed record SimBag(int Millis, long AtMicros, int Cores, long EveryMicros = 0)
{
    /// <summary>Where alone the activities may run.</summary>
    public Placement Placement { get; init; } = Placement.Anywhere;

    /// <summary>The most activities in a batch.</summary>
    public int MaxBatch { get; init; } = Batch.MaxItems;
}
