using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Agent.Platform;

/// <summary>Deletes directory trees regardless of their permissions.</summary>
internal static class FolderRemoval
{
    private const int MinParallelFolders = 4;
    private const int MinEntriesToOpen = 16;
    private const int MaxDepth = 32;

    private static readonly ParallelOptions s_allCores = new() { MaxDegreeOfParallelism = Environment.ProcessorCount };

    /// <summary>Deletes a tree without following links. Returns false if some of it remains.</summary>
    internal static bool Remove(string folder)
    {
        try
        {
            if (!TryRemoveTree(folder, 0))
            {
                Directory.Delete(folder, recursive: true);
            }

            return true;
        }
        catch (DirectoryNotFoundException)
        {
            return true;
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException)
        {
            return ForceRemove(folder);
        }
    }

    // The kernel locks a folder for each removal, so only different folders gain from more threads.
    private static bool TryRemoveTree(string folder, int depth)
    {
        if (depth == MaxDepth || FileCalls.Stat(folder, follow: false) is not { IsFolder: true })
        {
            return false;
        }

        List<string> left;
        try
        {
            left = DeleteFiles(folder);
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException)
        {
            return false;
        }

        if (left.Count < MinParallelFolders)
        {
            left.ForEach(below => TryRemoveTree(below, depth + 1));
        }
        else
        {
            Parallel.ForEach(left, s_allCores, below => TryRemoveTree(below, depth + 1));
        }

        return FileCalls.TryRemoveEmpty(folder);
    }

    // Returns the entries that remain.
    private static List<string> DeleteFiles(string folder)
    {
        List<string> left = [];
        (int count, int open) = (0, -1);
        try
        {
            foreach (string entry in Directory.EnumerateFileSystemEntries(folder))
            {
                open = ++count == MinEntriesToOpen ? Libc.Open(folder, Libc.PathOnly | Libc.CloseOnExec) : open;
                if (!(open < 0 ? FileCalls.TryDelete(entry) : FileCalls.TryDelete(open, Path.GetFileName(entry))))
                {
                    left.Add(entry);
                }
            }

            return left;
        }
        finally
        {
            if (open >= 0)
            {
                _ = Libc.Close(open);
            }
        }
    }

    private static bool ForceRemove(string folder)
    {
        try
        {
            MakeAccessible(folder);

            // .NET cannot delete names that are not valid UTF-8, but rm can.
            using Process remove = HostProgram.Start(new ProcessStartInfo("rm", ["-rf", "--", folder]));
            remove.WaitForExit();
            return remove.ExitCode == 0;
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException or Win32Exception)
        {
            return false;
        }
    }

    private static void MakeAccessible(string folder)
    {
        FileCalls.SetMode(folder, FileStat.PrivateFolder);
        foreach (string below in Directory.EnumerateDirectories(folder))
        {
            if (FileCalls.Stat(below, follow: false) is { IsFolder: true })
            {
                MakeAccessible(below);
            }
        }
    }
}
