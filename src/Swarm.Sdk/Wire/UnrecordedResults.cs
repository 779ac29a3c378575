using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Recognizes the results that releases up to 0.3.0 saved, which kept no <see cref="ResultRecord"/>.</summary>
internal static class UnrecordedResults
{
    /// <summary>The files in a folder that equal what one of a campaign's latest runs would save there.</summary>
    internal static async Task<IReadOnlyList<SavedResult>> FindAsync(
        SwarmClient client, CampaignSummary campaign, ResultFolder folder, CancellationToken cancellationToken)
    {
        Dictionary<string, SavedResult> found = [];
        HashSet<(string Path, string Sha256)> tried = [];
        foreach (CampaignSummary summary
            in (await EarlierRuns.OfAsync(client, campaign, cancellationToken).ConfigureAwait(false)).Append(campaign))
        {
            if (await RunResults.ReadAsync(client, summary, cancellationToken).ConfigureAwait(false) is not { } run)
            {
                continue;
            }

            foreach (SavedResult file in await CandidatesAsync(run, folder, cancellationToken).ConfigureAwait(false))
            {
                if (!found.ContainsKey(file.Path) && RefPath.IsPlain(file.Path) && tried.Add((file.Path, file.Sha256))
                    && await folder.HoldsAsync(file, cancellationToken).ConfigureAwait(false))
                {
                    found[file.Path] = file;
                }
            }
        }

        return [.. found.Values];
    }

    // Each activity's files at their places, in its folder as with --all, and from before a retry.
    private static async Task<List<SavedResult>> CandidatesAsync(
        RunResults run, ResultFolder folder, CancellationToken cancellationToken)
    {
        ILookup<string, OutputFile> withdrawn = DispatchRecord.Read(run.Summary.Id).SavedFiles
            .SelectMany(file => RefPath.WithFolders(file.Path).Append(""), (file, place) => (file, place))
            .ToLookup(one => one.place, one => one.file);
        List<SavedResult> candidates = [];
        foreach (ActivitySummary activity in run.Activities)
        {
            string[] places = [activity.Name, .. activity.Layout.Saved.Select(saved => saved.Path)];
            if (places.Any(place => Path.Exists(folder.PathOf(place))))
            {
                DataPlaces outputs = await run.OutputsAsync(activity, cancellationToken).ConfigureAwait(false);
                candidates.AddRange(PlacedResults.Of(activity, outputs).Files
                    .Union(outputs.Files.Select(file => file with { Path = $"{activity.Name}/{file.Path}" }))
                    .Select(file => SavedResult.Of(file, run.Summary, activity.Name, activity.Attempt)));
                candidates.AddRange(places.SelectMany(place => withdrawn[place])
                    .Select(file => SavedResult.Of(file, run.Summary, activity.Name, 0)));
            }
        }

        return [.. candidates.OrderBy(file => file.Attempt == 0)];
    }
}
