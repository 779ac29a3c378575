namespace Swarm.EndToEndTests.Histories;

/// <summary>A line that a command wrote outside the swarm when it started.</summary>
/// <param name="Activity">The activity's name.</param>
/// <param name="Seen">A checksum of its item and inputs.</param>
/// <param name="Agent">The agent that ran it.</param>
internal sealed record Witness(string Activity, string Seen, string Agent)
{
    /// <summary>Follows the activity's name in the line for work that its checkpoint has saved.</summary>
    internal const string SavedSuffix = "/saved";

    /// <summary>Returns the lines of a folder's witness file, and deletes it.</summary>
    internal static Witness[] Take(string outside)
    {
        string file = Path.Combine(outside, "witness");
        string[] lines = File.Exists(file) ? File.ReadAllLines(file) : [];
        File.Delete(file);
        return [.. lines.Select(line => line.Split(' ')).Select(words => new Witness(words[0], words[1], words[2]))];
    }
}
