using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>Copies a large file with its mode and time. Unlike <c>File.Copy</c>, it can be canceled.</summary>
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
            await CopyRestAsync(from, to, 0, cancellationToken);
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

    /// <summary>Copies the content from an offset on, to the same offset.</summary>
    internal static async Task CopyRestAsync(
        FileStream from, FileStream to, long offset, CancellationToken cancellationToken)
    {
        (long read, long written) = (offset, offset);
        nint CopyChunk() => CopyRange(from.SafeFileHandle, ref read, to.SafeFileHandle, ref written, ChunkBytes, 0);
        while (await Task.Run(CopyChunk, cancellationToken) > 0)
        {
            // The kernel or a file server copies without this process.
        }

        // This copies between file systems, and reports the cause if the call above has failed.
        (from.Position, to.Position) = (read, written);
        await from.CopyToAsync(to, BufferBytes, cancellationToken);
        await to.FlushAsync(cancellationToken);
    }

    [DllImport("libc", EntryPoint = "copy_file_range")]
    private static extern nint CopyRange(
        SafeFileHandle from, ref long fromOffset, SafeFileHandle to, ref long toOffset, nint count, uint flags);

    [DllImport("libc", EntryPoint = "fchmod")]
    private static extern int SetMode(SafeFileHandle file, uint mode);
}
