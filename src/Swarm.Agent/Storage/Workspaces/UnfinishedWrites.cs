using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Finds the files of a workspace that are half-written, and so no checkpoint: those that a process of this host has
/// open for writing, and those whose writer was killed. A file that is open for appending counts as a log, which is
/// valid at any length. All names start at the workspace's root.
/// </summary>
internal static class UnfinishedWrites
{
    private const int Appends = 0x400;

    /// <summary>The list of the files whose writer was killed. A worker sends it with the checkpoint.</summary>
    internal static string ListIn(string root) => Path.Combine(root, Workspace.View, ".swarm-unfinished");

    /// <summary>The files that are being written.</summary>
    internal static HashSet<string> OpenIn(string root)
    {
        // A container shows the path that was mounted, and the host the real one.
        string[] roots = [root, FileCalls.RealPath(root) ?? root];
        HashSet<string> open = [];
        foreach (string process in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(process), CultureInfo.InvariantCulture, out int pid))
            {
                continue;
            }

            foreach ((string descriptor, string path, bool isWritable) in ProcessTable.OpenFilesOf(pid))
            {
                if (isWritable && Array.Find(roots, one => RefPath.IsWithin(path, one)) is { } top
                    && !IsAppending($"{process}/fdinfo/{descriptor}"))
                {
                    open.Add(path[(top.Length + 1)..]);
                }
            }
        }

        return open;
    }

    /// <summary>Records the files whose writer was killed. The programs have ended, and no link is followed.</summary>
    internal static void Record(string root, IReadOnlyCollection<string> names)
    {
        string list = ListIn(root);
        if (names.Count == 0 || FileCalls.Stat(Path.GetDirectoryName(list)!, follow: false) is not { IsFolder: true })
        {
            return;
        }

        try
        {
            FileCalls.TryDelete(list);
            File.AppendAllLines(list, names);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A disk that does not take this list does not take a copy of the checkpoint either.
        }
    }

    /// <summary>The files that are being written, or whose writer was killed.</summary>
    internal static IEnumerable<string> FindIn(string root) => OpenIn(root).Concat(
        FileCalls.Stat(ListIn(root), follow: false) is { IsFile: true, SizeBytes: <= SmallFile.MaxBytes }
            ? File.ReadAllLines(ListIn(root)) : []);

    private static bool IsAppending(string info) =>
        ProcFile.Read(info)?.Split('\n').Select(line => line.Split('\t')).FirstOrDefault(line => line[0] == "flags:")
            is [_, var octal] && (Convert.ToInt32(octal, 8) & Appends) != 0;
}
