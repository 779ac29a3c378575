namespace Swarm.Sdk.Authoring;

/// <summary>Resolves and hashes the files that a campaign references relative to its source file.</summary>
internal sealed class CampaignFolder(string root)
{
    /// <summary>Overrides the folder, for a program that was moved after it was compiled.</summary>
    internal const string FolderVariable = "SWARM_CAMPAIGN_DIR";

    private const int BufferBytes = 1 << 17;
    private const int MaxReaders = 4;
    private const string NoContent = "/dev/null";

    // A file that was written more recently can change again without getting another time.
    private static readonly TimeSpan s_timeResolution = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    /// <summary>The folder of the campaign's source file.</summary>
    internal static CampaignFolder Of(string file)
    {
        string? folder = Environment.GetEnvironmentVariable(FolderVariable);
        if (string.IsNullOrEmpty(folder))
        {
            folder = Path.GetDirectoryName(file);
        }

        return new CampaignFolder(Directory.Exists(folder) ? Path.GetFullPath(folder) : Environment.CurrentDirectory);
    }

    /// <summary>The full path of a file that is named relative to the campaign file, or of a user's file.</summary>
    internal string Resolve(string path) => EmptyFolders.FolderOf(path) is null
        ? UserFiles.PathOf(path) ?? GeneratedFiles.PathOf(path) ?? UserFiles.InRoot(Path.Combine(root, path))
        : NoContent;

    /// <summary>The files of this machine that a campaign bundles.</summary>
    internal LocalFile[] FilesOf(CampaignGraph graph) =>
        [.. graph.Files.Where(file => file.Source.Length == 0).Select(file => new LocalFile(Resolve(file.Path), file))];

    /// <summary>Adds a file, or all files below a folder. Graph validation reports missing paths.</summary>
    /// <exception cref="FormatException">A file in the folder has an unsupported name.</exception>
    internal void Add(DataRef.Relative reference)
    {
        string full = Resolve(reference.Path);
        if (GeneratedFiles.Is(reference.Path) || File.Exists(full))
        {
            _files[reference.Path] = full;
        }
        else if (Directory.Exists(full))
        {
            foreach (string file in Directory.EnumerateFiles(full, "*", SearchOption.AllDirectories)
                .Where(file => Path.GetFileName(file) != Wire.ResultRecord.FileName))
            {
                string path = RefPath.Join(reference.Path, Path.GetRelativePath(full, file));
                _files[RefPath.Normalize(path, path)] = file;
            }

            // A user's folder must look the same as when it is read in place.
            foreach (string empty in UserFiles.PathOf(reference.Path) is null ? [] : EmptyFoldersAt(full))
            {
                string path = EmptyFolders.MarkerOf(RefPath.Join(reference.Path, Path.GetRelativePath(full, empty)));
                _files[RefPath.Normalize(path, path)] = NoContent;
            }
        }
    }

    /// <summary>Hashes all added files with bounded parallelism.</summary>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <param name="hashed">The files that need not be read again unless they change, to which it adds.</param>
    /// <exception cref="SwarmException">A file cannot be read.</exception>
    internal async Task<IReadOnlyList<LocalFile>> ReadAsync(
        CancellationToken cancellationToken, Dictionary<string, (LocalFile File, DateTime Changed)>? hashed = null)
    {
        KeyValuePair<string, string>[] entries = [.. _files];
        DateTime[] changed = Array.ConvertAll(entries, one => hashed is null ? default : ChangeOf(one.Key, one.Value));
        LocalFile[] files =
        [
            .. entries.Select((one, i) =>
                hashed?.GetValueOrDefault(one.Key) is var (file, then) && then == changed[i] ? file : null!),
        ];
        int[] unread = [.. Enumerable.Range(0, entries.Length).Where(i => files[i] is null)];
        ParallelOptions bound = new() { MaxDegreeOfParallelism = MaxReaders, CancellationToken = cancellationToken };
        await (unread.Length == 0 ? Task.CompletedTask : Parallel.ForEachAsync(
            unread,
            bound,
            async (i, ct) => files[i] = await ReadOneAsync(entries[i].Key, entries[i].Value, ct).ConfigureAwait(false)))
            .ConfigureAwait(false);
        DateTime settled = TimeProvider.System.GetUtcNow().UtcDateTime - s_timeResolution;
        foreach (int i in hashed is null ? [] : unread.Where(i => changed[i] < settled))
        {
            hashed![entries[i].Key] = (files[i], changed[i]);
        }

        return files;
    }

    // The name of a generated file is its hash.
    private static DateTime ChangeOf(string path, string full) =>
        GeneratedFiles.Is(path) ? DateTime.UnixEpoch : File.GetLastWriteTimeUtc(RealPaths.Of(full));

    private static IEnumerable<string> EmptyFoldersAt(string folder) =>
        Directory.EnumerateDirectories(folder, "*", SearchOption.AllDirectories).Append(folder)
            .Where(one => !Directory.EnumerateFileSystemEntries(one).Any());

    private static async ValueTask<LocalFile> ReadOneAsync(
        string path, string full, CancellationToken cancellationToken)
    {
        if (SpecialFiles.Is(full))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(UserFiles.PathOf(path) ?? path, 300)}' is a pipe, a socket or a device, which cannot "
                + "be sent. Save its data in a file, or move it out of the input.");
        }

        try
        {
            using FileStream file = new(
                full, FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes, useAsync: true);
            using DigestBuilder digest = new();
            byte[] buffer = new byte[BufferBytes];
            long sizeBytes = 0;
            int read;
            while ((read = await file.ReadAsync(buffer, cancellationToken).ConfigureAwait(false)) > 0)
            {
                digest.Append(buffer.AsSpan(0, read));
                sizeBytes += read;
            }

            return new LocalFile(full, new CarriedFile(path, sizeBytes, digest.Finish(), IsExecutable(full)));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{UserFiles.PathOf(path) ?? path}' cannot be read: {unreadable.Message} Make it readable.",
                unreadable);
        }
    }

    private static bool IsExecutable(string file) =>
        !OperatingSystem.IsWindows() && (File.GetUnixFileMode(file) & UnixFileMode.UserExecute) != 0;
}
