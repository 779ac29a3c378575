using System.IO.Enumeration;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Splits a user's folder with links that lead out of it, such as a folder of linked reads. An agent does not follow
/// such a link by itself, so each becomes an input of its own.
/// </summary>
internal sealed class LinkedFolders
{
    private readonly Dictionary<string, string[]> _parts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _bytes = new(StringComparer.Ordinal);

    /// <summary>The paths below a file or folder that make it up; one empty path if it can be read whole.</summary>
    internal string[] PartsOf(string path) =>
        _parts.TryGetValue(path, out string[]? known) ? known : _parts[path] = [.. Split(RealPaths.Of(path), [])];

    /// <summary>The size of a file or folder, with what its links lead to.</summary>
    internal long BytesOf(string path) => _bytes.TryGetValue(path, out long known) ? known
        : _bytes[path] = PartsOf(path).Sum(part => Measure(RealPaths.Of(Path.Join(path, part))));

    private static long Measure(string real) => File.Exists(real) ? new FileInfo(real).Length
        : !Directory.Exists(real) ? 0
        : new FileSystemEnumerable<long>(
            real,
            (ref entry) => entry.IsDirectory ? 0 : entry.Length,
            new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })
            .Sum();

    // A folder that contains itself is left whole, for the agent to refuse.
    private static IEnumerable<string> Split(string real, string[] above) =>
        !Directory.Exists(real) || above.Contains(real) || !LeadsOut(real) ? [""] :
            from entry in Directory.GetFileSystemEntries(real).Order(StringComparer.Ordinal)
            where Path.GetFileName(entry) != Wire.ResultRecord.FileName
            from part in Split(RealPaths.Of(entry), [.. above, real])
            select RefPath.Join(Path.GetFileName(entry), part);

    private static bool LeadsOut(string folder) => new FileSystemEnumerable<string>(
        folder,
        (ref entry) => entry.ToFullPath(),
        new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
    {
        ShouldIncludePredicate = (ref entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
    }.Any(link => !RefPath.IsWithin(RealPaths.Of(link), folder));
}
