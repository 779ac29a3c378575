using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using Swarm.Agent.Platform;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Processes;

/// <summary>Passes the <see cref="JobSignals.Warnings"/> that this process gets on to its programs.</summary>
/// <remarks>
/// A warning would kill a process without a handler, such as the shell or the <c>tee</c> of a script. So it goes to the
/// outermost processes that have one, and they are responsible for their children.
/// </remarks>
internal sealed class WarningRelay : IDisposable
{
    private const int MaxDepth = 32;

    // With an EXIT trap, Bash catches every fatal signal, including SIGVTALRM, and passes none on.
    private const ulong VirtualTimerBit = 1UL << 25;

    // For each running program, whether it has got a warning.
    private readonly ConcurrentDictionary<int, bool> _programs = new();
    private readonly PosixSignalRegistration[] _signals;

    internal WarningRelay() => _signals =
        [.. JobSignals.Warnings.Select(signal => PosixSignalRegistration.Create((PosixSignal)signal, OnSignal))];

    public void Dispose() => Array.ForEach(_signals, signal => signal.Dispose());

    internal void Add(int program) => _programs[program] = false;

    /// <returns>Whether the program has got a warning.</returns>
    internal bool Remove(int program) => _programs.TryRemove(program, out bool wasWarned) && wasWarned;

    private static int[] HandlersOf(int pid, ulong signalBit, int depth)
    {
        // A blocked signal is read with sigwait or signalfd.
        ulong handled = (ProcFile.Read($"/proc/{pid}/status") ?? "").Split('\n')
            .Select(line => line.Split('\t') is ["SigBlk:" or "SigCgt:", var mask]
                ? ulong.Parse(mask, NumberStyles.HexNumber, CultureInfo.InvariantCulture) : 0UL)
            .Aggregate((all, one) => all | one);
        int[] own = (handled & signalBit) != 0 ? [pid] : [];
        bool isResponsible = own.Length > 0 && ((handled & VirtualTimerBit) == 0 || ProcessTable.NameOf(pid) != "bash");
        return isResponsible || depth == 0
            ? own : [.. own, .. ProcessTable.ChildrenOf(pid).SelectMany(one => HandlersOf(one, signalBit, depth - 1))];
    }

    private void OnSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        int signal = (int)context.Signal;
        foreach (int program in _programs.Keys)
        {
            if (HandlersOf(program, 1UL << (signal - 1), MaxDepth) is [_, ..] handlers)
            {
                _programs.TryUpdate(program, true, false);
                Array.ForEach(handlers, handler => _ = Libc.Kill(handler, signal));
            }
        }
    }
}
