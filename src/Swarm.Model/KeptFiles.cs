namespace Swarm.Model;

/// <summary>
/// The rule for every destination: Swarm replaces a file only if its own record shows that it put that content there.
/// It keeps any other file in a hidden folder beside it, and tells the user where.
/// </summary>
internal static class KeptFiles
{
    /// <summary>That folder. Globs, inputs and triggers skip it.</summary>
    internal const string Folder = ".swarm-old";

    private const int MaxNamed = 3;
    private const int MaxPathLength = 300;

    /// <summary>The place for a file, by its path or URL.</summary>
    /// <param name="path">The file.</param>
    /// <param name="reason">The name of a subfolder, such as the id of the campaign that needs the path.</param>
    internal static string PlaceOf(string path, string reason)
    {
        int name = path.LastIndexOfAny(['/', Path.DirectorySeparatorChar]) + 1;
        return $"{path[..name]}{Folder}/{reason}/{path[name..]}";
    }

    /// <summary>The first such place that is not taken.</summary>
    internal static string FreePlaceOf(string path, string reason, Func<string, bool> isTaken) =>
        Enumerable.Range(1, int.MaxValue).Select(number => PlaceOf(path, number == 1 ? reason : $"{reason}.{number}"))
            .First(place => !isTaken(place));

    /// <summary>The warning that names the new places of kept files; empty for none.</summary>
    internal static string WarningOf(IReadOnlyCollection<string> places)
    {
        if (places.Count == 0)
        {
            return "";
        }

        IEnumerable<string> named = places.Order(StringComparer.Ordinal).Take(MaxNamed)
            .Select(place => $"'{Printable.Of(place, MaxPathLength)}'");
        return $"{places.Count} file(s) in the way were edited or not written by Swarm, and are kept as "
            + string.Join(", ", named) + (places.Count > MaxNamed ? " and so on" : "");
    }
}
