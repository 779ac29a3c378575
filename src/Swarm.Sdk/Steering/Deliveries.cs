namespace Swarm.Sdk.Steering;

/// <summary>
/// Completes the program's tasks in the order of the log, one at a time, whether or not anything awaits them. In a
/// replay it shows the program no result that the earlier run had not seen when it added the next step.
/// </summary>
/// <param name="scheduler">Asks for them.</param>
/// <param name="replay">Knows the next step.</param>
/// <param name="stop">Is told why the program cannot go on, before the program is.</param>
internal sealed class Deliveries(ProgramScheduler scheduler, Replay replay, Action<Exception> stop) : IProgramInput
{
    private const int MaxPrefetched = 16;

    private static readonly Comparer<Waiter> s_order =
        Comparer<Waiter>.Create((one, other) => one.Order.CompareTo(other.Order));

    private readonly Lock _lock = new();
    private readonly SortedSet<Waiter> _due = new(s_order);

    // The undecided waits that have their place in the order of a resumed campaign.
    private readonly SortedSet<(long Place, long Wait)> _placed = [];

    // What the program has got: ever, and since it last added steps.
    private readonly HashSet<(string Step, Wanted Wanted)> _got = [];
    private readonly OrderedDictionary<string, bool> _isForEffect = [];
    private int _awaited;
    private volatile bool _isClosed;
    private bool _isStopped;

    // How many new steps the program had added at the last delivery; null once it has been at rest since.
    private int? _newSteps = 0;
    private long _wakings;

    /// <summary>The number of the latest event that the program has seen.</summary>
    internal long Seen { get; private set; }

    /// <summary>Whether the program has been told that the campaign stops, so that its steps now clean up.</summary>
    internal bool HasSeenStop { get; set; }

    public bool IsAwaited => Volatile.Read(ref _awaited) > 0;

    public bool IsOver => _isClosed && !IsAwaited;

    internal void Close()
    {
        _isClosed = true;
        scheduler.Notify();
    }

    /// <summary>Lifts the limit of the replay, so that the program gets the cause.</summary>
    internal void Stop() => Volatile.Write(ref _isStopped, true);

    internal void Add(Waiter waiter)
    {
        lock (_lock)
        {
            _awaited++;
            if (waiter.Place is { } place)
            {
                _placed.Add((place, waiter.Order.Wait));
            }
        }

        scheduler.Serve(this);
    }

    /// <summary>Stops counting a wait as one for which the program has to stay.</summary>
    internal void Release(Waiter waiter)
    {
        lock (_lock)
        {
            _awaited -= waiter.IsReleased ? 0 : 1;
            waiter.IsReleased = true;
            _placed.Remove((waiter.Place ?? 0, waiter.Order.Wait));
        }

        scheduler.Notify();
    }

    /// <summary>Takes a waiter that is decided, with its position among the results.</summary>
    internal void MakeDue(Waiter waiter, long position)
    {
        lock (_lock)
        {
            _placed.Remove((waiter.Place ?? 0, waiter.Order.Wait));
            waiter.Order = (position, waiter.Order.Wait);
            _due.Add(waiter);
        }

        scheduler.Notify();
    }

    /// <summary>Completes a wait for an end or a value that the program has got before, as polling needs.</summary>
    internal void DeliverIfRepeated(Waiter waiter)
    {
        lock (_lock)
        {
            if (waiter.Wanted == Wanted.Files || !_got.Contains((waiter.Step, waiter.Wanted)) || !_due.Remove(waiter))
            {
                return;
            }
        }

        Prepare(waiter);
        Deliver(waiter);
    }

    /// <summary>The steps whose ends the program has got since the last call.</summary>
    internal AwaitedStep[] TakeAwaited()
    {
        lock (_lock)
        {
            AwaitedStep[] awaited = [.. _isForEffect.Select(one => new AwaitedStep(one.Key, one.Value))];
            _isForEffect.Clear();
            return awaited;
        }
    }

    public bool TryDeliver()
    {
        // The earlier run would have sent a step that follows directly from a result before any that is still missing.
        // A branch that has woken meanwhile may have slept until the end of that run.
        if (replay.NewSteps > _newSteps && scheduler.Wakings == _wakings && !replay.IsComplete)
        {
            stop(replay.Divergence());
        }

        _newSteps = null;
        if (TakeNext() is not { } waiter)
        {
            return false;
        }

        Prepare(waiter);
        (Seen, _newSteps, _wakings) = (Math.Max(Seen, waiter.Event), replay.NewSteps, scheduler.Wakings);
        Deliver(waiter);
        return true;
    }

    private void Deliver(Waiter waiter)
    {
        lock (_lock)
        {
            bool isForEffect = waiter is { Wanted: Wanted.End, Failure: null };
            bool wasRead = _got.Contains((waiter.Step, Wanted.Files)) || _got.Contains((waiter.Step, Wanted.Value));
            if (waiter.Event > 0 && _got.Add((waiter.Step, waiter.Wanted)) && !wasRead)
            {
                foreach (string activity in waiter.Activities)
                {
                    _isForEffect[activity] = isForEffect;
                }
            }
        }

        HasSeenStop |= waiter.IsStop;
        Release(waiter);
        waiter.Deliver();
    }

    private Waiter? TakeNext()
    {
        lock (_lock)
        {
            return _due.Min is { } next && (_placed.Count == 0 || _placed.Min.CompareTo(next.Order) > 0)
                && (_isStopped || next.Event < replay.Horizon) && _due.Remove(next) ? next : null;
        }
    }

    // The next results are fetched meanwhile.
    private void Prepare(Waiter waiter)
    {
        Task prepared = waiter.PrepareAsync();
        Waiter[] next;
        lock (_lock)
        {
            next = prepared.IsCompleted ? [] : [.. _due.Take(MaxPrefetched)];
        }

        foreach (Waiter one in next)
        {
            one.Prefetch();
        }

        try
        {
#pragma warning disable VSTHRD002 // This thread has nothing else to do, and later results must wait.
            prepared.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
        catch (StepException)
        {
            // The step has no such file, which a replay finds too.
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            stop(unreadable);
        }
    }
}
