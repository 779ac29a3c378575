namespace Swarm.Core.Queries;

/// <summary>The activities of a campaign that make no progress for one cause.</summary>
/// <param name="Cause">What they wait for. It is equal for like stalls of different campaigns.</param>
/// <param name="First">The one whose wait ends first.</param>
/// <param name="Name">That activity's name; empty if the campaign itself waits for its program.</param>
/// <param name="Why">Why it waits, and until when.</param>
/// <param name="Remedy">What ends the wait; empty if it is only queueing.</param>
/// <param name="Facts">Its wait. A lease names the agent or site, and a worker if only that is unreachable.</param>
public sealed record Stall(string Cause, ActivityId First, string Name, string Why, string Remedy, StatusFacts Facts)
{
    /// <summary>The name of that activity's campaign.</summary>
    public string CampaignName { get; init; } = "";

    /// <summary>Why they wait, with the first and the last deadline.</summary>
    public string Reason =>
        EndOf(Last) == EndOf(Facts.Wait) ? Why : $"{Why} (the last of them waits until {Last!.Deadline})";

    /// <summary>How many they are.</summary>
    public int Count { get; init; } = 1;

    /// <summary>The wait that ends last.</summary>
    internal Wait? Last { get; init; } = Facts.Wait;

    /// <summary>Joins two stalls of one cause.</summary>
    public static Stall Merge(Stall one, Stall other) =>
        (EndOf(one.Facts.Wait) <= EndOf(other.Facts.Wait) ? one : other) with
        {
            Count = one.Count + other.Count,
            Last = EndOf(one.Last) < EndOf(other.Last) ? other.Last : one.Last,
        };

    /// <summary>The deadline of a wait; 0 for none.</summary>
    internal static long EndOf(Wait? wait) => wait?.UntilMicros ?? 0;
}
