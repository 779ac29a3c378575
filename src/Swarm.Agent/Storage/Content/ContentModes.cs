using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>Chooses the permissions of stored and published files.</summary>
internal static class ContentModes
{
    // ---r--r--
    private const int OthersRead = 0x24;

    // ------rwx
    private const int Others = 0x7;

    // Assumed if the kernel does not show the umask: ----rwxrwx.
    private const int StrictUmask = 0x3f;

    private static readonly int s_umask = ReadUmask();

    /// <summary>A read-only mode that lets nobody read whom the umask or the file's own mode excludes.</summary>
    internal static ushort Of(bool executable, int ownMode = FileStat.ReadOnly)
    {
        int readers = (ownMode & FileStat.ReadOnly & ~s_umask) | FileStat.OwnerReads;
        return (ushort)(executable ? readers | (readers >> 2) : readers);
    }

    /// <summary>The same for a link to a file or a copy of it.</summary>
    internal static ushort Like(string path, bool executable) =>
        Of(executable, FileCalls.Stat(path, follow: false)?.Mode ?? 0);

    /// <summary>A mode without the permissions of others.</summary>
    internal static ushort Closed(int mode) => (ushort)(mode & ~Others);

    /// <summary>The read permissions that a mode denies the group and others. It travels with a blob.</summary>
    internal static int MaskOf(int mode) => ~mode & OthersRead;

    /// <summary>The same for an open file. Unrelated files share the empty content, which has none.</summary>
    internal static int MaskOf(Stream content) =>
        content is FileStream { Length: > 0 } file ? MaskOf((int)File.GetUnixFileMode(file.SafeFileHandle)) : 0;

    // The umask call cannot read the mask without changing it for all threads.
    private static int ReadUmask() =>
        ProcFile.Read("/proc/self/status")?.Split("\nUmask:\t") is [_, string rest]
            ? Convert.ToInt32(rest[..4], 8) : StrictUmask;
}
