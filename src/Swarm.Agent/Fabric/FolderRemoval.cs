using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Agent.Fabric;

/// <summary>Deletes directory trees regardless of their permissions.</summary>
internal static class FolderRemoval
{
    /// <summary>Deletes a tree without following links. Returns false if some of it remains.</summary>
    internal static bool Remove(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
            return true;
        }
        catch (DirectoryNotFoundException)
        {
            return true;
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException)
        {
            return RemoveOpened(folder);
        }
    }

    private static bool RemoveOpened(string folder)
    {
        try
        {
            Open(folder);

            // .NET cannot delete names that are not valid UTF-8, but rm can.
            using Process remove = Process.Start("rm", ["-rf", "--", folder]);
            remove.WaitForExit();
            return remove.ExitCode == 0;
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException or Win32Exception)
        {
            return false;
        }
    }

    private static void Open(string folder)
    {
        FileCalls.SetMode(folder, FileFacts.OwnersFolder);
        foreach (string below in Directory.EnumerateDirectories(folder))
        {
            if (FileCalls.FactsOf(below, follow: false) is { IsFolder: true })
            {
                Open(below);
            }
        }
    }
}
