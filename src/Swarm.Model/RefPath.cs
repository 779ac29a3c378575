namespace Swarm.Model;

/// <summary>Paths inside data references. Segments are separated by '/', and a path cannot escape its root.</summary>
public static class RefPath
{
    /// <summary>The longest path in characters.</summary>
    public const int MaxLength = 1024;

    /// <summary>The folder below an agent's root that holds one folder per campaign, named by its id.</summary>
    public const string Campaigns = "campaigns";

    private const int MaxSegmentLength = 255;

    /// <summary>Removes '.', '..' and empty segments.</summary>
    /// <exception cref="FormatException">The path escapes its root, is too long or has control characters.</exception>
    public static string Normalize(string path, string shownAs)
    {
        RefuseControls(path, shownAs);
        if (path.Length > MaxLength)
        {
            throw new FormatException($"'{Printable.Of(shownAs, 60)}' is longer than {MaxLength} characters");
        }

        // Nearly every path is in this form already, and a large campaign has millions.
        if (path.Length <= MaxSegmentLength && path is not (['/' or '.', ..] or [.., '/'])
            && !path.Contains("//", StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal))
        {
            return path;
        }

        List<string> segments = [];
        foreach (string segment in path.Split('/'))
        {
            if (segment == "..")
            {
                if (segments.Count == 0)
                {
                    throw new FormatException($"'{Printable.Of(shownAs)}' leaves its root; remove the '..'");
                }

                segments.RemoveAt(segments.Count - 1);
            }
            else if (segment.Length > MaxSegmentLength)
            {
                throw new FormatException(
                    $"'{Printable.Of(shownAs, 60)}' has a name longer than {MaxSegmentLength} characters");
            }
            else if (segment.Length > 0 && segment != ".")
            {
                segments.Add(segment);
            }
        }

        return string.Join('/', segments);
    }

    /// <summary>Whether a path is non-empty, normalized and below its root.</summary>
    public static bool IsPlain(string path)
    {
        try
        {
            return path.Length > 0 && Normalize(path, path) == path;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>
    /// Selects the files at or below a path. If there are none, selects the files whose path ends with it.
    /// </summary>
    public static IReadOnlyList<T> Meant<T>(IEnumerable<T> files, Func<T, string> pathOf, string path)
    {
        T[] all = [.. files];
        T[] there = [.. all.Where(file => IsWithin(pathOf(file), path))];
        return there.Length > 0
            ? there : [.. all.Where(file => pathOf(file).EndsWith("/" + path, StringComparison.Ordinal))];
    }

    /// <summary>The last segment.</summary>
    public static string BaseName(string path) => path[(path.LastIndexOf('/') + 1)..];

    /// <summary>Joins two paths; either may be empty.</summary>
    public static string Join(string root, string path) =>
        path.Length == 0 ? root : root.Length == 0 ? path : $"{root}/{path}";

    /// <summary>Whether a path equals the root or is below it.</summary>
    public static bool IsWithin(string path, string root) =>
        root.Length == 0 || path == root
        || (path.Length > root.Length && path[root.Length] == '/' && path.StartsWith(root, StringComparison.Ordinal));

    /// <summary>A path, and then each folder that contains it.</summary>
    internal static IEnumerable<string> WithFolders(string path)
    {
        for (int end = path.Length; end > 0; end = path.LastIndexOf('/', end - 1))
        {
            yield return path[..end];
        }
    }

    internal static void RefuseControls(string path, string shownAs)
    {
        if (Names.HasControl(path))
        {
            throw new FormatException($"'{Printable.Of(shownAs)}' contains a control character");
        }
    }
}
