namespace Swarm.Agent.Platform;

/// <summary>Resolves and creates paths below a root, rejecting escapes through '..' or symbolic links.</summary>
internal static class SafePath
{
    /// <summary>The real path of an entry below the root; null if it does not exist.</summary>
    /// <exception cref="SwarmException">The path escapes the root.</exception>
    internal static string? Find(string root, string path)
    {
        Check(path);
        string place = Path.Combine(root, path);
        return FileCalls.RealPath(place) is { } real && FileCalls.RealPath(root) is { } realRoot
            ? RefPath.IsWithin(real, realRoot) ? real : throw Escape(path)
            : null;
    }

    /// <summary>Creates the parent directories of a path below the root and returns its full path.</summary>
    /// <exception cref="SwarmException">The path escapes the root, or a parent is a file.</exception>
    internal static string Prepare(string root, string path)
    {
        Check(path);
        Directory.CreateDirectory(root);
        string folder = FileCalls.RealPath(root) ?? root;
        string realRoot = folder;
        string[] segments = path.Split('/');
        foreach (string segment in segments.AsSpan(0, segments.Length - 1))
        {
            folder = Enter(Path.Combine(folder, segment), path);
            if (!RefPath.IsWithin(folder, realRoot))
            {
                throw Escape(path);
            }
        }

        return Path.Combine(folder, segments[^1]);
    }

    /// <summary>Requires a normalized relative path without <c>..</c>, empty segments or control characters.</summary>
    /// <exception cref="SwarmException">The path is invalid.</exception>
    internal static void Check(string path)
    {
        try
        {
            if (path.Length > 0 && RefPath.Normalize(path, path) == path)
            {
                return;
            }
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.BadReference, bad.Message, bad);
        }

        throw new SwarmException(
            ErrorCode.BadReference,
            $"'{Printable.Of(path)}' is not a normalized path; write it without '.', '..' and doubled '/'");
    }

    private static string Enter(string folder, string path)
    {
        FileStat? facts = FileCalls.Stat(folder, follow: false);
        if (facts is null)
        {
            Directory.CreateDirectory(folder);
            return folder;
        }

        string? real = facts.Value.IsLink ? FileCalls.RealPath(folder) : folder;
        return real is not null && FileCalls.Stat(real, follow: false) is { IsFolder: true }
            ? real
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(path)}' goes through '{Printable.Of(folder)}', which is not a folder");
    }

    private static SwarmException Escape(string path) =>
        new(ErrorCode.BadReference, $"'{Printable.Of(path)}' leads out of its root; use a path that stays below it");
}
