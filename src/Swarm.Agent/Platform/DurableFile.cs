namespace Swarm.Agent.Platform;

/// <summary>Writes owner-only files atomically and durably.</summary>
public static class DurableFile
{
    private const string DraftSuffix = ".draft";
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates or replaces a file. With <paramref name="keepsOwner"/>, root does not take it over.</summary>
    /// <exception cref="SwarmException">It cannot be written.</exception>
    internal static void Replace(string path, string text, bool keepsOwner = false)
    {
        try
        {
            Put(path, System.Text.Encoding.UTF8.GetBytes(text), overwrite: true, keepsOwner);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.DiskFull,
                $"'{path}' cannot be written ({e.Message}): free space, or make it writable for this user",
                e);
        }
    }

    /// <summary>Creates or replaces a large file in an existing folder. A failure keeps the old one.</summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes the content to a draft beside the file, and leaves the draft open.</param>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static async Task ReplaceAsync(string path, Func<FileStream, Task> write)
    {
        string draft = $"{path}.{RandomBytes.NewHex(4)}{DraftSuffix}";
        try
        {
            await using (FileStream file = Create(draft))
            {
                await write(file);
                await file.FlushAsync();
                Libc.FlushToDisk(file);
            }

            File.Move(draft, path, overwrite: true);
        }
        catch
        {
            File.Delete(draft);
            throw;
        }

        TrySyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>Renames a file within its folder, replacing any file of the new name.</summary>
    internal static void Rename(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        TrySyncFolder(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>Waits until files are on disk, with the entries of the folders from them up to a root.</summary>
    /// <param name="paths">Files or empty folders below the root. Those that do not exist are skipped.</param>
    /// <param name="root">A folder that is on disk already.</param>
    /// <exception cref="SwarmException">The disk is full, or has failed.</exception>
    internal static async Task SyncAsync(IEnumerable<string> paths, string root)
    {
        HashSet<string> files = [.. paths];
        HashSet<string> folders = [];
        foreach (string file in files)
        {
            string? folder = Path.GetDirectoryName(file);
            while (folder is not null && RefPath.IsWithin(folder, root) && folders.Add(folder))
            {
                folder = Path.GetDirectoryName(folder);
            }
        }

        await FileBatch.OnOwnThreadsAsync([.. files], Sync);
        await FileBatch.OnOwnThreadsAsync([.. folders], TrySyncFolder);
    }

    /// <summary>Waits until a file is on disk, if it exists.</summary>
    /// <exception cref="SwarmException">The disk is full, or has failed.</exception>
    internal static void Sync(string path)
    {
        try
        {
            if (File.Exists(path))
            {
                using OpenInode file = new(path);
                file.Sync();
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    /// <summary>Deletes the drafts of a file that a crash has left. Nothing may be writing that file.</summary>
    internal static void DeleteDrafts(string path)
    {
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        foreach (string draft in Directory.GetFiles(folder, $"{Path.GetFileName(path)}*{DraftSuffix}"))
        {
            File.Delete(draft);
        }
    }

    /// <summary>Creates an owner-only directory. An existing one is left unchanged.</summary>
    internal static void CreateFolder(string path) => Directory.CreateDirectory(path, Owner | UnixFileMode.UserExecute);

    /// <summary>Writes a temporary file and renames it, so that readers never see partial content.</summary>
    /// <exception cref="IOException">It cannot be written, or exists and may not be overwritten.</exception>
    internal static void Put(string path, ReadOnlySpan<byte> content, bool overwrite, bool keepsOwner = false)
    {
        string temporary = $"{path}.{RandomBytes.NewHex(4)}";
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        CreateFolder(folder);
        try
        {
            Write(temporary, content, keepsOwner && Environment.IsPrivilegedProcess ? path : null);
            File.Move(temporary, path, overwrite);
        }
        catch
        {
            // The partial file may contain a secret, and the disk may be full.
            File.Delete(temporary);
            throw;
        }

        TrySyncFolder(folder);
    }

    // Without this a power cut can undo the rename. The file is in place by now, and some file systems cannot sync a
    // folder, so a failure is no reason to report that it was not written.
    private static void TrySyncFolder(string folder)
    {
        try
        {
            using OpenInode inode = new(folder);
            inode.Sync();
        }
        catch (IOException)
        {
            // The kernel writes the entry with its next periodic flush.
        }
    }

    private static void Write(string path, ReadOnlySpan<byte> content, string? ownedLike)
    {
        using FileStream file = Create(path);
        if (ownedLike is not null)
        {
            FileCalls.CopyOwner(ownedLike, file);
        }

        file.Write(content);
        Libc.FlushToDisk(file);
    }

    private static FileStream Create(string path) => new(path, new FileStreamOptions
    {
        Mode = FileMode.CreateNew,
        Access = FileAccess.Write,
        UnixCreateMode = Owner,
    });
}
