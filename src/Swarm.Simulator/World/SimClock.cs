namespace Swarm.Simulation.World;

/// <summary>Virtual time: an event queue ordered by time, then by insertion.</summary>
internal sealed class SimClock
{
    private readonly PriorityQueue<Action, (long Micros, long Number)> _queue = new();
    private long _number;

    /// <summary>The current time, in microseconds since the run began.</summary>
    internal long Now { get; private set; }

    /// <summary>Schedules an action after a delay.</summary>
    internal void After(long micros, Action action) =>
        _queue.Enqueue(action, (Now + Math.Max(0, micros), _number++));

    /// <summary>Runs the next action.</summary>
    /// <returns>Whether there was one.</returns>
    internal bool Step()
    {
        if (!_queue.TryDequeue(out Action? action, out (long Micros, long Number) at))
        {
            return false;
        }

        Now = at.Micros;
        action();
        return true;
    }
}
