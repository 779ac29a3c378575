using Swarm.Model;

namespace Swarm.Cli.Agent;

/// <summary>
/// Remembers an agent's root in its state folder, so that a new setting cannot leave its data behind.
/// </summary>
internal static class RootRecord
{
    private static readonly string[] s_dataFolders = [RefPath.Campaigns, ".swarm/leftovers"];

    /// <summary>Records the root with which an agent starts.</summary>
    /// <exception cref="HostConfigurationException">The last root has data, and this one has none.</exception>
    internal static void Update(string state, string root)
    {
        string record = Path.Combine(state, "last-root");
        root = Path.GetFullPath(root);
        string? last = File.Exists(record) ? File.ReadAllText(record) : null;
        if (last == root)
        {
            return;
        }

        if (last is { Length: > 0 } && HasData(last) && !HasData(root))
        {
            throw new HostConfigurationException(
                $"The setting 'fabric.root' is now '{root}', but the agent's data is in '{last}'. Move it there with "
                + $"'rsync -aH', or undo the setting. To start without that data, delete the file '{record}'.");
        }

        File.WriteAllText(record, root);
    }

    private static bool HasData(string root) => s_dataFolders.Select(name => Path.Combine(root, name))
        .Any(folder => Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any());
}
