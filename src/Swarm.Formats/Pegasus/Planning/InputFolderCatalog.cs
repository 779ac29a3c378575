using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Lists input folders as replicas, for a generated sub-workflow whose importer cannot see them.</summary>
internal static class InputFolderCatalog
{
    private const int MaxFiles = 1000;
    private const long MaxBytes = 1 << 30;

    /// <summary>The files of the folders that are small enough to be sent whether or not they are used.</summary>
    internal static Catalog Of(IEnumerable<string> folders, Position at, Diagnostics diagnostics)
    {
        Catalog catalog = new();
        EnumerationOptions below = new() { RecurseSubdirectories = true, MaxRecursionDepth = 8 };
        foreach (string folder in folders.Distinct().Where(Directory.Exists))
        {
            FileInfo[] files = [.. new DirectoryInfo(folder).EnumerateFiles("*", below).Take(MaxFiles + 1)];
            if (files.Length > MaxFiles || files.Sum(file => file.Length) > MaxBytes)
            {
                diagnostics.Warn(
                    at,
                    $"{Diagnostics.Quote(folder)} has more than {MaxFiles} files or {MaxBytes >> 30} GiB, so a "
                    + "generated sub-workflow sees only those that are inputs of its job");
                continue;
            }

            // A pipe has no length, and opening it would block.
            foreach (string path in files.Where(file => file.Length > 0).Select(file => file.FullName)
                .Order(StringComparer.Ordinal))
            {
                catalog.Replicas.TryAdd(
                    Path.GetRelativePath(folder, path), new([new(PhysicalFile.LocalSite, path, folder)], null, at));
            }
        }

        return catalog;
    }
}
