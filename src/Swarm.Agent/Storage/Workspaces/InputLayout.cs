using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>Which files of a workspace are inputs, and which of those its programs see through a mount.</summary>
internal sealed class InputLayout(Workspace workspace, IReadOnlyList<InputMount> mounts)
{
    private const string InputsFile = "inputs.json";
    private const string VersionsFile = "input-versions.json";
    private const string Filled = "filled";

    private Dictionary<string, string>? _versions;

    internal Workspace Workspace => workspace;

    /// <summary>The read-only mounts that the programs need.</summary>
    internal IReadOnlyList<InputMount> Mounts => mounts;

    private IEnumerable<string>? Paths { get; init; }

    // Most attempts never ask, and may have many files.
    private HashSet<string> Inputs =>
        field ??= Paths?.ToHashSet() ?? Read(InputsFile, WorkspaceJson.Default.HashSetString) ?? [];

    /// <summary>Records the input files that have been placed, by their paths from the working directory.</summary>
    /// <remarks>The files of a project first get their times back.</remarks>
    internal static InputLayout Record(
        Workspace workspace, IReadOnlyList<InputMount> mounts, IEnumerable<string> paths, DateTimeOffset now)
    {
        InputLayout layout = new(workspace, mounts) { Paths = paths };
        ActivitySpec spec = workspace.Order.Spec;
        if (spec is { OutputPatterns.Count: > 0 } or { OutputDirectory: not null }
            || spec.Plugin is not ("shell" or "transfer" or "noop" or FunctionCalls.Plugin))
        {
            // Inputs are no matches and no leftovers, also when a restarted agent collects the outputs of a batch job.
            File.WriteAllBytes(
                Path.Combine(workspace.Root, InputsFile),
                JsonSerializer.SerializeToUtf8Bytes(layout.Inputs, WorkspaceJson.Default.HashSetString));
        }

        if (EngineProjects.IsProject(spec))
        {
            new ProjectCopy(workspace).RestoreTimes(layout.Inputs, now);
            File.WriteAllBytes(
                Path.Combine(workspace.Root, VersionsFile),
                JsonSerializer.SerializeToUtf8Bytes(
                    layout.Inputs.Select(path => (path, Version: VersionOf(workspace.PathOf(path))))
                        .Where(one => one.Version != Filled).ToDictionary(),
                    WorkspaceJson.Default.DictionaryStringString));
        }

        return layout;
    }

    /// <summary>The layout of input files that have been recorded already, if their paths are known.</summary>
    internal static InputLayout Of(Workspace workspace, IReadOnlyList<InputMount> mounts, IEnumerable<string> paths) =>
        new(workspace, mounts) { Paths = paths.Any() ? paths : null };

    /// <summary>Whether an absolute path is that of an input file, as this or an earlier process recorded.</summary>
    /// <remarks>A project may hold the outputs of an earlier run. Those that its engine replaces are none.</remarks>
    internal bool IsInput(string path)
    {
        string name = Path.GetRelativePath(workspace.WorkingDir, path);
        return EngineProjects.IsProject(workspace.Order.Spec)
            ? (_versions ??= Read(VersionsFile, WorkspaceJson.Default.DictionaryStringString) ?? [])
                .TryGetValue(name, out string? staged) && staged == VersionOf(path)
            : Inputs.Contains(name);
    }

    /// <summary>Whether an absolute path lies in a mount.</summary>
    internal bool IsMounted(string path) => mounts.Any(mount => RefPath.IsWithin(path, mount.Target));

    /// <summary>Where the agent itself finds a file that programs see below the working directory.</summary>
    internal string SourceOf(string path) => workspace.PathOf(path) is var full
        && mounts.FirstOrDefault(mount => RefPath.IsWithin(full, mount.Target)) is { } mounted
            ? mounted.Source + full[mounted.Target.Length..] : full;

    // The change time is left out, because a new hard link changes it.
    private static string VersionOf(string path) => FileCalls.Stat(path, follow: false) switch
    {
        { IsFolder: true } => Directory.EnumerateFileSystemEntries(path).Any() ? Filled : "empty",
        { } file => $"{file.Inode} {file.SizeBytes} {file.WrittenNanos}",
        null => "",
    };

    private T? Read<T>(string file, JsonTypeInfo<T> type)
        where T : class
    {
        string path = Path.Combine(workspace.Root, file);
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), type) : null;
        }
        catch (JsonException damaged)
        {
            throw new IOException($"'{path}' is damaged", damaged);
        }
    }
}
