namespace Swarm.Model;

/// <summary>
/// Follows a campaign's marks of what stays at its site to the activities that would take it away indirectly. It is
/// stricter than the replicated rule, which compares only an activity's own references, so it is applied before a
/// delegation is proposed and again before its inputs are offered.
/// </summary>
internal static class KeptData
{
    private const string TransferPlugin = "transfer";

    // Stands for what a call leaves in its service, which the release of the call's outputs does not cover.
    private const string ServiceState = ServiceUse.Socket;
    private const int MaxCopyPaths = 256;

    /// <summary>Why an activity may not go to another site; null if no mark leads to it.</summary>
    internal static string? GetRefusalReason(CampaignGraph graph, ActivitySpec activity)
    {
        DataRef[] marks = [.. MarksOf(graph)];
        foreach (ActivitySpec generator in GeneratorsOf(graph, activity))
        {
            string join = generator.Expansion!.Join;
            if (Find(graph, join) is { StaysAtSite: true }
                || marks.Any(mark => mark is DataRef.Output output && output.Activity == join))
            {
                return $"it is part of '{Printable.Of(join, 60)}', which is kept at this site";
            }

            if (FindMark(graph, marks, ItemSourcesOf(generator)) is { } source)
            {
                return $"it was generated from '{Printable.Of(source.Redacted, 100)}', which is kept at this site";
            }
        }

        DataRef? kept = FindMark(graph, marks, ReferencesOf(activity))
            ?? marks.FirstOrDefault(mark => activity.Outputs.Any(output => Covers(mark, output)));
        if (kept is null)
        {
            return null;
        }

        string reason = $"'{Printable.Of(kept.Redacted, 100)}' is kept at this site";
        return !graph.Settings.KeepsResults
            || ReferencesOf(activity).Concat(activity.Outputs).Any(data => Covers(kept, data))
                ? reason : $"{reason}, and so are its results; call ReleaseFromSite() on the step whose outputs may go";
    }

    /// <summary>Whether a reference names kept data, or a copy or result that the campaign makes of it.</summary>
    internal static bool IsKept(CampaignGraph graph, DataRef data) =>
        FindMark(graph, [.. MarksOf(graph)], AsReadHere(graph, data)) is not null;

    /// <summary>Whether an activity that may go to another site reads, or may come to read, an output.</summary>
    internal static bool MayLeave(CampaignGraph graph, ActivitySpec producer)
    {
        DataRef output = new DataRef.Output(producer.Name, "");
        if (graph.Settings.StaysAtSite || IsKept(graph, output))
        {
            return false;
        }

        return graph.Activities.Any(reader => reader is { StaysAtSite: false, Hook: null, NeedsApproval: false }
            && reader.Name != producer.Name
            && (reader.Expansion is { IsDone: false } || (reader.Plugin != Expansion.Plugin
                && Reach(graph, CarriedBy(graph, reader)).Any(data => DataOverlap.Overlap(data, output))
                && GetRefusalReason(graph, reader) is null)));
    }

    /// <summary>The kept paths at this site's agents, and those of their copies: below a root, or absolute.</summary>
    internal static IReadOnlyList<string> PathsOf(CampaignGraph graph)
    {
        DataRef[] marks = [.. MarksOf(graph)];
        string[] copies =
        [
            .. PathsOf(graph.Publishers.Select(index => graph.Activities[index])
                .Where(one => FindMark(graph, marks, [new DataRef.Output(one.Name, "")]) is not null)
                .SelectMany(DestinationsOf)),
        ];

        // The list travels with each request for a path, so many copies are named by the folders that hold them.
        while (copies.Length > MaxCopyPaths)
        {
            copies = [.. copies.Select(path => path[..Math.Max(0, path.LastIndexOf('/'))]).Distinct()];
        }

        return [.. PathsOf(marks).Union(copies)];
    }

    /// <summary>
    /// The paths whose data reaches an activity through other activities. Only their holders know whether they are
    /// links to kept data.
    /// </summary>
    internal static IReadOnlyList<DataRef.At> IndirectSourcesOf(CampaignGraph graph, ActivitySpec activity) =>
    [
        .. Reach(graph, CarriedBy(graph, activity)).OfType<DataRef.Output>()
            .Select(output => Find(graph, output.Activity)).OfType<ActivitySpec>()
            .SelectMany(producer => SourcesOf(graph, producer))
            .Concat(GeneratorsOf(graph, activity).SelectMany(ItemSourcesOf))
            .OfType<DataRef.At>().Where(at => at.Place.Site is null).Distinct(),
    ];

    /// <summary>The activity, marked to stay at the site if it may handle anything that is kept here.</summary>
    internal static ActivitySpec Marked(CampaignGraph graph, ActivitySpec activity)
    {
        // Only staging finds out whether a path is a link to kept data.
        bool hasMarks = graph.Settings.KeptAtSite.Count > 0;
        bool stays = graph.Settings.StaysAtSite
            || ((hasMarks || activity.GeneratedBy is not null) && GetRefusalReason(graph, activity) is not null)
            || (hasMarks && PathsOf(Reach(graph, CarriedBy(graph, activity))).Any())
            || (hasMarks && ReferencesOf(activity).Any(data => IsKept(graph, data)));
        return stays ? activity with { StaysAtSite = true } : activity;
    }

    private static IEnumerable<string> PathsOf(IEnumerable<DataRef> references) => references
        .Select(data => data switch
        {
            DataRef.At { Place.Site: null } at => at.IsAbsolute ? "/" + at.Path : at.Path,
            DataRef.Uri { Scheme: "file" or "local" } file => file.Rest,
            _ => null,
        }).OfType<string>().Distinct();

    private static ActivitySpec? Find(CampaignGraph graph, string? name) =>
        name is not null && graph.TryFind(name, out int index) ? graph.Activities[index] : null;

    private static IEnumerable<ActivitySpec> GeneratorsOf(CampaignGraph graph, ActivitySpec activity)
    {
        for (ActivitySpec? generator = Find(graph, activity.GeneratedBy);
            generator is { Expansion: not null };
            generator = Find(graph, generator.GeneratedBy))
        {
            yield return generator;
        }
    }

    // Lines, file names and a sub-campaign's text become arguments. A condition passes nothing on.
    private static IEnumerable<DataRef> ItemSourcesOf(ActivitySpec generator) =>
        generator.Expansion!.Kind is ExpansionKind.Condition or ExpansionKind.Loop ? [] : ReferencesOf(generator);

    private static IEnumerable<DataRef> CarriedBy(CampaignGraph graph, ActivitySpec activity) =>
        ReferencesOf(activity).Concat(GeneratorsOf(graph, activity).SelectMany(ItemSourcesOf))
            .Concat(activity.Service?.Sources.Select(name => new DataRef.Output(name, ServiceState)) ?? []);

    private static IEnumerable<DataRef> ReferencesOf(ActivitySpec activity) =>
        activity.Inputs.SelectMany(input => input.Mirrors.Prepend<DataRef>(input.Ref));

    // A kept output is kept at the paths where it is published too.
    private static IEnumerable<DataRef> MarksOf(CampaignGraph graph) => graph.Settings.KeptAtSite
        .SelectMany(mark => DestinationsOf(Find(graph, (mark as DataRef.Output)?.Activity)).Prepend(mark))
        .Select(DataOverlap.ForAnyItem);

    private static IEnumerable<DataRef> DestinationsOf(ActivitySpec? producer) =>
        producer?.Outputs.Where(output => output is DataRef.At or DataRef.Uri) ?? [];

    private static DataRef? FindMark(CampaignGraph graph, DataRef[] marks, IEnumerable<DataRef> references) =>
        marks.Length == 0 ? null : Reach(graph, references)
            .Select(data => marks.FirstOrDefault(mark => Covers(mark, data))).FirstOrDefault(mark => mark is not null);

    // The references, their other names in the campaign, and the data from which they inherit a mark.
    private static IEnumerable<DataRef> Reach(CampaignGraph graph, IEnumerable<DataRef> references)
    {
        HashSet<DataRef> seen = [];
        Queue<DataRef> open = new(references.Where(seen.Add));
        HashSet<DataRef> destinations = [];
        while (open.TryDequeue(out DataRef? data))
        {
            yield return data;
            IEnumerable<DataRef> same = WritersOf(graph, data);
            if (data is DataRef.Output output && Find(graph, output.Activity) is { } producer)
            {
                // A destination is compared with the marks, but what others put there is not part of this output.
                foreach (DataRef destination in DestinationsOf(producer).Where(destinations.Add))
                {
                    yield return destination;
                }

                // The output of a block is made by its body, whose other outputs are not followed.
                foreach (ActivitySpec generator in GeneratorsOf(graph, producer))
                {
                    yield return new DataRef.Output(generator.Expansion!.Join, "");
                }

                same = (output.Path == ServiceState ? CarriedBy(graph, producer) : SourcesOf(graph, producer))
                    .SelectMany(input => AsReadHere(graph, input));
            }

            foreach (DataRef other in same.Where(seen.Add))
            {
                open.Enqueue(other);
            }
        }
    }

    // The data from which an activity's outputs inherit a mark. The outputs of a join or a transfer are its inputs.
    private static IEnumerable<DataRef> SourcesOf(CampaignGraph graph, ActivitySpec producer) => producer switch
    {
        { ReleasesOutputs: true } => [],
        _ when graph.Settings.KeepsResults => CarriedBy(graph, producer),
        { Plugin: Expansion.Plugin or TransferPlugin } => ReferencesOf(producer),
        _ => [],
    };

    // The outputs that are published at a path. Any output may be in the campaign's own folder.
    private static IEnumerable<DataRef> WritersOf(CampaignGraph graph, DataRef data)
    {
        if (data is not (DataRef.At or DataRef.Uri))
        {
            return [];
        }

        IEnumerable<ActivitySpec> writers = data is DataRef.At { IsAbsolute: false } at
            && RefPath.IsWithin(at.Path, FolderOf(graph))
            ? graph.Activities
            : graph.Publishers.Select(index => graph.Activities[index])
                .Where(one => DestinationsOf(one).Any(destination => DataOverlap.Overlap(destination, data)));
        return writers.Select(writer => new DataRef.Output(writer.Name, ""));
    }

    // An activity that runs at this site also reaches the paths of its agent by names that do not identify one.
    private static IEnumerable<DataRef> AsReadHere(CampaignGraph graph, DataRef data) => data switch
    {
        DataRef.Uri { Scheme: "file" or "local" } file =>
            [data, new DataRef.At(Placement.Anywhere, file.Rest.TrimStart('/'), IsAbsolute: true)],
        DataRef.Folder => [new DataRef.At(Placement.Anywhere, FolderOf(graph), IsAbsolute: false)],
        _ => [data],
    };

    private static string FolderOf(CampaignGraph graph) => $"{RefPath.Campaigns}/{graph.Id.Text}";

    // Release 0.2.0 left a trigger's placeholder among the marks, and a firing does not say which paths replaced it.
    private static bool Covers(DataRef mark, DataRef data) => mark == TriggerInputs.One || mark == TriggerInputs.All
        ? data is DataRef.At { Place.Site: null } : DataOverlap.Overlap(data, mark);
}
