using System.Buffers.Text;
using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>
/// Counts the times that SIGTERM was sent to all processes, as by a shutdown or at the end of a batch job. A program
/// may then exit with 0 although its work is not done.
/// </summary>
/// <remarks>
/// Our own handler runs late, and cannot tell whether the programs were signaled too. So an idle shell runs beside
/// them, in a session of its own. The kernel shows its signal at once, and most senders begin with the oldest.
/// </remarks>
internal sealed class SignalWitness : IDisposable
{
    private const string Shell = "/bin/sh";
    private const ulong TerminateBit = 1UL << (Libc.SignalTerminate - 1);

    private static readonly ConcurrentDictionary<int, bool> s_all = new();

    private readonly Lock _gate = new();
    private byte[] _text = new byte[4096];
    private int _status;
    private int _input;
    private int _count;
    private bool _isDisposed;

    /// <summary>The shell's process id; 0 while there is none.</summary>
    internal int Pid { get; private set; }

    /// <summary>Whether a child is a witness, and so no orphan.</summary>
    internal static bool Has(int pid) => s_all.ContainsKey(pid);

    /// <summary>The number of signals since the first call.</summary>
    /// <param name="seesPending">Whether to count one that the shell has not handled yet, which takes longer.</param>
    internal int Count(bool seesPending = true)
    {
        lock (_gate)
        {
            if (Pid != 0)
            {
                Check(seesPending);
            }

            if (Pid == 0 && !_isDisposed)
            {
                Start();
            }

            return _count;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            if (Pid != 0)
            {
                End(isReaped: false);
            }
        }
    }

    private void Check(bool seesPending)
    {
        bool isPending = seesPending && IsPending();
        int reaped = Libc.WaitPid(Pid, out int status, Libc.DoNotWait);
        if (isPending || reaped != 0)
        {
            _count += isPending || (reaped > 0 && status == Libc.SignalTerminate) ? 1 : 0;
            End(isReaped: reaped != 0);
        }
    }

    private bool IsPending()
    {
        int length;
        while ((length = ProcFile.ReadAgain(_status, _text)) == _text.Length)
        {
            _text = new byte[2 * length];
        }

        ReadOnlySpan<byte> field = "\nShdPnd:\t"u8;
        int at = _text.AsSpan(0, Math.Max(0, length)).IndexOf(field);
        return at >= 0 && Utf8Parser.TryParse(_text.AsSpan(at + field.Length), out ulong signals, out _, 'x')
            && (signals & TerminateBit) != 0;
    }

    // Its input ends with this process, even after SIGKILL.
    private void Start()
    {
        (int read, _input) = Libc.OpenPipe();
        ProcessSpec shell = new()
        {
            FileName = "sh",
            Arguments = ["-c", "read -r _", "signal-witness"],
            WorkingDirectory = "/",
            Environment = new Dictionary<string, string> { ["LC_ALL"] = "C" },
            InputPath = $"/proc/self/fd/{read}",
        };
        using Spawner spawner = new();
        if (spawner.Start(Shell, shell, new(read, read, SpawnDescriptors.InheritCgroup), out int pid) == 0)
        {
            s_all[Pid = pid] = true;
            _status = Libc.Open($"/proc/{pid}/status", Libc.ReadOnly | Libc.CloseOnExec);
        }
        else
        {
            _ = Libc.Close(_input);
        }

        _ = Libc.Close(read);
    }

    private void End(bool isReaped)
    {
        if (!isReaped)
        {
            _ = Libc.Kill(Pid, Libc.SignalKill);
            _ = Libc.WaitPid(Pid, out _, 0);
        }

        _ = Libc.Close(_input);
        _ = Libc.Close(_status);
        s_all.TryRemove(Pid, out _);
        Pid = 0;
    }
}
