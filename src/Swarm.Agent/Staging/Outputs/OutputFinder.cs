using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>Finds an attempt's outputs in its workspace: the declared ones and those that patterns match.</summary>
internal sealed class OutputFinder(Workspace workspace, InputLayout inputs)
{
    private const int MaxNamed = 10;
    private const int MaxScanned = 100_000;
    private const string Wildcards = "*?[";

    private static readonly string[] s_mapOptions = ["each", "count", "elements"];
    private static readonly EnumerationOptions s_allBelow = new()
    {
        RecurseSubdirectories = true,
        IgnoreInaccessible = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private readonly ActivitySpec _spec = workspace.Order.Spec;
    private readonly TreeWalk _walk = new(workspace.Root, ErrorCode.OutputRejected) { FindsEmptyFolders = true };

    private HashSet<string> Targets =>
        field ??= EngineProjects.IsProject(_spec) ? new ProjectCopy(workspace).ReadTargets() : [];

    /// <summary>The files and empty folders, by their paths in the manifest.</summary>
    /// <exception cref="SwarmException">A required output is missing, or one has an unsupported file type.</exception>
    internal Dictionary<string, FoundFile> Find()
    {
        if (_spec.OutputDirectory is not null && HasEntries(workspace.PathOf("@outputdir"))
            && !HasEntries(workspace.OutputDir))
        {
            throw new SwarmException(
                ErrorCode.OutputMissing,
                "it made a folder named '@outputdir' in place of the link to its output folder, which starts empty; "
                + "leave that link, or write to $SWARM_OUTPUTDIR");
        }

        ILookup<bool, OutputPlace> exist = workspace.Outputs.Select(Locate)
            .ToLookup(place => FileCalls.Stat(place.WorkPath, follow: true) is not null);
        if (inputs.Mounts.Any(mount => mount.Source != mount.Target) && exist[false]
            .FirstOrDefault(place => FileCalls.Stat(place.WorkPath, follow: false) is { IsLink: true }) is { } link)
        {
            throw new SwarmException(
                ErrorCode.OutputMissing,
                $"the command did not create '{Printable.Of(link.Ref.ToString())}', but only a link into a read-only "
                + "folder or to nothing; copy the file instead");
        }

        (OutputPattern Pattern, (string Path, FoundFile File)[] Files)[] matched =
            [.. _spec.OutputPatterns.Select(pattern => (pattern, Match(pattern).ToArray()))];
        RefuseMissing(
            [.. exist[false].Where(place => !_spec.OptionalOutputs.Contains(place.Ref)).Select(place => place.Ref)],
            [.. matched.Where(one => !one.Pattern.IsOptional && one.Files.Length == 0)
                .Select(one => one.Pattern.Glob)]);

        Dictionary<string, FoundFile> found = new(StringComparer.Ordinal);
        foreach ((string path, FoundFile file) in exist[true]
            .SelectMany(place => Walk(place.WorkPath, place.Ref.BaseName, below => IsStagedIn(place, below)))
            .Concat(matched.SelectMany(one => one.Files)))
        {
            found.TryAdd(path, file);
        }

        return found;
    }

    /// <summary>A required output or pattern that has no file; null if there is none.</summary>
    internal string? FirstMissing() => workspace.Outputs.Select(Locate)
        .Where(place => !_spec.OptionalOutputs.Contains(place.Ref)
            && FileCalls.Stat(place.WorkPath, follow: true) is null)
        .Select(place => place.Ref.ToString())
        .Concat(_spec.OutputPatterns.Where(one => !one.IsOptional && !Match(one).Any()).Select(one => one.Glob))
        .FirstOrDefault();

    private static string Quoted(IEnumerable<string> names) =>
        string.Join(", ", names.Select(name => $"'{Printable.Of(name)}'"));

    // A plugin is told where to put an output for AGENT://path. A command leaves it beside its other outputs.
    private OutputPlace Locate(OutputPlace place) =>
        place.Ref is DataRef.At { BaseName: { Length: > 0 } name } && !Path.Exists(place.WorkPath)
        && Path.Combine(workspace.OutputDir, name) is var beside && Path.Exists(beside) && IsOwn(beside)
        && !(Directory.Exists(beside) && Directory.EnumerateFiles(beside, "*", s_allBelow).Any(inputs.IsInput))
            ? place with { WorkPath = beside } : place;

    private IEnumerable<(string Path, FoundFile File)> Walk(string start, string name, Predicate<string> skips) =>
        _walk.Files(start, skips).Select(file => (RefPath.Join(name, file.RelativePath), file));

    private IEnumerable<(string Path, FoundFile File)> Match(OutputPattern pattern)
    {
        foreach (string match in new OutputGlob(pattern.Glob).Find(workspace.OutputDir))
        {
            string full = Path.Combine(workspace.OutputDir, match);
            if (!IsOwn(full))
            {
                continue;
            }

            foreach ((string Path, FoundFile File) file
                in Walk(full, match, below => !IsOwn(RefPath.Join(full, below))))
            {
                RefuseClash(match.Split('/')[0], pattern);
                yield return file;
            }
        }
    }

    private static bool HasEntries(string folder) =>
        Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any();

    // An output directory can contain the working directory, as when it has the name of its activity.
    private bool IsStagedIn(OutputPlace place, string below) => _spec.OutputDirectory is not null
        && place.WorkPath == workspace.OutputDir && RefPath.IsWithin(workspace.WorkingDir, place.WorkPath)
        && _spec.Plugin != "transfer" && !IsOwn(RefPath.Join(place.WorkPath, below));

    // Whether the activity's program created it, or its engine found it up to date.
    private bool IsOwn(string path) => (!inputs.IsInput(path) || Targets.Contains(path)) && !FolderLinks.IsLink(path)
        && !inputs.Mounts.Any(mount => mount.Target == path)
        && !(path == workspace.PathOf(ActivityContext.ElementsFile) && s_mapOptions.Any(_spec.Options.ContainsKey));

    private void RefuseClash(string top, OutputPattern pattern)
    {
        if (workspace.OutputNamed(top) is { } declared
            && declared.WorkPath != Path.Combine(workspace.OutputDir, top))
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"the pattern '{Printable.Of(pattern.Glob)}' matches '{Printable.Of(top)}', which is also the name of "
                + $"the output '{Printable.Of(declared.Ref.ToString())}'; rename one of them");
        }
    }

    private void RefuseMissing(DataRef[] outputs, string[] patterns)
    {
        if (outputs.Length + patterns.Length == 0)
        {
            return;
        }

        string[] names = [.. outputs.Select(output => output.ToString())];
        string what = string.Join(" or ", new[]
        {
            names.Length > 0 ? Quoted(names) : null,
            patterns.Length > 0 ? $"a file that matches {Quoted(patterns)}" : null,
        }.OfType<string>());
        string remedy = names.Any(name => name.AsSpan().ContainsAny(Wildcards))
            ? "Writes takes a name literally: use .WritesMatching(...) for a pattern"
            : names.Length > 0 ? "correct the name, or use .MayWrite(...) for an optional output"
            : "correct the pattern, or pass optional: true";
        string created = Created();
        throw new SwarmException(
            ErrorCode.OutputMissing, $"the command succeeded but did not create {what}; {remedy}\n{created}")
        {
            Facts = StatusFacts.None.WithOutput(created),
        };
    }

    private string Created()
    {
        string[] files =
        [
            .. workspace.WorkFolders.SelectMany(folder => Directory.EnumerateFiles(folder, "*", s_allBelow))
                .Take(MaxScanned).Where(IsOwn).Select(path => Path.GetRelativePath(workspace.OutputDir, path))
                .OrderBy(path => path.Count(c => c == '/')).ThenBy(path => path, StringComparer.Ordinal),
        ];
        string more = files.Length > MaxNamed ? $" and {files.Length - MaxNamed} more" : "";
        return files.Length == 0 ? "it created no file" : $"it created {Quoted(files.Take(MaxNamed))}{more}";
    }
}
