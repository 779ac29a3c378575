namespace Swarm.Core.Queries;

/// <summary>The activities of a campaign that make no progress for one cause.</summary>
/// <param name="Cause">What they wait for. It is equal for like stalls of different campaigns.</param>
/// <param name="First">The one whose wait ends first.</param>
/// <param name="Name">That activity's name.</param>
/// <param name="Why">Why it waits, and until when.</param>
/// <param name="Remedy">What ends the wait; empty if it is only queueing.</param>
public sealed record Stall(string Cause, ActivityId First, string Name, string Why, string Remedy)
{
    private const string UntilMark = "waiting until ";
    private const string TimeShape = "yyyy-mm-dd hh:mm:ss UTC";

    /// <summary>The name of that activity's campaign.</summary>
    public string CampaignName { get; init; } = "";

    /// <summary>Why they wait, with the first and the last deadline.</summary>
    public string Reason =>
        LastUntil == UntilIn(Why) ? Why : $"{Why} (the last of them waits until {LastUntil})";

    /// <summary>How many they are.</summary>
    public int Count { get; init; } = 1;

    internal string LastUntil { get; init; } = UntilIn(Why);

    /// <summary>Joins two stalls of one cause.</summary>
    public static Stall Merge(Stall one, Stall other) =>
        (string.CompareOrdinal(UntilIn(one.Why), UntilIn(other.Why)) <= 0 ? one : other) with
        {
            Count = one.Count + other.Count,
            LastUntil = string.CompareOrdinal(one.LastUntil, other.LastUntil) < 0 ? other.LastUntil : one.LastUntil,
        };

    /// <summary>The deadline in a note, which sorts as text; empty for none.</summary>
    internal static string UntilIn(string note) =>
        note.IndexOf(UntilMark, StringComparison.Ordinal) is >= 0 and int at
        && at + UntilMark.Length + TimeShape.Length <= note.Length
            ? note.Substring(at + UntilMark.Length, TimeShape.Length) : "";
}
