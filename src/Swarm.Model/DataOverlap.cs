namespace Swarm.Model;

/// <summary>Tells whether two references may name some of the same data.</summary>
internal static class DataOverlap
{
    /// <summary>Compares two references as they are written. Replay depends on it.</summary>
    /// <remarks>
    /// Agents have aliases and tags, so equal paths count as the same data at any agent. An absolute path may be
    /// another name for any path below a root.
    /// </remarks>
    internal static bool Overlap(DataRef one, DataRef other) => (one, other) switch
    {
        (DataRef.Output left, DataRef.Output right) => left.Activity == right.Activity,
        (DataRef.At left, DataRef.At right) => left.IsAbsolute != right.IsAbsolute || Overlap(left.Path, right.Path),
        (DataRef.Relative left, DataRef.Relative right) => Overlap(left.Path, right.Path),
        (DataRef.Uri left, DataRef.Uri right) => Overlap(left.Rest.TrimEnd('/'), right.Rest.TrimEnd('/')),
        _ => false,
    };

    /// <summary>The folder that holds a reference of a body for every item; otherwise the reference itself.</summary>
    internal static DataRef ForAnyItem(DataRef data) => data switch
    {
        DataRef.At at => at with { Path = ForAnyItem(at.Path) },
        DataRef.Relative relative => relative with { Path = ForAnyItem(relative.Path) },
        DataRef.Uri uri => uri with { Rest = ForAnyItem(uri.Rest) },
        _ => data,
    };

    private static string ForAnyItem(string path) => Placeholders.Any.Match(path) is { Success: true } item
        ? path[..Math.Max(0, path.LastIndexOf('/', item.Index))] : path;

    private static bool Overlap(string one, string other) =>
        RefPath.IsWithin(one, other) || RefPath.IsWithin(other, one);
}
