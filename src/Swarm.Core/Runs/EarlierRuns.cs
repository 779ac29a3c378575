namespace Swarm.Core.Runs;

/// <summary>
/// Finishes the runs of this agent's earlier processes. A process may have exited after its result was accepted but
/// before it published the outputs, so its successor publishes them. Publishing is idempotent.
/// </summary>
/// <remarks>
/// During replay, a later entry may still reopen an accepted result, so nothing is done until the end of the log.
/// </remarks>
internal sealed class EarlierRuns
{
    private readonly SortedDictionary<ActivityId, Attempt> _standing = [];
    private readonly List<(ActivityId Activity, Attempt Attempt)> _void = [];
    private bool _isCaughtUp;

    /// <summary>A new attempt was opened, so an earlier result of the activity is obsolete.</summary>
    internal void OnOpened(ActivityId activity)
    {
        if (_standing.Remove(activity, out Attempt attempt))
        {
            _void.Add((activity, attempt));
        }
    }

    /// <summary>The log closed an attempt of an earlier process.</summary>
    internal void OnClosed(ActivityId activity, Attempt attempt, bool accepted, Outbox outbox)
    {
        if (accepted)
        {
            _standing[activity] = attempt;
        }
        else
        {
            _void.Add((activity, attempt));
        }

        if (_isCaughtUp)
        {
            Settle(outbox);
        }
    }

    /// <summary>Replay reached the end of the log.</summary>
    internal void OnCaughtUp(Outbox outbox)
    {
        _isCaughtUp = true;
        Settle(outbox);
    }

    private void Settle(Outbox outbox)
    {
        foreach ((ActivityId activity, Attempt attempt) in _standing)
        {
            outbox.Add(new Effect.Publish(activity, attempt));
        }

        foreach ((ActivityId activity, Attempt attempt) in _void)
        {
            outbox.Add(new Effect.Discard(activity, attempt));
        }

        _standing.Clear();
        _void.Clear();
    }
}
