using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>Shows a program that resumes a campaign the ends of the steps that it had there as it saw them.</summary>
/// <remarks>Reused steps end at once, and in that order a program could take another path.</remarks>
/// <param name="known">The program's own campaign; null if it resumes none.</param>
/// <param name="graph">The steps that the program has added so far.</param>
internal sealed class ResumedWork(RecordedProgram? known, Func<CampaignGraph> graph)
{
    private readonly Dictionary<long, long> _byDeclaration = PlacesOf(known?.EarlierEnds ?? []);
    private readonly Dictionary<string, long> _byName = PlacesOf(known?.PastEnds ?? []);
    private readonly Dictionary<string, CampaignEvent> _failures =
        (known?.PastFailures ?? []).ToDictionary(failure => failure.Activity!);

    // A rehearsal replays an older program.
    private readonly Dictionary<string, long> _declarations =
        (known is { IsPast: true } ? known.Steps : []).ToDictionary(step => step.Name, step => step.Declaration);

    /// <summary>The place of a wait before all events, if all its activities had ended there; else null.</summary>
    internal long? PlaceOf(IReadOnlyList<string> activities)
    {
        long?[] places = _byDeclaration.Count + _byName.Count == 0 ? [] : [.. activities.Select(PlaceOf)];
        return places.Contains(null) ? null : places.Max();
    }

    /// <summary>
    /// An end, with the failure that stands in place of the cancellation which the swarm makes of it.
    /// </summary>
    internal CampaignEvent AsItWas(CampaignEvent end) =>
        end.State == ActivityState.Canceled && _failures.GetValueOrDefault(end.Activity!) is { } failure
            ? failure with { Number = end.Number, Index = end.Index } : end;

    private static Dictionary<T, long> PlacesOf<T>(IReadOnlyList<T> ends)
        where T : notnull => ends.Index().ToDictionary(one => one.Item, one => (long)one.Index - ends.Count);

    private long? PlaceOf(string activity) => _byName.TryGetValue(activity, out long place)
        || (graph() is var steps && steps.TryFind(activity, out int index) && _byDeclaration.TryGetValue(
            _declarations.GetValueOrDefault(activity, steps.Activities[index].Declaration), out place)) ? place : null;
}
