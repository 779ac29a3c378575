using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>Completes and checks the marks of <see cref="Campaign.KeepAtSite"/> at the client.</summary>
internal static class KeptMarks
{
    /// <summary>Adds the bundled files that are, after links, in a marked file or folder of the campaign.</summary>
    internal static DataRef[] WithLinks(DataRef[] marks, CampaignFolder folder, IReadOnlyList<LocalFile> files)
    {
        DataRef.Relative[] bundled = [.. marks.Select(DataOverlap.ForAnyItem).OfType<DataRef.Relative>()];
        string[] kept = [.. bundled.Select(mark => RealPaths.Of(folder.Resolve(mark.Path)))];
        return
        [
            .. marks,
            .. files
                .Where(file => kept.Length > 0 && !bundled.Any(mark => RefPath.IsWithin(file.Carried.Path, mark.Path))
                    && kept.Any(real => RefPath.IsWithin(RealPaths.Of(file.FullPath), real)))
                .Select(file => new DataRef.Relative(file.Carried.Path)),
        ];
    }

    /// <summary>A trigger's template in which a mark on the new files covers the folder that they arrive in.</summary>
    internal static FrozenCampaign ForTrigger(FrozenCampaign template, string folder)
    {
        CampaignGraph graph = template.Graph;
        if (!graph.Settings.KeptAtSite.Any(IsOfTrigger) || Campaign.Read(folder) is not DataRef.At watched)
        {
            return template;
        }

        DataRef[] marks = [.. graph.Settings.KeptAtSite.Where(mark => !IsOfTrigger(mark)), watched];
        graph = CampaignGraph.Create(
            graph.Id, graph.Name, graph.Activities, graph.Files, graph.Settings with { KeptAtSite = marks });
        return template with { Graph = graph, Bytes = CampaignBytes.Encode(graph) };
    }

    /// <summary>A warning for each mark that no activity reads or writes.</summary>
    /// <param name="marks">The marks.</param>
    /// <param name="activities">The activities, with those of the bodies.</param>
    internal static IEnumerable<string> WarningsFor(IEnumerable<DataRef> marks, IReadOnlyList<ActivitySpec> activities)
    {
        Lazy<DataRef[]> used = new(() => [.. activities.SelectMany(ReferencesOf).Select(DataOverlap.ForAnyItem)]);
        return marks
            .Where(mark => mark is not DataRef.Output
                && !used.Value.Any(data => MayMatch(DataOverlap.ForAnyItem(mark), data)))
            .Select(mark => $"KeepAtSite(\"{Printable.Of(mark.Redacted, 100)}\") matches no input or output of an "
                + "activity; correct the reference, or call StayAtSite() on the activities that must not leave");
    }

    private static bool IsOfTrigger(DataRef data) => data == TriggerInputs.One || data == TriggerInputs.All;

    private static bool MayMatch(DataRef mark, DataRef data) =>
        IsOfTrigger(data) ? IsOfTrigger(mark) || mark is DataRef.At : DataOverlap.Overlap(mark, data);

    private static IEnumerable<DataRef> ReferencesOf(ActivitySpec activity) => activity.Inputs
        .Select(input => input.Ref).Concat(activity.Outputs)
        .Concat((activity.Expansion?.Bounds?.Data ?? []).Select(data => Campaign.Read(data)).OfType<DataRef>());
}
