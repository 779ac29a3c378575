namespace Swarm.Model;

/// <summary>How a campaign refers to files of the submitting machine, and how a user knows them.</summary>
internal static class UserPaths
{
    /// <summary>The reserved folder among the bundled files that stands for the root of that machine.</summary>
    internal const string Folder = ".swarm-files";

    /// <summary>The reserved folder for the copies of the outputs that a campaign's program has read.</summary>
    internal const string SeenFolder = ".swarm-seen";

    /// <summary>The variable of an activity that reads such files in place, as <c>file://</c> inputs.</summary>
    internal const string InPlaceVariable = "SWARM_IN_PLACE";

    /// <summary>A text with the user's own paths in place of such references.</summary>
    internal static string Shown(string text) => text.Replace($"{Folder}/", "/", StringComparison.Ordinal);
}
