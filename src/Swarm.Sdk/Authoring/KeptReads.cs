namespace Swarm.Sdk.Authoring;

/// <summary>
/// Keeps at the site what a program may have copied from kept data into its steps. After a read that Swarm has seen,
/// all steps stay. While the program could open kept data itself, or had some in an earlier campaign, only the steps
/// that name a site leave.
/// </summary>
/// <param name="marks">The marks of <see cref="Campaign.KeepAtSite"/>.</param>
/// <param name="folder">The campaign's folder.</param>
internal sealed class KeptReads(IReadOnlyList<DataRef> marks, CampaignFolder folder)
{
    // The first campaign with marks of a program that the command runs.
    private static CampaignId? s_first;

    private readonly string[] _local = [.. marks.Select(mark => PathOf(mark, folder)).OfType<string>()];

    /// <summary>The real path of the file or folder of this machine that a mark names; null if there is none.</summary>
    internal static string? PathOf(DataRef mark, CampaignFolder folder) => DataOverlap.ForAnyItem(mark) switch
    {
        DataRef.Relative bundled => folder.Resolve(bundled.Path),
        DataRef.At { IsAbsolute: true, Place.Site: null } at => $"/{at.Path}",
        DataRef.Uri { Scheme: "file" or "local" } file => file.Rest,
        _ => null,
    } is { } path && Path.Exists(path) ? RealPaths.Of(path) : null;

    /// <summary>Marks the activities that stay, and refuses those that must stay but name a site.</summary>
    /// <param name="campaign">Their campaign.</param>
    /// <param name="activities">The activities.</param>
    /// <param name="sheets">The paths of the sheets that the program has read.</param>
    /// <param name="awaited">A step whose kept result it has read; null for none.</param>
    /// <param name="problems">Receives the refusals.</param>
    internal ActivitySpec[] Guard(
        CampaignId campaign, ActivitySpec[] activities, IEnumerable<string> sheets, string? awaited,
        List<CampaignProblem> problems)
    {
        s_first ??= marks.Count > 0 && CampaignNotice.HasParent ? campaign : null;
        string? sheet = sheets.FirstOrDefault(path => _local.Any(kept => RefPath.IsWithin(RealPaths.Of(path), kept)));
        if ((awaited ?? sheet) is not { } read)
        {
            bool mayHaveRead = marks.Any(mark => mark is not DataRef.Output) || (s_first ?? campaign) != campaign;
            return mayHaveRead ? Array.ConvertAll(activities, StayUnlessPlaced) : activities;
        }

        problems.AddRange(activities.Where(SiteReferences.AreIn).Select(activity => new CampaignProblem(
            activity.Name,
            $"it names a site, but the program has read '{Printable.Of(read)}', which is kept at this one",
            awaited is null ? "read a sheet outside the kept data, with only the values that may leave"
                : $"call ReleaseFromSite() on '{Printable.Of(read, 60)}' if its result may leave")));
        return Array.ConvertAll(activities, activity => activity with { StaysAtSite = true });
    }

    private static ActivitySpec StayUnlessPlaced(ActivitySpec activity) =>
        !SiteReferences.AreIn(activity) ? activity with { StaysAtSite = true }
        : activity.Expansion is { Body: { } body } block ? activity with
        {
            Expansion = block with { Body = body with { Activities = [.. body.Activities.Select(StayUnlessPlaced)] } },
        }
        : activity;
}
