using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// The folders of the built conda environments. One counts only with its mark, which lists its packages and files. One
/// that has lost files is succeeded by <c>KEY-1</c>, <c>KEY-2</c> and so on, because running jobs may still use it.
/// </summary>
internal sealed class CondaStore(string root, TimeProvider time)
{
    private const string MarkSuffix = ".complete";
    private const int MaxGenerations = 3;

    private static readonly TimeSpan s_maxIdle = TimeSpan.FromDays(90);

    /// <summary>The package cache.</summary>
    internal string Cache => Path.Combine(root, "cache", "pkgs");

    private string CacheInventory => Cache + ".files";

    /// <summary>Removes an environment.</summary>
    internal static void Remove(string folder)
    {
        File.Delete(folder + MarkSuffix);
        FolderRemoval.Remove(folder);
    }

    /// <summary>Makes an environment count.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal static void Mark(CondaPrefix built) => DurableFile.Replace(
        built.Folder + MarkSuffix, $"{string.Join(' ', built.Packages)}\n{FileInventory.Of(built.Folder)}");

    /// <summary>Whether an environment has been built.</summary>
    internal bool Has(string key) => MarksOf(key).Length > 0;

    /// <summary>Whether a folder has an environment. The time of its mark is that of the last use.</summary>
    internal bool TryUse(string folder)
    {
        if (!File.Exists(folder + MarkSuffix) || !Directory.Exists(folder))
        {
            return false;
        }

        File.SetLastWriteTimeUtc(folder + MarkSuffix, time.GetUtcNow().UtcDateTime);
        return true;
    }

    /// <summary>Checks the files of an environment, and finds the folder to use or to build.</summary>
    /// <returns>That folder, and the packages of the damaged environment that it replaces.</returns>
    /// <exception cref="SwarmException">Its records are malformed.</exception>
    internal (string Folder, IReadOnlyList<string> Replaced) Locate(string key)
    {
        int generation = MarksOf(key).Select(GenerationOf).DefaultIfEmpty().Max();
        string folder = FolderOf(key, generation);
        if (!TryUse(folder) || PackagesIfDamaged(folder) is not { } packages)
        {
            return (folder, []);
        }

        // A script that removes files from its environment would otherwise fill the disk.
        if (++generation >= MaxGenerations)
        {
            Remove(FolderOf(key, generation - MaxGenerations));
        }

        return (FolderOf(key, generation), packages);
    }

    /// <summary>Removes the idle environments, and a cache from which a tool would link incomplete packages.</summary>
    internal void CleanUp()
    {
        foreach (string mark in MarksOf("")
            .Where(mark => time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(mark) > s_maxIdle))
        {
            Remove(mark[..^MarkSuffix.Length]);
        }

        if (!File.Exists(CacheInventory) || !FileInventory.IsComplete(Cache, File.ReadAllText(CacheInventory)))
        {
            FolderRemoval.Remove(Cache);
        }
    }

    /// <summary>Notes what a tool has left in the cache.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void RecordCache()
    {
        if (Directory.Exists(Cache))
        {
            DurableFile.Replace(CacheInventory, FileInventory.Of(Cache));
        }
    }

    private static IReadOnlyList<string>? PackagesIfDamaged(string folder)
    {
        if (File.ReadAllText(folder + MarkSuffix).Split('\n', 2) is [var packages, var files])
        {
            return FileInventory.IsComplete(folder, files) ? null : packages.Split(' ');
        }

        // The marks of 0.3.0 are empty.
        CondaPrefix found = CondaPrefix.Read(folder);
        if (!found.HasRecordedFiles())
        {
            return found.Packages;
        }

        Mark(found);
        return null;
    }

    private static int GenerationOf(string mark) => Path.GetFileNameWithoutExtension(mark).Split('-') is [_, var last]
        && int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : 0;

    private string FolderOf(string key, int generation) =>
        Path.Combine(root, generation == 0 ? key : $"{key}-{generation}");

    private string[] MarksOf(string key) =>
        Directory.Exists(root) ? Directory.GetFiles(root, $"{key}*{MarkSuffix}") : [];
}
