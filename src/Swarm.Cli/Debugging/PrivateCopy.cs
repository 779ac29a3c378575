using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Debugging;

/// <summary>Copies a file or folder so that no write to the copy reaches the original: links are followed.</summary>
internal static class PrivateCopy
{
    /// <param name="source">The file or folder.</param>
    /// <param name="target">The path of the copy.</param>
    /// <param name="skipped">A folder that is left out, because the copy grows in it.</param>
    /// <param name="cancellationToken">Is checked before each file.</param>
    internal static void Make(string source, string target, string skipped, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        Copy(source, target, [RealPaths.Of(skipped)], cancellationToken);
    }

    private static void Copy(string source, string target, HashSet<string> open, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        string real = RealPaths.Of(source);
        if (!Directory.Exists(real))
        {
            CopyFile(new FileInfo(real), target);
        }
        else if (open.Add(real))
        {
            Directory.CreateDirectory(target);
            foreach (string entry in Directory.GetFileSystemEntries(real))
            {
                Copy(entry, Path.Combine(target, Path.GetFileName(entry)), open, cancellationToken);
            }

            open.Remove(real);
        }
    }

    private static void CopyFile(FileInfo source, string target)
    {
        // A pipe or a device has no length either, and reading it might never end.
        if (source.Length == 0)
        {
            File.WriteAllBytes(target, []);
        }
        else
        {
            source.CopyTo(target, overwrite: true);
        }

        File.SetUnixFileMode(target, source.UnixFileMode | UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
