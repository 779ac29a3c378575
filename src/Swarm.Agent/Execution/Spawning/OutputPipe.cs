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

    private readonly TailBuffer _tail = new(tailBytes);
    private readonly LogFile? _file = path is null ? null : new(path, capBytes);

    /// <summary>Whether the file is missing some output. False if no file was requested.</summary>
    internal bool IsFileCut => _file is { IsCut: true };

    /// <summary>Sees all output, also beyond the cap.</summary>
    internal LineMatcher? Lines { get; init; }

    /// <summary>Hides secrets before anything else sees the output; null if the program has none.</summary>
    internal StreamMask? Mask { get; init; }

    /// <summary>The descriptor to wait on.</summary>
    internal int Descriptor { get; } = descriptor;

    /// <summary>The tail of the output.</summary>
    internal string Tail => _tail + (_file?.Failure is { } why ? $"\n[swarm: the log is incomplete: {why}]\n" : "");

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
        _file?.Append(bytes);
    }
}
