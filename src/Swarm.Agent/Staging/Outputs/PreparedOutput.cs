using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>An output whose files wait under temporary names beside their destinations.</summary>
/// <param name="Name">Its published path, relative to the agent's root.</param>
/// <param name="Path">The same as an absolute path.</param>
/// <param name="NewFolder">The temporary folder with all its files, if it is a folder that does not exist yet.</param>
internal sealed record PreparedOutput(string Name, string Path, string? NewFolder)
{
    /// <summary>Its files and empty folders.</summary>
    internal List<Entry> Files { get; } = [];

    /// <summary>Removes what has not been renamed.</summary>
    internal void RemoveTemporaries()
    {
        if (NewFolder is null)
        {
            foreach (string temporary in Files.Select(file => file.Temporary).OfType<string>())
            {
                FileCalls.TryDelete(temporary);
            }
        }
        else if (Directory.Exists(NewFolder))
        {
            FolderRemoval.Remove(NewFolder);
        }
    }

    /// <summary>A file or an empty folder.</summary>
    /// <param name="Item">What it is.</param>
    /// <param name="Path">Its destination, or its path in the temporary folder.</param>
    internal sealed record Entry(PublishItem Item, string Path)
    {
        /// <summary>The file to rename; null if the destination is already as it should be.</summary>
        internal string? Temporary { get; set; }
    }
}
