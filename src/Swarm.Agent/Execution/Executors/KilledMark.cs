using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Executors;

/// <summary>The mark in a working directory that says that a background process was killed.</summary>
internal static class KilledMark
{
    internal static void Set(Workspace workspace)
    {
        if (!Path.Exists(PathIn(workspace)))
        {
            Directory.CreateDirectory(PathIn(workspace));
        }
    }

    /// <summary>Removes the mark from the outputs, and returns the warning; empty if nothing was killed.</summary>
    /// <param name="killed">The name of a process that is known to have been killed, or null.</param>
    internal static string TakeWarning(Workspace workspace, string? killed)
    {
        bool isMarked = workspace.HasOutputs
            && new DirectoryInfo(PathIn(workspace)) is { Exists: true, LinkTarget: null };
        if (isMarked)
        {
            FolderRemoval.Remove(PathIn(workspace));
        }

        string name = killed is not null ? $" ('{Printable.Of(killed)}')" : "";
        return !isMarked && name.Length == 0 ? ""
            : $"a background process{name} was killed when the command ended, so its files may be missing. End the "
                + "script with 'wait', or stop that process in the script";
    }

    private static string PathIn(Workspace workspace) => Path.Combine(workspace.WorkingDir, JobWriters.KilledMark);
}
