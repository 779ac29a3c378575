namespace Swarm.Sdk.Steering;

/// <summary>What a program that resumes a campaign has to keep of it, and what it has to be warned of.</summary>
/// <param name="earlierEnds">The declarations of the steps that had ended there, in that order.</param>
/// <param name="graph">The steps that the program has added so far.</param>
/// <param name="warn">Tells the user.</param>
internal sealed class ResumedWork(IReadOnlyList<long> earlierEnds, Func<CampaignGraph> graph, Action<string> warn)
{
    private readonly Dictionary<long, long> _places =
        earlierEnds.Index().ToDictionary(one => one.Item, one => (long)one.Index - earlierEnds.Count);

    // The first awaited step that acts only outside the swarm and has run again, and the number of steps by then.
    private (string Name, int Steps)? _effect;
    private bool _hasWarned;

    /// <summary>The place of a wait before all events, if all its activities had ended there; else null.</summary>
    /// <remarks>Reused steps end at once, and in that order a program could take another path.</remarks>
    internal long? PlaceOf(IReadOnlyList<string> activities)
    {
        long?[] places = _places.Count == 0 ? [] : [.. activities.Select(PlaceOf)];
        return places.Contains(null) ? null : places.Max();
    }

    /// <summary>Takes the end of a step for which the program waits.</summary>
    internal void OnAwaited(CampaignEvent end)
    {
        if (_places.Count > 0 && _effect is null && end is { State: ActivityState.Completed, Cost.IsReused: false }
            && Find(end.Activity!) is (_, { Outputs: [], OutputPatterns: [], Expansion: null, Plugin: not "noop" }))
        {
            _effect = (end.Activity!, graph().Activities.Count);
        }
    }

    /// <summary>Takes the end of any step.</summary>
    internal void OnEnded(CampaignEvent end)
    {
        if (!_hasWarned && end.Cost.IsReused && _effect is var (cause, steps) && Find(end.Activity!)?.Index >= steps)
        {
            _hasWarned = true;
            warn($"'{Printable.Of(end.Activity!, 60)}' is reused, although the program has awaited "
                + $"'{Printable.Of(cause, 60)}' before it, which has run anew and has no outputs. An await is no "
                + "dependency: give each step that needs its effect .After(…), and name it in --rerun");
        }
    }

    private long? PlaceOf(string activity) =>
        Find(activity) is (_, var step) && _places.TryGetValue(step.Declaration, out long place) ? place : null;

    private (int Index, ActivitySpec Step)? Find(string activity) =>
        graph() is var known && known.TryFind(activity, out int index) ? (index, known.Activities[index]) : null;
}
