namespace Swarm.Sdk.Steering;

/// <summary>
/// Completes the program's tasks in the order of the log, one at a time, and each only while the program waits for it.
/// A replay, in which all have ended at once, therefore shows the program what the first run did.
/// </summary>
/// <remarks>
/// The program goes on inside a delivery, so its async methods do not run at the same time. When it runs on another
/// thread, as it does at its start, deliveries wait for the end of that <see cref="ProgramTurn"/>.
/// </remarks>
internal sealed class Deliveries : IDisposable
{
    private const int StackBytes = 8 << 20;
    private const int MaxPrefetched = 16;

    // Nothing tells when the program begins to wait for a task.
    private static readonly TimeSpan s_longestPoll = TimeSpan.FromMilliseconds(32);

    // A program on another thread may be in the middle of a WhenAny, and about to wait for an earlier task too.
    private static readonly TimeSpan s_settleTime = TimeSpan.FromMilliseconds(20);

    // A program that waits for no task may be polling them.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_blockedTime = TimeSpan.FromMilliseconds(100);

    private readonly object _gate = new();
    private readonly TimeProvider _time;
    private readonly ITimer _rescue;
    private readonly Action<Exception> _onUnreadable;
    private readonly HashSet<Waiter> _open = [];

    // The open ones that have their place already.
    private readonly SortedDictionary<(long Place, long Wait), Waiter> _placed = [];
    private readonly Dictionary<ProgramTurn, (long LastWait, long? BlockedSince)> _turns = [];
    private readonly SortedSet<Waiter> _due =
        new(Comparer<Waiter>.Create((one, other) => one.Order.CompareTo(other.Order)));

    private Thread _pump;
    private (bool IsBusy, bool IsInProgram, long Since) _state;
    private bool _isDisposed;
    private int _ownWaits;

    /// <param name="time">The clock.</param>
    /// <param name="onUnreadable">Is told of a result that cannot be read, before the program is.</param>
    internal Deliveries(TimeProvider time, Action<Exception> onUnreadable)
    {
        (_time, _onUnreadable, _state) = (time, onUnreadable, (false, false, time.GetTimestamp()));
        lock (_gate)
        {
            _pump = StartPump();
        }

        _rescue = time.CreateTimer(_ => ReplaceBlockedPump(), null, s_blockedTime, s_blockedTime);
    }

    /// <summary>For how long nothing has been delivered, or could have been.</summary>
    internal TimeSpan IdleTime
    {
        get
        {
            lock (_gate)
            {
                return _state.IsBusy ? TimeSpan.Zero : _time.GetElapsedTime(_state.Since);
            }
        }
    }

    /// <summary>Lets its thread end once nothing is left to deliver.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.PulseAll(_gate);
        }
    }

    internal void Add(Waiter waiter)
    {
        lock (_gate)
        {
            _open.Add(waiter);
            if (waiter.Place is { } place)
            {
                _placed.Add((place, waiter.Order.Wait), waiter);
            }

            if (Thread.CurrentThread != _pump && ProgramTurn.Current is { } turn)
            {
                _turns[turn] = (_time.GetTimestamp(), null);
            }

            if (_state == default)
            {
                (_pump, _state) = (StartPump(), (false, false, _time.GetTimestamp()));
                _rescue.Change(s_blockedTime, s_blockedTime);
            }
        }
    }

    /// <summary>Takes a waiter whose <see cref="Waiter.Order"/> is decided.</summary>
    internal void MakeDue(Waiter waiter)
    {
        lock (_gate)
        {
            if (_open.Remove(waiter))
            {
                _placed.Remove((waiter.Place ?? 0, waiter.Order.Wait));
                waiter.WasAwaitedEarly = IsWanted(waiter);
                _due.Add(waiter);
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Runs work of the SDK for the program, which may block without waiting for a delivery.</summary>
    internal T WithoutRescue<T>(Func<T> work)
    {
        Interlocked.Increment(ref _ownWaits);
        try
        {
            return work();
        }
        finally
        {
            Interlocked.Decrement(ref _ownWaits);
        }
    }

    private Thread StartPump()
    {
        Thread pump = new(Pump, StackBytes) { IsBackground = true, Name = "campaign program" };
        pump.UnsafeStart();
        return pump;
    }

    private void Pump()
    {
        for (bool hasJustRun = false; TakeNext(hasJustRun) is { } waiter; hasJustRun = true)
        {
            try
            {
#pragma warning disable VSTHRD002 // This thread has nothing else to do, and later results must wait.
                PrepareAsync(waiter).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            }
            catch (Exception unreadable) when (unreadable is not StepException)
            {
                _onUnreadable(unreadable);
            }
            catch (StepException)
            {
                // The step has no such file, which a replay finds too.
            }

            lock (_gate)
            {
                _state = (true, true, _time.GetTimestamp());
            }

            waiter.Deliver();
        }
    }

    // The next results are fetched meanwhile.
    private Task PrepareAsync(Waiter waiter)
    {
        Task prepared = waiter.PrepareAsync();
        Waiter[] next;
        lock (_gate)
        {
            next = prepared.IsCompleted ? [] : [.. _due.Take(MaxPrefetched)];
        }

        // Each is awaited in its turn.
        _ = Array.ConvertAll(next, one => one.PrepareAsync());
        return prepared;
    }

    // Null if this thread is no longer needed.
    private Waiter? TakeNext(bool hasJustRun)
    {
        lock (_gate)
        {
            (Waiter? Waiter, long Since) seen = default;
            TimeSpan poll = TimeSpan.FromMilliseconds(1);
            _state = _pump == Thread.CurrentThread ? (false, false, _time.GetTimestamp()) : _state;
            while (_pump == Thread.CurrentThread)
            {
                // First, because the program may begin further waits until its turn ends.
                bool isHeld = IsProgramRunning();
                Waiter? first = _due.Min is { } min && IsWanted(min) ? min : _due.FirstOrDefault(IsWanted);
                seen = seen.Waiter == first ? seen : (first, _time.GetTimestamp());
                bool isSettled = first == _due.Min || hasJustRun || _time.GetElapsedTime(seen.Since) > s_settleTime
                    || first?.WasAwaitedEarly == true;
                if (!isHeld && (first is null ? FindPolled() : isSettled ? first : null) is { } next
                    && !IsBehindOpenWait(next))
                {
                    _due.Remove(next);
                    _state = (true, false, _state.Since);
                    return next;
                }

                if (_isDisposed && _open.Count + _due.Count == 0)
                {
                    _rescue.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                    _state = default;
                    return null;
                }

                hasJustRun = false;
                Monitor.Wait(_gate, _due.Count == 0 ? Timeout.InfiniteTimeSpan : poll);
                poll = _due.Count == 0 || poll >= s_longestPoll ? poll : poll * 2;
            }

            return null;
        }
    }

    // A thread that stays blocked, or busy for long, may be waiting for a delivery.
    private bool IsProgramRunning()
    {
        bool isRunning = false;
        foreach ((ProgramTurn turn, (long lastWait, long? blockedSince)) in _turns.ToArray())
        {
            if (turn.IsOver || _time.GetElapsedTime(lastWait) > s_patience)
            {
                _turns.Remove(turn);
                continue;
            }

            long? blocked =
                turn.IsBlocked && Volatile.Read(ref _ownWaits) == 0 ? blockedSince ?? _time.GetTimestamp() : null;
            _turns[turn] = (lastWait, blocked);
            isRunning |= blocked is not { } since || _time.GetElapsedTime(since) <= s_settleTime;
        }

        return isRunning;
    }

    private bool IsBehindOpenWait(Waiter due) => _placed.Count > 0
        && _placed.TakeWhile(open => open.Key.CompareTo(due.Order) < 0).Any(open => IsAwaited(open.Value));

    private static bool IsAwaited(Waiter waiter) => !waiter.Task.IsCompleted && TaskFacts.IsAwaited(waiter.Task);

    private static bool IsWanted(Waiter waiter) => waiter.Task.IsCompleted || TaskFacts.IsAwaited(waiter.Task);

    private Waiter? FindPolled() => _due.Count > 0 && _time.GetElapsedTime(_state.Since) > s_patience
        && !_open.Any(IsAwaited) ? _due.Min : null;

    // A program that reads the Result of a task inside a delivery would wait for ever.
    private void ReplaceBlockedPump()
    {
        lock (_gate)
        {
            if (_state.IsInProgram && _time.GetElapsedTime(_state.Since) > s_blockedTime
                && Volatile.Read(ref _ownWaits) == 0 && _pump.ThreadState.HasFlag(ThreadState.WaitSleepJoin)
                && _due.Any(IsWanted))
            {
                (_pump, _state) = (StartPump(), (false, false, _time.GetTimestamp()));
            }
        }
    }
}
