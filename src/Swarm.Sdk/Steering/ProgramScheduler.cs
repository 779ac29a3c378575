using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Runs the program of open campaigns as one logical thread (docs/design/programs.md). The program gets its next result
/// only when it is at rest: when it has no continuation left, and none of its threads can run.
/// </summary>
/// <param name="ownsProcess">Whether the program is all that its process does, so that all threads count.</param>
internal sealed class ProgramScheduler(bool ownsProcess)
{
    private const int StackBytes = 8 << 20;
    private const int SpinsPerScan = 32;

    private readonly object _gate = new();
    private readonly List<IProgramInput> _inputs = [];
    private readonly List<(TaskCompletionSource Done, bool CountsVoids)> _drains = [];

    // Continuations that the scheduler's thread has caused, in their order; and those from other threads and timers, in
    // the order of the turns that began to wait. A branch that was asleep at the last delivery comes last, so that it
    // cannot split what follows from a result.
    private readonly Queue<Action> _caused = [];
    private readonly PriorityQueue<Action, (bool WasAsleep, long Turn, long Version)> _foreign = new();
    private readonly Queue<Action> _sendings = [];

    // Null while no campaign is open.
    private Thread? _thread;
    private volatile bool _isBusy;
    private bool _hasNews;
    private long _turnAtDelivery;

    // It changes whenever the program does anything.
    private long _version;

    // The program's other threads: those that are not blocked, those of them with the floor, and the blocked ones.
    private int _beside;
    private int _floors;
    private int _blocked;
    private int _asyncVoids;

    /// <summary>That of a program which the command or an agent has started; null in any other process.</summary>
    internal static ProgramScheduler? OfProcess { get; } =
        CampaignNotice.HasParent || HostedProgram.IsRunning ? new(ownsProcess: true) : null;

    /// <summary>How often a branch has gone on that was asleep at the delivery before.</summary>
    internal long Wakings { get; private set; }

    /// <summary>Notes that this thread adds a step, which must not be sent before the thread waits or yields.</summary>
    internal void TakeFloor()
    {
        if (ProgramTurn.Running is { IsBeside: true, HasFloor: false } turn
            && SynchronizationContext.Current is ProgramTurn)
        {
            using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
            turn.HasFloor = true;
            _floors++;
        }
    }

    /// <summary>Sends the steps so far: at once, or if that is not safe, when the program is next at rest.</summary>
    /// <param name="steps">Keeps other threads from adding steps.</param>
    /// <param name="send">Does it.</param>
    internal void Send(Lock steps, Action send)
    {
        if (ProgramTurn.Running?.TryInstall() == true)
        {
            TakeFloor();
        }

        using ProgramTurn.SdkScope sdk = ProgramTurn.EnterSdk();

        // Sending blocks, and needs a free thread of the pool.
        if (!(ownsProcess && Thread.CurrentThread.IsThreadPoolThread))
        {
            lock (steps)
            {
                if (IsAlone())
                {
                    send();
                    return;
                }
            }
        }

        lock (_gate)
        {
            _sendings.Enqueue(() => Send(steps, send));
            Wake(starts: true);
        }
    }

    /// <summary>Takes the results of a campaign until it is over.</summary>
    internal void Serve(IProgramInput input)
    {
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        if (!_inputs.Contains(input))
        {
            _inputs.Add(input);
        }

        Wake(starts: true);
    }

    /// <summary>Says that an input may have a result.</summary>
    internal void Notify()
    {
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        _hasNews = true;
        Monitor.Pulse(_gate);
    }

    /// <summary>Completes when the program is at rest and waits for no step.</summary>
    /// <param name="countsVoids">Whether its <c>async void</c> methods must have ended too.</param>
    internal Task DrainAsync(bool countsVoids)
    {
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        if (_thread is null && !(countsVoids && _asyncVoids > 0))
        {
            return Task.CompletedTask;
        }

        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _drains.Add((done, countsVoids));
        Wake(starts: true);
        return done.Task;
    }

    internal void Post(ProgramTurn origin, Action continuation)
    {
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        if (_thread is null)
        {
            ThreadPool.UnsafeQueueUserWorkItem(work => work(), continuation, preferLocal: false);
        }
        else if (_thread == Thread.CurrentThread)
        {
            _caused.Enqueue(continuation);
        }
        else
        {
            _foreign.Enqueue(continuation, (origin.Number <= _turnAtDelivery, origin.Number, _version));
        }

        Wake();
    }

    internal void CountAsyncVoid(int change)
    {
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        _asyncVoids += change;
        Wake();
    }

    internal void OnEntered(ProgramTurn turn)
    {
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        turn.IsBeside = _thread != Thread.CurrentThread;
        _beside += turn.IsBeside ? 1 : 0;
        _version++;
        if (ownsProcess || _thread is not null)
        {
            turn.TryInstall();
        }
    }

    internal void OnLeft(ProgramTurn turn)
    {
        if (turn.IsBeside)
        {
            using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
            _beside--;
            _floors -= turn.HasFloor ? 1 : 0;
            Wake();
        }
    }

    // A new thread goes on in place of the scheduler's own, which may be waiting for a result.
    internal void OnBlocked(ProgramTurn turn)
    {
        OnLeft(turn);
        using ProgramTurn.QuietLock held = ProgramTurn.Lock(_gate);
        _blocked++;
        if (!turn.IsBeside)
        {
            (turn.IsBeside, turn.HasFloor, _isBusy, _thread) = (true, true, false, null);
            Wake(starts: true);
        }
    }

    internal void OnUnblocked(ProgramTurn turn)
    {
        using (ProgramTurn.Lock(_gate))
        {
            (_blocked, _beside) = (_blocked - 1, _beside + 1);
            _floors += turn.HasFloor ? 1 : 0;
            _version++;
        }

        // The thread is inside a wait of .NET, and must not begin another.
        SpinWait.SpinUntil(() => !turn.HasFloor || !_isBusy);
    }

    private bool IsAlone()
    {
        lock (_gate)
        {
            return _floors == (ProgramTurn.Running is { HasFloor: true } ? 1 : 0)
                && (!_isBusy || _thread == Thread.CurrentThread);
        }
    }

    private void Wake(bool starts = false)
    {
        (_version, _hasNews) = (_version + 1, true);
        if (starts && _thread is null)
        {
            _thread = new(Run, StackBytes) { IsBackground = true, Name = "campaign program" };
            _thread.UnsafeStart();
        }

        Monitor.Pulse(_gate);
    }

    private void Run()
    {
        while (TakeNext() is { } work)
        {
            work();
        }
    }

    // Null if this thread is no longer needed.
    private Action? TakeNext()
    {
        long restingAt = -1;
        for (SpinWait pause = default; ; pause.SpinOnce())
        {
            long version;
            bool hasOthers;
            lock (_gate)
            {
                if (_thread != Thread.CurrentThread || !AwaitWork())
                {
                    return null;
                }

                bool isAtRest = !ownsProcess || restingAt == _version;
                if (isAtRest || (_caused.Count > 0 && _blocked == 0))
                {
                    _isBusy = true;
                    return Dequeue();
                }

                (version, hasOthers) = (_version, _beside + _blocked > 0);
            }

            bool mayScan = hasOthers ? pause.NextSpinWillYield : pause.Count % SpinsPerScan == SpinsPerScan - 1;
            if ((!hasOthers && ProcessRest.IsPoolIdle()) || (mayScan && ProcessRest.AreOthersWaiting()))
            {
                (restingAt, pause) = (version, default);
            }
        }
    }

    private Action Dequeue()
    {
        if (_caused.TryDequeue(out Action? next))
        {
            return next;
        }

        if (_foreign.TryDequeue(out next, out (bool WasAsleep, long, long) order))
        {
            Wakings += order.WasAsleep ? 1 : 0;
            return next;
        }

        if (_sendings.TryDequeue(out next))
        {
            return next;
        }

        _turnAtDelivery = ProgramTurn.Latest;
        return Deliver;
    }

    private bool AwaitWork()
    {
        _isBusy = false;
        while (_floors > 0 || !(_hasNews || _caused.Count + _foreign.Count + _sendings.Count > 0))
        {
            if (_floors == 0 && _inputs.Count + _drains.Count == 0)
            {
                _thread = null;
                return false;
            }

            Monitor.Wait(_gate);
        }

        return true;
    }

    private void Deliver()
    {
        IProgramInput[] inputs;
        long version;
        lock (_gate)
        {
            (inputs, version, _hasNews) = ([.. _inputs], _version, false);
        }

        bool hasDelivered = Array.Exists(inputs, input => input.TryDeliver());
        lock (_gate)
        {
            _hasNews |= hasDelivered;
            if (hasDelivered || version != _version)
            {
                return;
            }

            _inputs.RemoveAll(input => input.IsOver);
            if (!_inputs.Exists(input => input.IsAwaited))
            {
                _drains.RemoveAll(drain => !(drain.CountsVoids && _asyncVoids > 0) && drain.Done.TrySetResult());
            }
        }
    }
}
