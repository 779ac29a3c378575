using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Execution;

/// <summary>
/// The reading end of a program's output: bytes go to a file up to a cap, and the last of them stay in memory.
/// </summary>
/// <remarks>
/// A pipe, not the file itself as the program's output: only so does the cap hold at the byte, and a program that says
/// nothing makes no file. Our own processor time for a program, medians of ten interleaved rounds on two busy cores:
/// /dev/null 52 µs; silent 64 µs by pipes, 164 µs by files; with one line said 160 µs by pipes, 119 µs by files. Used
/// by the watcher's thread alone.
/// </remarks>
internal sealed class OutputPipe(int descriptor, string? path, long capBytes, int tailBytes) : IDisposable
{
    // More than a pipe holds: what a program that left its group goes on saying is not waited for.
    private const int MaxDrainBytes = 1 << 20;

    private readonly TailText _tail = new(tailBytes);
    private SafeFileHandle? _file;
    private long _written;
    private bool _isCut = path is null;

    /// <summary>Whether the file lacks some of what was said; where there is none, nothing is missing.</summary>
    internal bool IsFileCut => _isCut && path is not null;

    /// <summary>Sees all output, also beyond the cap.</summary>
    internal LineMatcher? Lines { get; init; }

    /// <summary>The descriptor to wait on.</summary>
    internal int Descriptor { get; } = descriptor;

    /// <summary>The last of what was said.</summary>
    internal string Tail => _tail.ToString();

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    /// <summary>Takes what is there; false at the end of the output.</summary>
    internal bool TryRead(byte[] buffer)
    {
        nint count = Libc.Read(Descriptor, buffer, buffer.Length);
        if (count > 0)
        {
            Keep(buffer.AsSpan(0, (int)count));
        }

        return count > 0 || (count < 0 && !IsOver());
    }

    /// <summary>Takes what is left after the program ended.</summary>
    internal void Drain(byte[] buffer)
    {
        for (int left = MaxDrainBytes; left > 0;)
        {
            nint count = Libc.Read(Descriptor, buffer, buffer.Length);
            if (count <= 0)
            {
                return;
            }

            Keep(buffer.AsSpan(0, (int)count));
            left -= (int)count;
        }
    }

    private static bool IsOver() =>
        System.Runtime.InteropServices.Marshal.GetLastPInvokeError() is not (Libc.TryAgain or Libc.Interrupted);

    private void Keep(ReadOnlySpan<byte> said)
    {
        _tail.Add(said);
        Lines?.Add(said);
        if (_isCut)
        {
            return;
        }

        try
        {
            int part = (int)Math.Min(said.Length, capBytes - _written);
            Write(said[..part]);
            if (part < said.Length)
            {
                Cut($"cut after {capBytes} bytes");
            }
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            // The program goes on: losing its log must not fail it. What follows lives in the tail only.
            _isCut = true;
            _tail.Add(Encoding.UTF8.GetBytes($"\n[swarm: the log ends here: {full.Message}]\n"));
        }
    }

    private void Cut(string why)
    {
        _isCut = true;
        Write(Encoding.UTF8.GetBytes($"\n[swarm: {why}]\n"));
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        _file ??= File.OpenHandle(path!, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.Write(_file, bytes, _written);
        _written += bytes.Length;
    }
}
