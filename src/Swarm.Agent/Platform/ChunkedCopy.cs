using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>Copies a file with its mode, time and holes. Unlike <c>File.Copy</c>, it can be canceled.</summary>
internal static class ChunkedCopy
{
    internal const int ChunkBytes = 32 << 20;

    private const int BufferBytes = 1 << 20;

    /// <summary>Creates the target, and deletes it again if the copy is canceled.</summary>
    internal static async Task RunAsync(string source, string target, CancellationToken cancellationToken)
    {
        await using FileStream from = new(source, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        DiskFailure.RequireRoom(target, from.Length);
        UnixFileMode mode = File.GetUnixFileMode(from.SafeFileHandle)
            & ~(UnixFileMode.SetUser | UnixFileMode.SetGroup | UnixFileMode.StickyBit);
        await using FileStream to = new(
            target,
            new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode });
        try
        {
            await CopyRestAsync(from.SafeFileHandle, to.SafeFileHandle, 0, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            File.Delete(target);
            throw;
        }

        // Some network file systems refuse both.
        _ = SetMode(to.SafeFileHandle, (uint)mode);
        if (FileCalls.Stat(source, follow: true) is { } original)
        {
            FileCalls.TrySetWriteTime(target, original.WrittenNanos);
        }
    }

    /// <summary>Copies the content from an offset on, to a file that ends at that offset.</summary>
    internal static async Task CopyRestAsync(
        SafeFileHandle from, SafeFileHandle to, long offset, CancellationToken cancellationToken) =>
        await Task.Run(() => CopyRest(from, to, offset, cancellationToken), cancellationToken);

    private static void CopyRest(SafeFileHandle from, SafeFileHandle to, long offset, CancellationToken token)
    {
        // The kernel or a file server copies without this process, but fills holes.
        long written = offset;
        bool isDense = !SparseFile.HasHoles(from, offset);
        while (isDense && CopyRange(from, ref offset, to, ref written, ChunkBytes, 0) > 0)
        {
            token.ThrowIfCancellationRequested();
        }

        // This also copies between file systems, and reports the cause if the call above has failed.
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            for (int count; (count = RandomAccess.Read(from, buffer, offset)) > 0; offset += count)
            {
                token.ThrowIfCancellationRequested();
                SparseFile.Append(to, buffer.AsSpan(0, count), offset);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    [DllImport("libc", EntryPoint = "copy_file_range")]
    private static extern nint CopyRange(
        SafeFileHandle from, ref long fromOffset, SafeFileHandle to, ref long toOffset, nint count, uint flags);

    [DllImport("libc", EntryPoint = "fchmod")]
    private static extern int SetMode(SafeFileHandle file, uint mode);
}
