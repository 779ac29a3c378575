using System.Text.RegularExpressions;

namespace Swarm.Sdk.Wire;

/// <summary>The places of results in a run's blocks, and of the activities that were left out of it.</summary>
/// <param name="places">Their paths, in which a placeholder stands for any item.</param>
internal sealed class PendingPlaces(IReadOnlyCollection<string> places)
{
    private readonly HashSet<string> _fixed = [.. places];

    private readonly Regex[] _patterns =
    [
        .. places.Where(place => Placeholders.Any.IsMatch(place)).Select(place => new Regex(
            $@"\A{string.Join(".*", Placeholders.Any.Replace(place, "\0").Split('\0').Select(Regex.Escape))}(/|\z)",
            RegexOptions.NonBacktracking | RegexOptions.Singleline)),
    ];

    /// <summary>Whether a path of the results folder is at or below one of them.</summary>
    internal bool Contains(string path) => RefPath.WithFolders(path).Append("").Any(_fixed.Contains)
        || _patterns.Any(pattern => pattern.IsMatch(path));
}
