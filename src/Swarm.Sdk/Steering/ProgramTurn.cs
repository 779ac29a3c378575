namespace Swarm.Sdk.Steering;

/// <summary>
/// The time that one thread spends in the program's code without yielding. As that thread's synchronization context,
/// it returns the program's awaits to the <see cref="ProgramScheduler"/>, and tells it when the thread blocks.
/// </summary>
/// <remarks>
/// The program's code is all that descends from the method which has created a campaign. .NET reports each switch of a
/// thread into or out of that execution context.
/// </remarks>
internal sealed class ProgramTurn : SynchronizationContext
{
    /// <summary>The id of the thread that calls the entry point.</summary>
    internal const int MainThread = 1;

    private static readonly AsyncLocal<ProgramScheduler?> s_program = new(OnSwitch);

    // Unlike s_isInSdk, this follows the SDK's work onto other threads.
    private static readonly AsyncLocal<bool> s_isSdkWork = new();
    private static long s_count;
    private static ProgramTurn? s_ofMain;

    [ThreadStatic]
    private static ProgramTurn? s_running;

    [ThreadStatic]
    private static bool s_isInSdk;

    private readonly ProgramScheduler _scheduler;

    private ProgramTurn(ProgramScheduler scheduler)
    {
        _scheduler = scheduler;
        SetWaitNotificationRequired();
    }

    /// <summary>That of this thread; null outside the program's code.</summary>
    internal static ProgramTurn? Running => s_running;

    /// <summary>The number of the latest turn.</summary>
    internal static long Latest => Interlocked.Read(ref s_count);

    /// <summary>Its position among all turns.</summary>
    internal long Number { get; } = Interlocked.Increment(ref s_count);

    /// <summary>Whether its thread is not the scheduler's, and counts among its other threads.</summary>
    internal bool IsBeside { get; set; }

    /// <summary>Whether the scheduler waits for its end, because it may be in the middle of defining a step.</summary>
    internal bool HasFloor { get; set; }

    /// <summary>Makes the calling method and all that it goes on to do part of a program.</summary>
    /// <param name="scheduler">That of the program, unless the caller has one.</param>
    /// <returns>The caller's scheduler.</returns>
    /// <remarks>
    /// A campaign that the SDK makes for itself joins nothing. The program may be waiting for that work, which would
    /// then wait for the program's thread.
    /// </remarks>
    internal static ProgramScheduler Join(ProgramScheduler scheduler) =>
        s_isSdkWork.Value ? scheduler : s_program.Value ??= scheduler;

    /// <summary>Ends the turn of an entry point that is not async and has returned.</summary>
    internal static void EndMain() => s_ofMain?._scheduler.OnLeft(s_ofMain);

    /// <summary>Runs work of the SDK. Its waits do not yield the turn, and its tasks are not the program's.</summary>
    internal static SdkScope EnterSdk() => new(s_program.Value);

    /// <summary>Locks an object without the notification that a contended lock would send.</summary>
    internal static QuietLock Lock(object gate) => new(gate);

    /// <summary>Makes it its thread's context, unless the application has one of its own there.</summary>
    /// <returns>Whether it is that context now.</returns>
    internal bool TryInstall()
    {
        if (Current is null or ProgramTurn)
        {
            SetSynchronizationContext(this);
        }

        return Current == this;
    }

    public override void Post(SendOrPostCallback d, object? state) => _scheduler.Post(this, () => d(state));

    public override void OperationStarted() => _scheduler.CountAsyncVoid(1);

    public override void OperationCompleted() => _scheduler.CountAsyncVoid(-1);

    public override int Wait(nint[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        if (s_isInSdk || s_running is not { } turn)
        {
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);
        }

        turn._scheduler.OnBlocked(turn);
        try
        {
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);
        }
        finally
        {
            turn._scheduler.OnUnblocked(turn);
        }
    }

    private static void OnSwitch(AsyncLocalValueChangedArgs<ProgramScheduler?> change)
    {
        if (s_isInSdk)
        {
            return;
        }

        if (s_running is { } over)
        {
            s_running = null;
            SetSynchronizationContext(Current is ProgramTurn ? null : Current);
            over._scheduler.OnLeft(over);
        }

        if (change.CurrentValue is { } scheduler)
        {
            s_running = new(scheduler);
            scheduler.OnEntered(s_running);
        }

        if (Environment.CurrentManagedThreadId == MainThread)
        {
            s_ofMain = s_running;
        }
    }

    /// <summary>See <see cref="EnterSdk"/>.</summary>
    internal readonly ref struct SdkScope
    {
        private readonly ProgramScheduler? _program;
        private readonly SynchronizationContext? _context = Current;
        private readonly bool _wasInSdk = s_isInSdk;
        private readonly bool _wasSdkWork = s_isSdkWork.Value;

        internal SdkScope(ProgramScheduler? program)
        {
            (_program, s_isInSdk) = (program, true);
            (s_program.Value, s_isSdkWork.Value) = (null, true);
            SetSynchronizationContext(null);
        }

        public void Dispose()
        {
            SetSynchronizationContext(_context);
            (s_program.Value, s_isSdkWork.Value) = (_program, _wasSdkWork);
            s_isInSdk = _wasInSdk;
        }
    }

    /// <summary>See <see cref="Lock"/>.</summary>
    internal readonly ref struct QuietLock
    {
        private readonly object _gate;
        private readonly bool _wasInSdk = s_isInSdk;

        internal QuietLock(object gate)
        {
            (_gate, s_isInSdk) = (gate, true);
            Monitor.Enter(gate);
        }

        public void Dispose()
        {
            Monitor.Exit(_gate);
            s_isInSdk = _wasInSdk;
        }
    }
}
