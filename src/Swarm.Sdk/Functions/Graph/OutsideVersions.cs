using System.Diagnostics;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Tells reuse when the files change that functions open in place, by an absolute path.</summary>
internal sealed class OutsideVersions
{
    private const int DigestLength = 32;
    private const int MaxFiles = 100_000;
    private const long MaxHashedBytes = 64L << 20;

    private readonly Dictionary<string, (long At, string Version)> _known = [];

    /// <summary>A text that changes with the files at the absolute ones of some paths; empty if there are none.</summary>
    internal string Of(IEnumerable<NamedPath> paths) =>
        string.Concat(paths.Where(one => one.IsAbsolute).OrderBy(one => one.Name, StringComparer.Ordinal).Select(Of)
            .Distinct()) is [_, ..] all ? $"{CodeNode.DigestOf(new(all))}"[^DigestLength..] : "";

    // A folder that is too large to compare always counts as changed.
    private static string Read(FileInfo[]? files)
    {
        bool isSmall = files?.Sum(file => file.Exists ? file.Length : 0) <= MaxHashedBytes;
        return files is [] ? "" : files is null ? $"{Guid.NewGuid()}"
            : $"{CodeNode.DigestOf(new(string.Join('\0', files.Select(file => VersionOf(file, isSmall)))))}";
    }

    // A pipe has no length, and reading it would block.
    private static string VersionOf(FileInfo file, bool byContent)
    {
        try
        {
            return file is not { Exists: true, Length: > 0 } ? $"{file}"
                : byContent ? $"{file} {Digest.Of(File.ReadAllBytes(file.FullName))}"
                : $"{file} {file.Length} {file.LastWriteTimeUtc.Ticks}";
        }
        catch (Exception unreadable) when (byContent && unreadable is IOException or UnauthorizedAccessException)
        {
            return VersionOf(file, byContent: false);
        }
    }

    // The program may have changed a file before it added a further step.
    private string Of(NamedPath path) => (_known.GetValueOrDefault(path.Name) is var known && known.At > path.FoundAt
        ? known : _known[path.Name] = (Stopwatch.GetTimestamp(), Read(path.List(MaxFiles)))).Version;
}
