using System.Formats.Tar;

namespace Swarm.Model;

/// <summary>Writes the folder of a service's call as a tar archive. <see cref="TarFile"/> skips hidden files.</summary>
internal static class FolderArchive
{
    private const int BufferBytes = 256 << 10;

    private static readonly EnumerationOptions s_all = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    /// <summary>The files and folders, without links.</summary>
    internal static string[] EntriesOf(string folder) => Directory.GetFileSystemEntries(folder, "*", s_all);

    /// <summary>Writes some of the <see cref="EntriesOf"/> a folder; nothing if there are none.</summary>
    internal static async Task WriteAsync(
        string folder, string[] entries, Stream to, CancellationToken cancellationToken)
    {
        if (entries is [])
        {
            return;
        }

        BufferedStream buffer = new(to, BufferBytes);
        await using (TarWriter archive = new(buffer, TarEntryFormat.Gnu, leaveOpen: true))
        {
            foreach (string path in entries)
            {
                await archive.WriteEntryAsync(path, Path.GetRelativePath(folder, path), cancellationToken);
            }
        }

        await buffer.FlushAsync(cancellationToken);
    }
}
