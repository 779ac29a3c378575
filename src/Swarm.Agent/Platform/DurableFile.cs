namespace Swarm.Agent.Platform;

/// <summary>Writes owner-only files atomically and durably.</summary>
internal static class DurableFile
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates or replaces a file.</summary>
    /// <exception cref="SwarmException">It cannot be written.</exception>
    internal static void Replace(string path, string text)
    {
        try
        {
            Put(path, System.Text.Encoding.UTF8.GetBytes(text), overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.DiskFull,
                $"'{path}' cannot be written ({e.Message}): free space, or make it writable for this user",
                e);
        }
    }

    /// <summary>Creates an owner-only directory. An existing one is left unchanged.</summary>
    internal static void CreateFolder(string path) => Directory.CreateDirectory(path, Owner | UnixFileMode.UserExecute);

    /// <summary>Writes a temporary file and renames it, so that readers never see partial content.</summary>
    /// <exception cref="IOException">It cannot be written, or exists and may not be overwritten.</exception>
    internal static void Put(string path, ReadOnlySpan<byte> content, bool overwrite)
    {
        string temporary = $"{path}.{RandomBytes.NewHex(4)}";
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        CreateFolder(folder);
        try
        {
            Write(temporary, content);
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

    private static void Write(string path, ReadOnlySpan<byte> content)
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = Owner,
        };
        using FileStream file = new(path, options);
        file.Write(content);
        Libc.FlushToDisk(file);
    }
}
