using System.Buffers;
using System.Runtime.InteropServices;

namespace Swarm.Agent.Platform;

/// <summary>
/// The content of a small file in a pooled buffer. Reading and writing take three system calls each, where .NET adds
/// locks and status queries.
/// </summary>
internal sealed class SmallFile : IDisposable
{
    /// <summary>The size up to which opening a file costs about as much as reading it.</summary>
    internal const int MaxBytes = 64 * 1024;

    // O_WRONLY | O_CREAT | O_EXCL
    private const int CreateNew = 0xc1;

    // O_NOATIME
    private const int NoAccessTime = 0x40000;

    private readonly byte[] _buffer;
    private readonly int _sizeBytes;

    private SmallFile(byte[] buffer, int sizeBytes) => (_buffer, _sizeBytes) = (buffer, sizeBytes);

    internal ReadOnlySpan<byte> Content => _buffer.AsSpan(0, _sizeBytes);

    /// <summary>Reads a file; null if it is not small, has another size, or cannot be read.</summary>
    /// <remarks>Keeping the access time saves a write of the inode. Only the file's owner may ask for that.</remarks>
    internal static SmallFile? TryRead(string path, long sizeBytes, bool keepsAccessTime = false)
    {
        int flags = Libc.ReadOnly | Libc.CloseOnExec | Libc.NonBlocking | (keepsAccessTime ? NoAccessTime : 0);
        int file = sizeBytes > MaxBytes ? -1 : Libc.Open(path, flags);
        if (file < 0)
        {
            return null;
        }

        // Asking for one more byte finds the end without a second call.
        byte[] buffer = ArrayPool<byte>.Shared.Rent((int)sizeBytes + 1);
        nint count = Libc.Read(file, buffer, (int)sizeBytes + 1);
        _ = Close(file);
        return count == sizeBytes ? new SmallFile(buffer, (int)sizeBytes) : null;
    }

    /// <summary>Creates a file that does not exist yet. The umask applies to its mode.</summary>
    /// <exception cref="IOException">It cannot be written, and may be left incomplete.</exception>
    internal static void Create(string path, ReadOnlySpan<byte> content, ushort mode, long? writtenNanos = null)
    {
        int file = Open(path, CreateNew | Libc.CloseOnExec, mode);
        if (file < 0)
        {
            throw Libc.Failure("open");
        }

        IOException? failure = null;
        while (!content.IsEmpty && failure is null)
        {
            nint count = Write(file, in content[0], content.Length);
            failure = count > 0 ? null : Libc.Failure("write");
            content = content[(int)Math.Max(0, count)..];
        }

        if (writtenNanos is { } nanos)
        {
            FileCalls.TrySetWriteTime(file, nanos);
        }

        // NFS reports a failed write only here.
        if (Close(file) != 0 || failure is not null)
        {
            throw failure ?? Libc.Failure("close");
        }
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mode);

    [DllImport("libc", EntryPoint = "write", SetLastError = true)]
    private static extern nint Write(int descriptor, in byte first, nint count);

    [DllImport("libc", EntryPoint = "close", SetLastError = true)]
    private static extern int Close(int descriptor);
}
