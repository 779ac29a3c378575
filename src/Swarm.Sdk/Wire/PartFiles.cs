using System.Collections.Concurrent;
using System.Text;

namespace Swarm.Sdk.Wire;

/// <summary>Names the temporary files of downloads, and removes those that a killed process has left.</summary>
internal static class PartFiles
{
    private const int MaxNameLength = 40;
    private const int MaxSwept = 10_000;

    // A process id has a meaning only in its own namespace on its own host, and other users' processes may be hidden.
    private static readonly string s_scope = Digest.Of(Encoding.UTF8.GetBytes(
        $"{Environment.MachineName} {Environment.UserName} {new FileInfo("/proc/self/ns/pid").LinkTarget}"))
        .ToString()[..12];

    private static readonly ConcurrentDictionary<string, bool> s_swept = new(StringComparer.Ordinal);

    /// <summary>A new name beside a target, which fits even if the target's name has the maximum length.</summary>
    internal static string For(string target, int processId) => Path.Combine(
        Path.GetDirectoryName(target)!,
        $".{string.Concat(Path.GetFileName(target).EnumerateRunes().Take(MaxNameLength))}"
            + $".{Guid.NewGuid():N}.{s_scope}.{processId}.part");

    /// <summary>
    /// Finds the mode of a new file in a folder, which depends on the umask, on ACLs and on the file system.
    /// </summary>
    /// <returns>Null if no file can be made there, or its time cannot be set.</returns>
    internal static UnixFileMode? Probe(string folder)
    {
        string path = For(Path.Combine(folder, "probe"), Environment.ProcessId);
        try
        {
            Directory.CreateDirectory(folder);
            using (File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose))
            {
                return SavedTimes.TrySet(path, File.GetLastWriteTimeUtc(path)) ? SavedModes.Of(path) : null;
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Removes the leftovers in a folder. Thousands of results may go there, so it is listed once.</summary>
    internal static void Sweep(string folder)
    {
        if (s_swept.Count >= MaxSwept)
        {
            s_swept.Clear();
        }

        if (!s_swept.TryAdd(folder, true) || !Directory.Exists("/proc/self"))
        {
            return;
        }

        try
        {
            foreach (string left in Directory.GetFiles(folder, $".*.{s_scope}.*.part")
                .Where(path => !Directory.Exists($"/proc/{path.Split('.')[^2]}")))
            {
                File.Delete(left);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A drop folder can be written but not listed.
        }
    }
}
