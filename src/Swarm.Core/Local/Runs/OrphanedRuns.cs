using Swarm.Core.Messages;

namespace Swarm.Core.Local.Runs;

/// <summary>
/// Finishes the runs of this agent's earlier processes. A process may have exited after its result was accepted but
/// before it published the outputs, so its successor publishes them. Publishing is idempotent.
/// </summary>
/// <remarks>
/// During replay, a later entry may still reopen an accepted result, so nothing is done until the end of the log.
/// </remarks>
internal sealed class OrphanedRuns
{
    private readonly SortedDictionary<ActivityId, Attempt> _toPublish = [];
    private readonly List<(ActivityId Activity, Attempt Attempt)> _toDiscard = [];
    private bool _isCaughtUp;

    /// <summary>A new attempt was opened, so an earlier result of the activity is obsolete.</summary>
    internal void OnOpened(ActivityId activity)
    {
        if (_toPublish.Remove(activity, out Attempt attempt))
        {
            _toDiscard.Add((activity, attempt));
        }
    }

    /// <summary>The log closed an attempt of an earlier process.</summary>
    internal void OnClosed(ActivityId activity, Attempt attempt, bool accepted, Outbox outbox)
    {
        if (accepted)
        {
            _toPublish[activity] = attempt;
        }
        else
        {
            _toDiscard.Add((activity, attempt));
        }

        if (_isCaughtUp)
        {
            Flush(outbox);
        }
    }

    /// <summary>Replay reached the end of the log.</summary>
    internal void OnCaughtUp(Outbox outbox)
    {
        _isCaughtUp = true;
        Flush(outbox);
    }

    private void Flush(Outbox outbox)
    {
        foreach ((ActivityId activity, Attempt attempt) in _toPublish)
        {
            outbox.Add(new Effect.Publish(activity, attempt));
        }

        foreach ((ActivityId activity, Attempt attempt) in _toDiscard)
        {
            outbox.Add(new Effect.Discard(activity, attempt));
        }

        _toPublish.Clear();
        _toDiscard.Clear();
    }
}
