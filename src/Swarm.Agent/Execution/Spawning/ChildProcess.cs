using System.Buffers;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>A running program: the leader of a process group, with its output pipes and exit status.</summary>
internal sealed class ChildProcess
{
    private const long Closed = -1;
    private const int BufferSizeBytes = 64 * 1024;

    private readonly ChildWatcher _watcher;
    private readonly int _pidFd;
    private readonly IoCounters _counters;
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<ProgramExit> _ended;
    private readonly TaskCompletionSource _leaderExited;
    private OutputPipe _output;
    private OutputPipe _error;
    private int[] _writeEnds = [];
    private long _outputWatch;
    private long _errorWatch;
    private long _endWatch;
    private bool _hasGrace;
    private bool _hasExited;
    private bool _reaped;

    private ChildProcess(
        int pid,
        int pidFd,
        IoCounters counters,
        OutputPipe output,
        OutputPipe error,
        ChildWatcher watcher,
        bool isInline)
    {
        Pid = pid;
        _pidFd = pidFd;
        _counters = counters;
        _output = output;
        _error = error;
        _watcher = watcher;
        TaskCreationOptions options = isInline ? default : TaskCreationOptions.RunContinuationsAsynchronously;
        _ended = new(options);
        _leaderExited = new(options);
    }

    /// <summary>The process id, which is also the group id.</summary>
    internal int Pid { get; }

    /// <summary>The tail of its standard output.</summary>
    internal string OutputTail => _output.Tail;

    /// <summary>Whether its standard output file was truncated.</summary>
    internal bool IsOutputCut => _output.IsFileCut;

    /// <summary>The tail of its standard error.</summary>
    internal string ErrorTail => _error.Tail;

    /// <summary>Completes when the process has been reaped and the group's output has been read.</summary>
    internal Task<ProgramExit> Ended => _ended.Task;

    /// <summary>Completes when the leader exits. Other group members may still be saving their state.</summary>
    internal Task LeaderExited => _leaderExited.Task;

    /// <summary>Takes ownership of a newly started process, and kills it on failure.</summary>
    /// <param name="isInline">Whether those who await its end continue on the watcher's thread.</param>
    /// <exception cref="IOException">No file descriptor is available.</exception>
    internal static ChildProcess Adopt(
        int pid, OutputPipe output, OutputPipe error, ChildWatcher watcher, bool isInline)
    {
        IoCounters counters = new(pid);
        try
        {
            return new ChildProcess(pid, ExitDescriptor.Open(pid), counters, output, error, watcher, isInline);
        }
        catch (IOException)
        {
            counters.Dispose();
            Libc.SignalGroup(pid, Libc.SignalKill);
            _ = Libc.WaitPid(pid, out _, 0);
            throw;
        }
    }

    /// <summary>Starts reading its output and waiting for its exit, and kills it on failure.</summary>
    /// <param name="keepsGroup">Whether the group outlives its leader until <see cref="Kill"/>.</param>
    /// <param name="writeEnds">Descriptors that it closes when it is reaped.</param>
    /// <exception cref="IOException">The epoll registration failed.</exception>
    internal void Watch(bool keepsGroup, int[] writeEnds)
    {
        lock (_gate)
        {
            (_hasGrace, _writeEnds) = (keepsGroup, writeEnds);

            // Under the lock, so that no callback runs before all watch ids are set.
            try
            {
                _outputWatch = _watcher.Watch(_output.Descriptor, OnOutput);
                _errorWatch = _watcher.Watch(_error.Descriptor, OnError);
                _endWatch = _watcher.Watch(_pidFd, OnEnd);
            }
            catch (IOException)
            {
                Reap([]);
                throw;
            }
        }
    }

    /// <summary>Gives its pipes new readers, and returns the old ones with all that it has written so far.</summary>
    internal (OutputPipe Output, OutputPipe Error) Redirect(Func<int, OutputPipe> output, Func<int, OutputPipe> error)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferSizeBytes);
        lock (_gate)
        {
            var old = (Swap(ref _output, _outputWatch, output), Swap(ref _error, _errorWatch, error));
            ArrayPool<byte>.Shared.Return(buffer);
            return old;
        }

        OutputPipe Swap(ref OutputPipe pipe, long watch, Func<int, OutputPipe> next)
        {
            if (watch == Closed)
            {
                return pipe;
            }

            pipe.Drain(buffer);
            pipe.Dispose();
            return Interlocked.Exchange(ref pipe, next(pipe.Descriptor));
        }
    }

    /// <summary>Signals the process group, unless the leader has been reaped.</summary>
    internal void Signal(int signal)
    {
        lock (_gate)
        {
            // After the leader is reaped, the group id may be reused.
            if (!_reaped)
            {
                Libc.SignalGroup(Pid, signal);
            }
        }
    }

    /// <summary>Sends SIGTERM to the group, which may then outlive its leader until <see cref="Kill"/>.</summary>
    /// <param name="hasSignal">Whether the group has it from another sender, and only gets the time.</param>
    internal void Terminate(bool hasSignal = false)
    {
        lock (_gate)
        {
            if (!_reaped)
            {
                _hasGrace = true;
                Libc.SignalGroup(Pid, hasSignal ? 0 : Libc.SignalTerminate);
            }
        }
    }

    /// <summary>Kills the rest of the group.</summary>
    internal void Kill()
    {
        ProgramExit exit;
        lock (_gate)
        {
            _hasGrace = false;
            if (_reaped)
            {
                return;
            }

            if (!_hasExited)
            {
                Libc.SignalGroup(Pid, Libc.SignalKill);
                return;
            }

            byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferSizeBytes);
            exit = Reap(buffer);
            ArrayPool<byte>.Shared.Return(buffer);
        }

        _ended.SetResult(exit);
    }

    private void OnOutput(byte[] buffer) => Read(ref _output, ref _outputWatch, buffer);

    private void OnError(byte[] buffer) => Read(ref _error, ref _errorWatch, buffer);

    private void Read(ref OutputPipe pipe, ref long watch, byte[] buffer)
    {
        lock (_gate)
        {
            if (watch >= 0 && !pipe.TryRead(buffer))
            {
                Close(pipe.Descriptor, ref watch);
            }
        }
    }

    private void OnEnd(byte[] buffer)
    {
        ProgramExit? exit;
        lock (_gate)
        {
            // The group id cannot be reused while the leader is a zombie.
            _hasExited = true;
            exit = _hasGrace ? null : Reap(buffer);
            Close(_pidFd, ref _endWatch);
        }

        _leaderExited.TrySetResult();
        if (exit is not null)
        {
            _ended.SetResult(exit);
        }
    }

    // The leader is not reaped yet, so the group id is still valid: kill the whole group first.
    private ProgramExit Reap(byte[] buffer)
    {
        Libc.SignalGroup(Pid, Libc.SignalKill);
        Finish(_output, ref _outputWatch, buffer);
        Finish(_error, ref _errorWatch, buffer);
        Array.ForEach(_writeEnds, end => _ = Libc.Close(end));
        ProgramExit exit = ProgramExit.Reap(Pid, _counters);
        _counters.Dispose();
        _reaped = true;
        Close(_pidFd, ref _endWatch);
        return exit;
    }

    private void Finish(OutputPipe pipe, ref long watch, byte[] buffer)
    {
        if (watch >= 0)
        {
            pipe.Drain(buffer);
            Close(pipe.Descriptor, ref watch);
        }

        pipe.Dispose();
    }

    private void Close(int descriptor, ref long watch)
    {
        if (watch != Closed)
        {
            _watcher.Close(watch, descriptor);
            watch = Closed;
        }
    }
}
