namespace Swarm.Core.Queries;

/// <summary>The activities of a campaign that make no progress for one cause.</summary>
/// <param name="Cause">What they wait for. It is equal for like stalls of different campaigns.</param>
/// <param name="First">The first of them.</param>
/// <param name="Name">That activity's name.</param>
/// <param name="Reason">Why it waits, and until when.</param>
/// <param name="Remedy">What ends the wait; empty if it is only queueing.</param>
public sealed record Stall(string Cause, ActivityId First, string Name, string Reason, string Remedy)
{
    /// <summary>How many they are.</summary>
    public int Count { get; init; } = 1;
}
