namespace Swarm.Sdk.Steering;

/// <summary>
/// The first end of each activity, which is the one that the program sees, and the waits that these decide.
/// </summary>
/// <param name="deliveries">Takes the decided waits.</param>
/// <param name="graph">The steps that the program has added so far.</param>
/// <param name="resumed">Knows the campaigns that are resumed.</param>
internal sealed class StepEnds(Deliveries deliveries, Func<CampaignGraph> graph, ResumedWork resumed)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (CampaignEvent End, CampaignEvent Cause)> _ends = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<Waiter>> _waiting = new(StringComparer.Ordinal);
    private readonly List<Waiter> _failed = [];
    private readonly List<Waiter> _unreported = [];
    private readonly HashSet<string> _spared = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Exception> _refused = new(StringComparer.Ordinal);
    private CampaignEvent? _lastCause;
    private Exception? _stop;
    private long _waits;

    /// <summary>The event with which a safe stop has begun; null for none.</summary>
    internal CampaignEvent? Stopping { get; private set; }

    /// <summary>The first end of an activity; null if it has had none.</summary>
    internal CampaignEvent? Of(string activity)
    {
        lock (_lock)
        {
            return _ends.GetValueOrDefault(activity).End;
        }
    }

    /// <summary>The activities whose failure the program has caught and survived.</summary>
    /// <param name="fatal">The exception that has ended the program; null for none.</param>
    internal string[] Handled(Exception? fatal)
    {
        lock (_lock)
        {
            string? cause = StepException.In(fatal)?.Cause;
            return
            [
                .. _failed.Where(waiter => IsCaught(waiter) && ((StepException)waiter.Failure!).Cause != cause)
                    .SelectMany(waiter => waiter.Activities).Distinct(),
            ];
        }
    }

    /// <summary>The first failure that the program has been given, but has not caught; null for none.</summary>
    internal StepException? FindIgnored()
    {
        lock (_lock)
        {
            HashSet<string> seen = [.. Handled(null)];
            return _failed.Where(waiter => waiter.Task.IsFaulted && !waiter.Activities.Any(seen.Contains))
                .Select(waiter => (StepException)waiter.Failure!).FirstOrDefault(one => one.Code != ErrorCode.Canceled);
        }
    }

    /// <summary>Those whose failure it has got since the last call, and has caught.</summary>
    internal string[] TakeHandled()
    {
        lock (_lock)
        {
            string[] seen = [.. _unreported.Where(IsCaught).SelectMany(one => one.Activities)];
            _unreported.RemoveAll(one => one.Task.IsCompleted);
            return seen;
        }
    }

    /// <summary>Notes steps whose results the program gets also after a safe stop.</summary>
    internal void Spare(IEnumerable<string> activities)
    {
        lock (_lock)
        {
            _spared.UnionWith(activities);
        }
    }

    /// <summary>Fails the waits for steps that the campaign will never have, now and later.</summary>
    internal void Refuse(IEnumerable<string> activities, Exception refusal)
    {
        lock (_lock)
        {
            foreach (string name in activities)
            {
                _refused[name] = refusal;
                _waiting.Remove(name, out List<Waiter>? waiters);
                waiters?.ForEach(waiter => Fail(waiter, refusal));
            }
        }
    }

    internal void Add(Waiter waiter)
    {
        lock (_lock)
        {
            (waiter.Place, waiter.Order) = (resumed.PlaceOf(waiter.Activities), (0, ++_waits));
            deliveries.Add(waiter);
            if (waiter.Activities.FirstOrDefault(_refused.ContainsKey) is { } refused)
            {
                Fail(waiter, _refused[refused]);
            }

            foreach ((CampaignEvent end, _) in waiter.Activities.Where(_ends.ContainsKey).Select(name => _ends[name])
                .OrderBy(one => one.End.Number))
            {
                Count(waiter, end);
            }

            foreach (string name in waiter.Open == 0 ? [] : waiter.Activities.Where(name => !_ends.ContainsKey(name)))
            {
                (_waiting.GetValueOrDefault(name) ?? (_waiting[name] = [])).Add(waiter);
            }

            if (waiter.Activities.Count == 0)
            {
                deliveries.MakeDue(waiter, 0);
            }

            StopWaiting();
        }
    }

    internal void OnEvent(CampaignEvent change)
    {
        lock (_lock)
        {
            Stopping ??= change.Facts.Cause == StatusCause.Stopping ? change : null;
            if (change is not { Activity: { } name, Facts.IsRetried: false } || !change.State.IsFinal())
            {
                return;
            }

            change = resumed.AsItWas(change);
            _lastCause = change.State is ActivityState.Failed or ActivityState.Canceled ? change : _lastCause;
            if (_ends.TryAdd(name, (change, _lastCause ?? change)) && _waiting.Remove(name, out List<Waiter>? waiters))
            {
                waiters.ForEach(waiter => Count(waiter, change));
            }
        }
    }

    /// <summary>Fails all waits for activities that have not ended, now and later.</summary>
    internal void Stop(Exception cause)
    {
        lock (_lock)
        {
            _stop ??= cause;
            StopWaiting();
        }
    }

    private static string StopMessage(CampaignEvent stop) => $"The campaign was stopped: {stop.Message.TrimEnd('.')}.";

    private static bool IsCaught(Waiter failed) =>
        failed.Task.IsFaulted && CaughtFailures.Include((StepException)failed.Failure!);

    private void StopWaiting()
    {
        if (_stop is null)
        {
            return;
        }

        foreach (Waiter waiter in _waiting.Values.SelectMany(all => all))
        {
            Fail(waiter, _stop);
        }

        _waiting.Clear();
    }

    private void Fail(Waiter waiter, Exception cause)
    {
        if (waiter.Open > 0)
        {
            (waiter.Open, waiter.Failure, waiter.IsStop) = (0, cause, true);
            deliveries.MakeDue(waiter, long.MaxValue);
        }
    }

    private void Count(Waiter waiter, CampaignEvent end)
    {
        if (waiter.Open == 0 || (--waiter.Open > 0 && end.State == ActivityState.Completed))
        {
            return;
        }

        (waiter.Open, waiter.Event) = (0, end.Number);
        if (end.Number > Stopping?.Number && !_spared.Contains(end.Activity!))
        {
            (waiter.Failure, waiter.IsStop) = (new CampaignStoppedException(StopMessage(Stopping)), true);
        }
        else if (end.State != ActivityState.Completed)
        {
            CampaignEvent cause = CauseOf(end);
            waiter.Failure = StepException.Of(
                cause == end ? cause.Activity! : waiter.Step,
                (cause.Activity!, cause.State, cause.Code, cause.Message, cause.Facts),
                waiter.Wanted == Wanted.Value || cause.Facts.Exception.Length > 0);
            _failed.Add(waiter);
            _unreported.Add(waiter);
        }

        deliveries.MakeDue(waiter, waiter.Place ?? end.Number);
    }

    // Only the activities of a block are not in the graph. A join is skipped directly after their failure.
    private CampaignEvent CauseOf(CampaignEvent end)
    {
        CampaignGraph known = graph();
        while (end.State == ActivityState.Skipped && known.TryFind(end.Activity!, out int index)
            && known.Parents(index).ToArray()
                .Select(parent => _ends.GetValueOrDefault(known.Activities[parent].Name).End)
                .Where(parent => parent?.State > ActivityState.Completed && parent.Number < end.Number)
                .MinBy(parent => parent.Number) is { } earlier)
        {
            end = earlier;
        }

        return end.State == ActivityState.Skipped ? _ends[end.Activity!].Cause : end;
    }
}
