using System.IO.Enumeration;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>Finds the <see cref="Leftovers"/> in a workspace, at its agent or on a worker.</summary>
/// <param name="hasSucceeded">Whether its attempt has outputs. Otherwise the declared files are leftovers too.</param>
internal sealed class LeftoverFinder(Workspace workspace, bool hasSucceeded)
{
    // What the function plugin writes for the return value of a published method.
    private const string ReturnValue = "result.json";

    private static readonly EnumerationOptions s_all = new() { AttributesToSkip = 0 };

    private ActivitySpec Spec => workspace.Order.Spec;

    /// <summary>The regular files that are neither outputs nor Swarm's own. No link is followed.</summary>
    /// <param name="isKnown">Whether a file is an input, or matches a pattern of outputs.</param>
    internal IEnumerable<(string Path, long SizeBytes)> Find(Func<string, bool> isKnown)
    {
        HashSet<string>? declared = null;
        string setAside = workspace.PathOf(Leftovers.Folder);
        IEnumerable<string> tops = hasSucceeded ? [workspace.AgentDir] : workspace.WorkFolders;
        Stack<string> open = new(tops.Where(top => FileCalls.Stat(top, follow: false) is { IsFolder: true }));
        while (open.TryPop(out string? folder))
        {
            // The listing tells files from folders, so outputs and inputs cost no system call.
            foreach ((string path, bool isFolder) in new FileSystemEnumerable<(string, bool)>(
                folder, (ref entry) => (entry.ToSpecifiedFullPath(), entry.IsDirectory), s_all))
            {
                bool isOwnFolder = path == setAside || RefPath.IsWithin(workspace.WorkingDir, path);
                if (!isOwnFolder && (Leftovers.IsIgnored(Path.GetFileName(path))
                    || (declared ??= Declared()).Contains(path) || (!isFolder && isKnown(path))))
                {
                    continue;
                }

                FileStat facts = FileCalls.Stat(path, follow: false) ?? default;
                if (facts.IsFolder && declared?.Contains(path) != true)
                {
                    open.Push(path);
                }
                else if (facts.IsFile)
                {
                    yield return (path, facts.SizeBytes);
                }
            }
        }
    }

    /// <summary>The path by which the user knows a leftover.</summary>
    internal string NameOf(string path) => NameOf(path, workspace.Root, workspace.WorkingDir);

    /// <inheritdoc cref="NameOf(string)"/>
    internal static string NameOf(string path, string root, string workingDir)
    {
        foreach (string top in new[] { Path.Combine(workingDir, Leftovers.Folder), workingDir })
        {
            if (RefPath.IsWithin(path, top))
            {
                return Path.GetRelativePath(top, path);
            }
        }

        string agentDir = Path.Combine(root, Workspace.View);
        return RefPath.IsWithin(path, agentDir)
            ? $"@agentdir{path[agentDir.Length..]}" : $"@{path[(root.Length + 1)..]}";
    }

    /// <summary>The names in <see cref="Leftovers.DroppedList"/>.</summary>
    internal string[] ReadDropped() =>
        IsRealFolder(workspace.PathOf(Leftovers.Folder))
        && FileCalls.Stat(workspace.PathOf(Leftovers.DroppedList), follow: false)
            is { IsFile: true, SizeBytes: <= SmallFile.MaxBytes }
            ? File.ReadAllLines(workspace.PathOf(Leftovers.DroppedList)) : [];

    /// <summary>Replaces that list. A program may have put a link in its place, which is not followed.</summary>
    internal void WriteDropped(IEnumerable<string> names)
    {
        string folder = workspace.PathOf(Leftovers.Folder);
        if (IsRealFolder(workspace.WorkingDir) && (FileCalls.TryMakeFolder(folder) || IsRealFolder(folder)))
        {
            FileCalls.TryDelete(workspace.PathOf(Leftovers.DroppedList));
            File.WriteAllLines(workspace.PathOf(Leftovers.DroppedList), names.Take(Leftovers.MaxNamed + 1));
        }
    }

    private bool IsRealFolder(string path) => FileCalls.Stat(path, follow: false) is { IsFolder: true }
        && FileCalls.RealPath(path) == FileCalls.RealPath(workspace.Root) + path[workspace.Root.Length..];

    private HashSet<string> Declared()
    {
        HashSet<string> paths =
        [
            // A command leaves an output for AGENT://path beside its other outputs.
            .. (hasSucceeded ? workspace.Outputs : []).Select(place =>
                place.Ref is DataRef.At at ? Path.Combine(workspace.OutputDir, at.BaseName) : place.WorkPath),
            .. (Spec.Checkpoint?.Paths ?? []).Select(workspace.Locate).Select(at => Path.Combine(at.Folder, at.Below)),
            workspace.PathOf(ActivityContext.ElementsFile),
        ];
        if (Spec.Plugin == FunctionCalls.Plugin && !FunctionCalls.IsCall(Spec) && !ProgramActivity.Is(Spec))
        {
            paths.UnionWith([workspace.PathOf(ReturnValue), Path.Combine(workspace.OutputDir, ReturnValue)]);
        }

        return paths;
    }
}
