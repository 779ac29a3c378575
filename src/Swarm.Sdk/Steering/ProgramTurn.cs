namespace Swarm.Sdk.Steering;

/// <summary>The time from a wait that the program begins on a thread until the program yields that thread.</summary>
/// <remarks>
/// .NET reports that end as a change of the thread's execution context. Code that does not descend from the method
/// that has created a campaign lacks the marked context, and has no turns.
/// </remarks>
internal sealed class ProgramTurn
{
    private static readonly AsyncLocal<bool> s_isProgram = new(OnContextChanged);

    [ThreadStatic]
    private static ProgramTurn? s_current;

    private readonly Thread _thread = Thread.CurrentThread;
    private volatile bool _isOver;

    private ProgramTurn()
    {
    }

    /// <summary>That of this thread; null if its end would go unnoticed.</summary>
    internal static ProgramTurn? Current => s_isProgram.Value ? s_current ??= new() : null;

    internal bool IsOver => _isOver || !_thread.IsAlive;

    /// <summary>Whether its thread waits, perhaps for the result of a task.</summary>
    internal bool IsBlocked => _thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

    /// <summary>Marks the calling method and all that it goes on to do as the program.</summary>
    internal static void MarkCaller() => s_isProgram.Value = true;

    private static void OnContextChanged(AsyncLocalValueChangedArgs<bool> change)
    {
        if (!change.CurrentValue && s_current is { } turn)
        {
            (turn._isOver, s_current) = (true, null);
        }
    }
}
