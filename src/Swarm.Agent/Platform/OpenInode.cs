using System.Runtime.InteropServices;

namespace Swarm.Agent.Platform;

/// <summary>
/// An open file or directory, for querying its file system and setting its attributes (see chattr(1)).
/// </summary>
internal sealed class OpenInode : IDisposable
{
    private const int SynchronousUpdates = 0x8;
    private const int StatfsLongs = 64;

    // The request numbers hold the size of a C long, which is that of a pointer here.
    private static readonly nuint GetFlags = IntPtr.Size == 8 ? 0x80086601u : 0x80046601u;
    private static readonly nuint SetFlags = IntPtr.Size == 8 ? 0x40086602u : 0x40046602u;

    private readonly int _descriptor;
    private readonly string _path;

    internal OpenInode(string path)
    {
        _path = path;
        _descriptor = Libc.Open(path, Libc.ReadOnly | Libc.CloseOnExec | Libc.NonBlocking);
        if (_descriptor < 0)
        {
            throw Failed("open");
        }
    }

    /// <summary>Whether the synchronous attribute is set. New children inherit it.</summary>
    internal bool IsSynchronous => (Flags() & SynchronousUpdates) != 0;

    /// <summary>The file system's magic number (see statfs(2)).</summary>
    internal long FileSystem()
    {
        long[] statfs = new long[StatfsLongs];
        return Libc.FileSystemOf(_descriptor, statfs) == 0 ? statfs[0] : throw Failed("query the file system of");
    }

    /// <summary>Sets the synchronous attribute.</summary>
    internal void MakeSynchronous()
    {
        long flags = Flags() | SynchronousUpdates;
        if (Libc.Control(_descriptor, SetFlags, ref flags) != 0)
        {
            throw Failed("set the synchronous attribute of");
        }
    }

    /// <summary>Flushes the whole file system to disk.</summary>
    internal void SyncFileSystem()
    {
        if (Libc.SyncFileSystem(_descriptor) != 0)
        {
            throw Failed("sync the file system of");
        }
    }

    /// <summary>Flushes the file, or the directory's entries, to disk.</summary>
    internal void Sync()
    {
        if (Libc.Sync(_descriptor) != 0)
        {
            throw Failed("sync");
        }
    }

    public void Dispose() => _ = Libc.Close(_descriptor);

    private long Flags()
    {
        long flags = 0;
        return Libc.Control(_descriptor, GetFlags, ref flags) == 0 ? flags : throw Failed("read the attributes of");
    }

    private IOException Failed(string what) =>
        new($"cannot {what} '{_path}': {Libc.LastError()}", Marshal.GetLastPInvokeError());
}
