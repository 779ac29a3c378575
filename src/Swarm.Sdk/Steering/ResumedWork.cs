namespace Swarm.Sdk.Steering;

/// <summary>The order in which a program that resumes a campaign gets the ends of the steps that it had there.</summary>
/// <remarks>Reused steps end at once, and in that order a program could take another path.</remarks>
/// <param name="earlierEnds">The declarations of the steps that had ended there, in that order.</param>
/// <param name="graph">The steps that the program has added so far.</param>
internal sealed class ResumedWork(IReadOnlyList<long> earlierEnds, Func<CampaignGraph> graph)
{
    private readonly Dictionary<long, long> _places =
        earlierEnds.Index().ToDictionary(one => one.Item, one => (long)one.Index - earlierEnds.Count);

    /// <summary>The place of a wait before all events, if all its activities had ended there; else null.</summary>
    internal long? PlaceOf(IReadOnlyList<string> activities)
    {
        long?[] places = _places.Count == 0 ? [] : [.. activities.Select(PlaceOf)];
        return places.Contains(null) ? null : places.Max();
    }

    private long? PlaceOf(string activity) => graph() is var known && known.TryFind(activity, out int index)
        && _places.TryGetValue(known.Activities[index].Declaration, out long place) ? place : null;
}
