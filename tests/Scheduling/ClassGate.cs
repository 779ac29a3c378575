namespace Swarm.Tests;

/// <summary>
/// Limits how many test classes run at once, by the machine's free CPU time. So tests that wait overlap, and tests that
/// compute do not make agents miss their timeouts.
/// </summary>
/// <param name="maxClasses">The limit on an idle machine. One class may always run.</param>
internal sealed class ClassGate(int maxClasses)
{
    private const double CoresToGrow = 0.3;
    private const double CoresToKeep = 0.05;

    private readonly Lock _lock = new();
    private readonly PriorityQueue<TaskCompletionSource, (int Rank, int Arrival)> _waiting = new();
    private int _limit = 1;
    private int _running;
    private int _arrivals;

    /// <summary>Waits for a turn. Longer classes go first, so that no run ends with one of them alone.</summary>
    internal Task EnterAsync(int length = 0)
    {
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _waiting.Enqueue(turn, (-length, _arrivals++));
            Admit();
        }

        return turn.Task;
    }

    internal void Leave()
    {
        lock (_lock)
        {
            _running--;
            Admit();
        }
    }

    /// <summary>Adapts the limit to the cores that were free since the last call.</summary>
    internal void Observe(double freeCores)
    {
        int change = freeCores >= CoresToGrow ? 1 : freeCores >= CoresToKeep ? 0 : -1;
        lock (_lock)
        {
            _limit = Math.Clamp(_running + change, 1, maxClasses);
            Admit();
        }
    }

    private void Admit()
    {
        while (_running < _limit && _waiting.TryDequeue(out TaskCompletionSource? turn, out _))
        {
            _running++;
            turn.SetResult();
        }
    }
}
