using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;

namespace Swarm.Agent.Platform;

/// <summary>
/// Reads files of <c>/proc</c>. Three are read for every program, and <see cref="File.ReadAllText(string)"/> adds a
/// lock, a stat and a seek to each, and an exception if the process has gone.
/// </summary>
internal static class ProcFile
{
    private const int PageBytes = 4096;

    /// <summary>The file's text; null if it does not exist or cannot be read.</summary>
    internal static string? Read(string path)
    {
        int descriptor = Libc.Open(path, Libc.ReadOnly | Libc.CloseOnExec);
        if (descriptor < 0)
        {
            return null;
        }

        byte[] page = ArrayPool<byte>.Shared.Rent(PageBytes);
        try
        {
            string text = "";
            nint count;
            while ((count = Libc.Read(descriptor, page, PageBytes)) > 0)
            {
                text += Encoding.Latin1.GetString(page, 0, (int)count);
            }

            return count == 0 ? text : null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(page);
            _ = Libc.Close(descriptor);
        }
    }

    /// <summary>Reads the current start of a file that stays open, with one call; -1 on failure.</summary>
    internal static int ReadAgain(int descriptor, Span<byte> start) =>
        (int)ReadAt(descriptor, ref start[0], start.Length, 0);

    [DllImport("libc", EntryPoint = "pread")]
    private static extern nint ReadAt(int descriptor, ref byte buffer, nint count, nint offset);
}
