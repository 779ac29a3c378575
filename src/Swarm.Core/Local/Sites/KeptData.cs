namespace Swarm.Core.Local.Sites;

/// <summary>
/// Follows a campaign's marks of what stays at its site to the activities that would take it away indirectly. It is
/// stricter than the replicated rule, which compares only an activity's own references, so it is applied before a
/// delegation is proposed and again before its inputs are offered.
/// </summary>
public static class KeptData
{
    private const string TransferPlugin = "transfer";

    /// <summary>Why an activity may not go to another site; null if no mark leads to it.</summary>
    public static string? GetRefusalReason(CampaignGraph graph, ActivitySpec activity)
    {
        DataRef[] marks = [.. MarksOf(graph)];
        for (ActivitySpec? generator = Find(graph, activity.GeneratedBy);
            generator is { Expansion: { } expansion };
            generator = Find(graph, generator.GeneratedBy))
        {
            if (Find(graph, expansion.Join) is { StaysAtSite: true }
                || marks.Any(mark => mark is DataRef.Output output && output.Activity == expansion.Join))
            {
                return $"it is part of '{Printable.Of(expansion.Join, 60)}', which is kept at this site";
            }

            // Lines, file names and a sub-campaign's text become arguments. A condition passes nothing on.
            if (expansion.Kind is not (ExpansionKind.Condition or ExpansionKind.Loop)
                && FindMark(graph, marks, generator.Inputs.Select(input => input.Ref)) is { } source)
            {
                return $"it was generated from '{Printable.Of(source.Redacted, 100)}', which is kept at this site";
            }
        }

        return FindMark(graph, marks, activity.Inputs.Select(input => input.Ref).Concat(activity.Outputs)) is { } kept
            ? $"'{Printable.Of(kept.Redacted, 100)}' is kept at this site" : null;
    }

    /// <summary>The kept paths at this site's agents: relative to an agent's root, or absolute.</summary>
    public static IReadOnlyList<string> PathsOf(CampaignGraph graph) =>
    [
        .. MarksOf(graph).Select(mark => mark switch
        {
            DataRef.At { Place.Site: null } at => at.IsAbsolute ? "/" + at.Path : at.Path,
            DataRef.Uri { Scheme: "file" or "local" } file => file.Rest,
            _ => null,
        }).OfType<string>().Distinct(),
    ];

    private static ActivitySpec? Find(CampaignGraph graph, string? name) =>
        name is not null && graph.TryFind(name, out int index) ? graph.Activities[index] : null;

    // A kept output is kept at the paths where it is published too.
    private static IEnumerable<DataRef> MarksOf(CampaignGraph graph) => graph.Settings.KeptAtSite
        .SelectMany(mark => DestinationsOf(Find(graph, (mark as DataRef.Output)?.Activity)).Prepend(mark))
        .Select(DataOverlap.ForAnyItem);

    private static IEnumerable<DataRef> DestinationsOf(ActivitySpec? producer) =>
        producer?.Outputs.Where(output => output is DataRef.At or DataRef.Uri) ?? [];

    private static DataRef? FindMark(CampaignGraph graph, DataRef[] marks, IEnumerable<DataRef> references)
    {
        if (marks.Length == 0)
        {
            return null;
        }

        Queue<DataRef> open = new(references);
        HashSet<string> seen = new(StringComparer.Ordinal);
        while (open.TryDequeue(out DataRef? data))
        {
            if (marks.FirstOrDefault(mark => Covers(mark, data)) is { } found)
            {
                return found;
            }

            if (data is DataRef.Output output && seen.Add(output.Activity)
                && Find(graph, output.Activity) is { } producer)
            {
                // The outputs of a join or a transfer are its inputs.
                bool isCopy = producer.Plugin is Expansion.Plugin or TransferPlugin;
                foreach (DataRef same in
                    DestinationsOf(producer).Concat(isCopy ? producer.Inputs.Select(input => input.Ref) : []))
                {
                    open.Enqueue(same);
                }
            }
        }

        return null;
    }

    // Release 0.2.0 left a trigger's placeholder among the marks, and a firing does not say which paths replaced it.
    private static bool Covers(DataRef mark, DataRef data) => mark == TriggerInputs.One || mark == TriggerInputs.All
        ? data is DataRef.At { Place.Site: null } : DataOverlap.Overlap(data, mark);
}
