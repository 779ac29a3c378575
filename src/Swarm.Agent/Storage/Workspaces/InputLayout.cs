using System.Text.Json;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>Which files of a workspace are inputs, and which of those its programs see through a mount.</summary>
internal sealed class InputLayout(Workspace workspace, IReadOnlyList<InputMount> mounts)
{
    private const string InputsFile = "inputs.json";

    private HashSet<string>? _inputs;

    internal Workspace Workspace => workspace;

    /// <summary>The read-only mounts that the programs need.</summary>
    internal IReadOnlyList<InputMount> Mounts => mounts;

    /// <summary>Records the input files that have been placed, by their paths from the working directory.</summary>
    internal static InputLayout Record(Workspace workspace, IReadOnlyList<InputMount> mounts, IEnumerable<string> paths)
    {
        HashSet<string> inputs = new(paths, StringComparer.Ordinal);
        if (workspace.Order.Spec is { OutputPatterns.Count: > 0 } or { OutputDirectory: not null })
        {
            // Patterns leave inputs out, also when a restarted agent collects the outputs of a batch job.
            File.WriteAllBytes(
                Path.Combine(workspace.Root, InputsFile),
                JsonSerializer.SerializeToUtf8Bytes(inputs, WorkspaceJson.Default.HashSetString));
        }

        return new InputLayout(workspace, mounts) { _inputs = inputs };
    }

    /// <summary>The layout of input files that have been recorded already, if their paths are known.</summary>
    internal static InputLayout Of(Workspace workspace, IReadOnlyList<InputMount> mounts, IEnumerable<string> paths) =>
        new(workspace, mounts) { _inputs = paths.ToHashSet() is { Count: > 0 } known ? known : null };

    /// <summary>Whether an absolute path is that of an input file, as this or an earlier process recorded.</summary>
    internal bool IsInput(string path) =>
        (_inputs ??= ReadInputs()).Contains(Path.GetRelativePath(workspace.WorkingDir, path));

    /// <summary>Whether an absolute path lies in a mount.</summary>
    internal bool IsMounted(string path) => mounts.Any(mount => RefPath.IsWithin(path, mount.Target));

    /// <summary>Where the agent itself finds a file that programs see below the working directory.</summary>
    internal string SourceOf(string path) => workspace.PathOf(path) is var full
        && mounts.FirstOrDefault(mount => RefPath.IsWithin(full, mount.Target)) is { } mounted
            ? mounted.Source + full[mounted.Target.Length..] : full;

    private HashSet<string> ReadInputs()
    {
        string path = Path.Combine(workspace.Root, InputsFile);
        try
        {
            return File.Exists(path)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(path), WorkspaceJson.Default.HashSetString) ?? [] : [];
        }
        catch (JsonException damaged)
        {
            throw new IOException($"'{path}' is damaged", damaged);
        }
    }
}
