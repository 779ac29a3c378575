using System.Text;
using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>The fingerprints of what a campaign program is compiled from.</summary>
/// <param name="Own">That of the campaign file.</param>
/// <param name="Others">That of its includes, the build files and the build's arguments.</param>
/// <param name="NeedsDotnetRun">Whether it may depend on more, which only <c>dotnet run</c> knows.</param>
internal sealed record CampaignSources(string Own, string Others, bool NeedsDotnetRun)
{
    // What MSBuild and NuGet read from a file's folder and from those above it.
    private static readonly string[] s_buildFiles =
    [
        "global.json", "Directory.Build.props", "Directory.Build.targets", "Directory.Build.rsp",
        "Directory.Packages.props", "MSBuild.rsp", "nuget.config", "NuGet.config", "NuGet.Config",
    ];

    // The depth bounds the search in a folder of data.
    private static readonly EnumerationOptions s_nearby = new() { RecurseSubdirectories = true, MaxRecursionDepth = 2 };

    /// <summary>Reads a campaign file and the files that are compiled with it.</summary>
    internal static CampaignSources Of(string file, IEnumerable<string> buildArguments)
    {
        string source = File.ReadAllText(file);
        string beside = Path.GetDirectoryName(file)!;
        List<string> others = [.. buildArguments];
        for (string? above = beside; above is not null; above = Path.GetDirectoryName(above))
        {
            others.AddRange(s_buildFiles.Select(name => ContentOf(Path.Combine(above, name))));
        }

        AddIncludes(
            file,
            source,
            [file],
            (path, content) => others.AddRange([path, content]),
            () => others.Add(Guid.NewGuid().ToString()));

        // A new time can cause a build, but an old one never prevents it.
        return new CampaignSources(
            HashOf($"{File.GetLastWriteTimeUtc(file).Ticks} {source}"),
            HashOf(string.Join('\0', others)),
            BuildSettings.LaunchProfileOf(file) is not null || DirectivesOf(source).Any());
    }

    /// <summary>The paths and texts of a campaign file and its includes.</summary>
    internal static List<(string Path, string Text)> TextsOf(string file)
    {
        List<(string Path, string Text)> texts = [(file, ContentOf(file))];
        AddIncludes(file, texts[0].Text, [file], (path, text) => texts.Add((path, text)), () => { });
        return texts;
    }

    /// <summary>Whether a campaign file, an include, or a file near a project seems to declare parameters.</summary>
    internal static bool DeclaresParameters(string file)
    {
        string path = Path.GetFullPath(file);
        IEnumerable<string> texts = ProgramFile.IsProject(path) && File.Exists(path)
            ? Directory.EnumerateFiles(Path.GetDirectoryName(path)!, "*.cs", s_nearby).Select(one => ContentOf(one))
            : TextsOf(path).Select(one => one.Text);
        return texts.Any(text => text.Contains(".Parameter(", StringComparison.Ordinal)
            || text.Contains(".Parameter<", StringComparison.Ordinal));
    }

    internal static string HashOf(string text) => Digest.Of(Encoding.UTF8.GetBytes(text)).ToString();

    /// <summary>The text of a file; empty if it is missing, unreadable or too long.</summary>
    internal static string ContentOf(string path, long maxBytes = long.MaxValue)
    {
        try
        {
            return new FileInfo(path) is { Exists: true, Length: > 0 and var size } && size <= maxBytes
                ? File.ReadAllText(path) : "";
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // The build reports it, if it needs the file.
            return "";
        }
    }

    private static IEnumerable<string> DirectivesOf(string source) => source.Split('\n')
        .Select(line => line.Trim())
        .Where(line => line.StartsWith("#:", StringComparison.Ordinal));

    private static void AddIncludes(
        string file, string source, HashSet<string> seen, Action<string, string> add, Action addUnknown)
    {
        foreach (string directive in DirectivesOf(source))
        {
            if (directive.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries)
                is not ["#:include" or "#:ref", var pattern])
            {
                continue;
            }

            if (pattern.Contains("$(", StringComparison.Ordinal))
            {
                // Only MSBuild can tell which files these are, so they count as changed.
                addUnknown();
                continue;
            }

            foreach (string included in FilesOf(pattern, Path.GetDirectoryName(file)!).Where(seen.Add))
            {
                string content = ContentOf(included);
                add(included, content);
                AddIncludes(included, content, seen, add, addUnknown);
            }
        }
    }

    // With a wildcard in a folder's name, it finds more files than MSBuild does.
    private static string[] FilesOf(string pattern, string folder)
    {
        pattern = pattern.Trim('"').Replace('\\', '/');
        int wildcard = pattern.AsSpan().IndexOfAny('*', '?');
        if (wildcard < 0)
        {
            return [Path.GetFullPath(pattern, folder)];
        }

        int end = pattern.LastIndexOf('/', wildcard) + 1;
        string start = Path.GetFullPath(Path.Combine(folder, pattern[..end]));
        EnumerationOptions options = new()
        {
            RecurseSubdirectories = pattern.IndexOf('/', wildcard) >= 0,
            AttributesToSkip = FileAttributes.None,
        };
        return Directory.Exists(start)
            ? [.. Directory.EnumerateFiles(start, Path.GetFileName(pattern), options).Order(StringComparer.Ordinal)]
            : [];
    }
}
