using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Agent.Platform;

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
            return ForceRemove(folder);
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
