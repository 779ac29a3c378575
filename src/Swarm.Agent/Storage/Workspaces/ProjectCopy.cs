using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>The copy of a project in a workspace, in which its engine should decide as it does by hand.</summary>
internal sealed class ProjectCopy(Workspace workspace)
{
    private const int MaxListBytes = 64 << 20;
    private const int MaxNamed = 3;
    private const long NanosPerTick = 100;

    private static readonly EnumerationOptions s_all = new() { AttributesToSkip = 0 };

    /// <summary>Gives the private copies among the inputs, and their folders, the times of the originals.</summary>
    internal void RestoreTimes(IReadOnlySet<string> inputs, DateTimeOffset now)
    {
        Dictionary<string, long> times = ReadTimes();

        // Snakemake refuses an output that is older than its input, as it would be if the user's clock were ahead.
        long nowNanos = (now - DateTimeOffset.UnixEpoch - TimeSpan.FromSeconds(2)).Ticks * NanosPerTick;
        long ahead = Math.Max(0, times.Values.DefaultIfEmpty().Max() - nowNanos);
        foreach (string name in inputs.SelectMany(WithParents).Distinct().Where(times.ContainsKey))
        {
            string path = workspace.PathOf(name);
            if (FileCalls.Stat(path, follow: false) is { IsFolder: true } or { IsFile: true, Links: 1 })
            {
                FileCalls.TrySetWriteTime(path, times[name] - ahead);
            }
        }
    }

    /// <summary>The outputs in <see cref="EngineProjects.SummaryFile"/>.</summary>
    internal IEnumerable<string> ReadOutputs() =>
        ReadLines(EngineProjects.SummaryFile).Select(line => line.Split('\t')[0]);

    /// <summary>The project's files that are outputs of this run's rules, whether or not those had to run.</summary>
    internal HashSet<string> ReadTargets()
    {
        HashSet<string> listed = [.. ReadOutputs()];
        return listed.Count == 0 ? []
            : [.. ReadTimes().Keys.Where(name => WithParents(name).Any(listed.Contains)).Union(listed)
                .Select(workspace.PathOf)];
    }

    /// <summary>Removes the links that cannot be results, because they are broken or lead out.</summary>
    /// <returns>A warning that names them; empty if there are none.</returns>
    internal string RemoveStrayLinks(InputLayout inputs)
    {
        string root = FileCalls.RealPath(workspace.Root) ?? workspace.Root;
        string[] stray =
        [
            .. LinksIn(workspace.WorkingDir).Where(link => !inputs.IsInput(link) && !FolderLinks.IsLink(link)
                && !(FileCalls.RealPath(link) is { } real && RefPath.IsWithin(real, root)))
                .Order(StringComparer.Ordinal),
        ];
        Array.ForEach(stray, link => FileCalls.TryDelete(link));
        IEnumerable<string> names = stray.Take(MaxNamed)
            .Select(link => $"'{Printable.Of(Path.GetRelativePath(workspace.WorkingDir, link), 80)}'");
        return stray.Length == 0 ? ""
            : $"{stray.Length} link(s) are no results, because they are broken or lead out of the project: "
                + $"{string.Join(", ", names)}. To keep such a file, copy it";
    }

    private static IEnumerable<string> WithParents(string name)
    {
        for (string? at = name; at is { Length: > 0 }; at = Path.GetDirectoryName(at))
        {
            yield return at;
        }
    }

    // Hidden folders at the top hold no results.
    private IEnumerable<string> LinksIn(string folder) =>
        FileCalls.Stat(folder, follow: false) is not { IsFolder: true } || !FileCalls.MayRead(folder) ? []
        : Directory.EnumerateFileSystemEntries(folder, "*", s_all)
            .Where(path => folder != workspace.WorkingDir || Path.GetFileName(path)[0] != '.')
            .SelectMany(path => FileCalls.Stat(path, follow: false) is { IsLink: true } ? [path] : LinksIn(path));

    private Dictionary<string, long> ReadTimes()
    {
        Dictionary<string, long> times = [];
        foreach (string line in ReadLines(EngineProjects.TimesFile))
        {
            if (line.Split('\t', 2) is [var text, var name]
                && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long nanos))
            {
                times[name] = nanos;
            }
        }

        return times;
    }

    // A program may have put a link or a pipe in a list's place.
    private IEnumerable<string> ReadLines(string name) =>
        FileCalls.Stat(workspace.PathOf(name), follow: false) is { IsFile: true, SizeBytes: <= MaxListBytes }
            ? File.ReadLines(workspace.PathOf(name)) : [];
}
