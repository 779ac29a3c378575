using System.Text;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>
/// The read end of a program's output pipe. Bytes go to a file up to a limit, and the tail stays in memory.
/// </summary>
/// <remarks>
/// Unlike redirecting to a file, a pipe makes the limit exact and creates no file for a silent program. Agent CPU time
/// per program, as medians of ten interleaved rounds on two busy cores: /dev/null 52 µs; silent, 64 µs with pipes and
/// 164 µs with files; one line of output, 160 µs with pipes and 119 µs with files. Used only by the watcher thread.
/// </remarks>
internal sealed class OutputPipe(int descriptor, string? path, long capBytes, int tailBytes) : IDisposable
{
    // More than a pipe's capacity. Further output from a daemonized process is not awaited.
    private const int MaxDrainBytes = 1 << 20;
    private const int KeptOnFullDiskBytes = 1 << 20;

    private readonly TailBuffer _tail = new(tailBytes);
    private SafeFileHandle? _file;
    private long _written;
    private bool _isCut = path is null;

    /// <summary>Whether the file is missing some output. False if no file was requested.</summary>
    internal bool IsFileCut => _isCut && path is not null;

    /// <summary>Sees all output, also beyond the cap.</summary>
    internal LineMatcher? Lines { get; init; }

    /// <summary>Hides secrets before anything else sees the output; null if the program has none.</summary>
    internal StreamMask? Mask { get; init; }

    /// <summary>The descriptor to wait on.</summary>
    internal int Descriptor { get; } = descriptor;

    /// <summary>The tail of the output.</summary>
    internal string Tail => _tail.ToString();

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Mask is not null)
        {
            Store(Mask.Finish());
        }

        _file?.Dispose();
    }

    /// <summary>Reads the available bytes; false at the end of the output.</summary>
    internal bool TryRead(byte[] buffer)
    {
        nint count = Libc.Read(Descriptor, buffer, buffer.Length);
        if (count > 0)
        {
            Append(buffer.AsSpan(0, (int)count));
        }

        return count > 0 || (count < 0 && !IsOver());
    }

    /// <summary>Reads the remaining bytes after the program has exited.</summary>
    internal void Drain(byte[] buffer)
    {
        for (int left = MaxDrainBytes; left > 0;)
        {
            nint count = Libc.Read(Descriptor, buffer, buffer.Length);
            if (count <= 0)
            {
                return;
            }

            Append(buffer.AsSpan(0, (int)count));
            left -= (int)count;
        }
    }

    /// <summary>Takes bytes that the program wrote.</summary>
    internal void Append(ReadOnlySpan<byte> bytes) => Store(Mask is null ? bytes : Mask.Pass(bytes));

    private static bool IsOver() =>
        System.Runtime.InteropServices.Marshal.GetLastPInvokeError() is not (Libc.TryAgain or Libc.Interrupted);

    private void Store(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        _tail.Add(bytes);
        Lines?.Add(bytes);
        if (_isCut)
        {
            return;
        }

        try
        {
            int part = (int)Math.Min(bytes.Length, capBytes - _written);
            Write(bytes[..part]);
            if (part < bytes.Length)
            {
                Cut($"cut after {capBytes} bytes");
            }
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            // Losing the log must not fail the program. Further output goes only to the tail.
            _isCut = true;
            _tail.Add(Encoding.UTF8.GetBytes($"\n[swarm: the log ends here: {full.Message}]\n"));
            GiveSpaceBack();
        }
    }

    // Logs stay until their campaign is deleted, so one that has filled the disk would fail all later work.
    private void GiveSpaceBack()
    {
        if (_written <= KeptOnFullDiskBytes)
        {
            return;
        }

        try
        {
            RandomAccess.SetLength(_file!, _written = KeptOnFullDiskBytes);
            Cut("cut here, because the disk had no room for the whole log");
        }
        catch (IOException)
        {
            // The tail already says that the log is incomplete.
        }
    }

    private void Cut(string why)
    {
        _isCut = true;
        Write(Encoding.UTF8.GetBytes($"\n[swarm: {why}]\n"));
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        if (_file is null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path!))!);
            _file = File.OpenHandle(path!, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        }

        RandomAccess.Write(_file, bytes, _written);
        _written += bytes.Length;
    }
}
