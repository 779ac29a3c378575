using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>Finds and writes holes, the runs of zeros in a file that take no disk space.</summary>
internal static class SparseFile
{
    // Shorter holes would cost more in writes and extents than they save.
    private const int BlockBytes = 64 << 10;
    private const int SeekHole = 4;

    /// <summary>Whether the file system reports a hole between an offset and the end of a file.</summary>
    internal static bool HasHoles(SafeFileHandle file, long offset) =>
        Seek(file, offset, SeekHole) is >= 0 and var hole && hole < RandomAccess.GetLength(file);

    /// <summary>Adds bytes to a file that ends at the offset, and leaves holes for blocks of zeros.</summary>
    /// <exception cref="IOException">The disk is full.</exception>
    internal static void Append(SafeFileHandle file, ReadOnlySpan<byte> content, long offset)
    {
        int unwritten = 0;
        for (int at = 0; at + BlockBytes <= content.Length; at += BlockBytes)
        {
            if (!content.Slice(at, BlockBytes).ContainsAnyExcept((byte)0))
            {
                // An empty write makes no system call.
                RandomAccess.Write(file, content[unwritten..at], offset + unwritten);
                unwritten = at + BlockBytes;
            }
        }

        if (unwritten < content.Length)
        {
            RandomAccess.Write(file, content[unwritten..], offset + unwritten);
        }
        else
        {
            RandomAccess.SetLength(file, offset + content.Length);
        }
    }

    [DllImport("libc", EntryPoint = "lseek")]
    private static extern long Seek(SafeFileHandle file, long offset, int origin);
}
