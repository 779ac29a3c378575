namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Moves what the calls of a map or a reduction have left into <see cref="Leftovers.Folder"/>, where the agent finds
/// it. Many calls leave only scratch files, so the amount is bounded.
/// </summary>
/// <param name="path">The working directory.</param>
internal sealed class CallLeftovers(string path)
{
    private const int MaxEntries = 1000;

    // They take at most one of this many parts of the free space, because many activities run at once.
    private const int DiskParts = 100;

    private static readonly EnumerationOptions s_files = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private int _entries;
    private int _dropped;
    private long _sizeBytes;

    /// <summary>Moves a file or folder away, or else notes that it is about to be deleted.</summary>
    /// <param name="entry">What a call has added.</param>
    /// <param name="call">The number of that call; in a map, that of its item.</param>
    /// <returns>Whether it was moved.</returns>
    internal bool TryKeep(FileSystemInfo entry, int call)
    {
        entry.Refresh();
        if (Leftovers.IsIgnored(entry.Name) || !entry.Exists || entry.LinkTarget is not null)
        {
            return false;
        }

        string name = $"call-{call}/{entry.Name}";
        long sizeBytes = entry is FileInfo file ? file.Length
            : ((DirectoryInfo)entry).EnumerateFiles("*", s_files).Sum(inner => inner.Length);
        if (_entries < MaxEntries && _sizeBytes + sizeBytes <= new DriveInfo(path).AvailableFreeSpace / DiskParts
            && TryMove(entry.FullName, Path.Combine(path, Leftovers.Folder, name)))
        {
            (_entries, _sizeBytes) = (_entries + 1, _sizeBytes + sizeBytes);
            return true;
        }

        if (sizeBytes > 0 && _dropped++ <= Leftovers.MaxNamed)
        {
            Directory.CreateDirectory(Path.Combine(path, Leftovers.Folder));
            File.AppendAllLines(Path.Combine(path, Leftovers.DroppedList), [Printable.Of(name)]);
        }

        return false;
    }

    private static bool TryMove(string source, string target)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);

            // This renames a file as well as a folder, and never copies.
            Directory.Move(source, target);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
