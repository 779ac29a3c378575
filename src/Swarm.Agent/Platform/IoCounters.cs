using System.Globalization;
using System.Text;

namespace Swarm.Agent.Platform;

/// <summary>The bytes read and written by a process and its reaped children.</summary>
/// <remarks>
/// Open them while the process lives. A zombie's file in <c>/proc</c> belongs to root, but a descriptor that is already
/// open stays readable until the process is reaped.
/// </remarks>
internal sealed class IoCounters(int pid) : IDisposable
{
    private const int MaxBytes = 128;

    private int _descriptor = Libc.Open($"/proc/{pid}/io", Libc.ReadOnly | Libc.CloseOnExec);

    /// <summary>The current values of a running process.</summary>
    internal static (long ReadBytes, long WrittenBytes) Of(int pid)
    {
        using IoCounters counters = new(pid);
        return counters.Read();
    }

    /// <summary>The current values; zeros if they cannot be read.</summary>
    internal (long ReadBytes, long WrittenBytes) Read()
    {
        // The first two lines are rchar and wchar.
        Span<byte> start = stackalloc byte[MaxBytes];
        int count = Math.Max(0, ProcFile.ReadAgain(_descriptor, start));
        return Encoding.Latin1.GetString(start[..count]).Split([' ', '\n'], 5) is [_, string read, _, string written, _]
            ? (long.Parse(read, CultureInfo.InvariantCulture), long.Parse(written, CultureInfo.InvariantCulture))
            : (0, 0);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _descriptor, -1) is >= 0 and int descriptor)
        {
            _ = Libc.Close(descriptor);
        }
    }
}
