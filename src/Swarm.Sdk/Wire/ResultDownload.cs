using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Fetches the results of a campaign into one folder for each activity.</summary>
/// <param name="client">The client.</param>
/// <param name="folder">The folder.</param>
/// <param name="warn">Receives the warnings about files of other runs.</param>
internal sealed class ResultDownload(SwarmClient client, string folder, Action<IEnumerable<string>> warn)
{
    private const int MaxDownloads = 4;
    private const int MaxNamed = 5;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<int, IReadOnlyList<string>> _written = [];
    private readonly SortedDictionary<int, string> _missing = [];
    private readonly List<string> _names = [];

    /// <summary>See <see cref="SwarmClient.SaveResultsAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveAsync(
        string campaign, OutputScope scope, CancellationToken cancellationToken)
    {
        CampaignSummary summary = await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false);
        string id = summary.Id;
        StaleResults stale = new(
            client,
            folder,
            Directory.Exists(folder)
                ? await EarlierRuns.OfAsync(client, summary, cancellationToken).ConfigureAwait(false) : []);
        await Parallel.ForEachAsync(
            client.ListActivitiesAsync(id, new ActivityFilter { Outputs = scope }, cancellationToken),
            new ParallelOptions { MaxDegreeOfParallelism = MaxDownloads, CancellationToken = cancellationToken },
            (activity, token) => SaveOneAsync(id, activity, stale, token)).ConfigureAwait(false);
        await stale.FindFoldersAsync(_names, cancellationToken).ConfigureAwait(false);
        warn(stale.Warnings);
        return _missing.Count == 0
            ? [.. _written.Values.SelectMany(files => files)]
            : throw new SwarmException(
                ErrorCode.InputMissing,
                $"The outputs of {_missing.Count} of {_missing.Count + _written.Count} activities are not available"
                + (_written.Count == 0 ? "" : $"; the others were saved in '{folder}'")
                + ". Start the agents that hold them and fetch again, or "
                + "remake them with 'swarm campaign retry'.\n  "
                + string.Join("\n  ", _missing.Values.Take(MaxNamed)));
    }

    private async ValueTask SaveOneAsync(
        string campaign, ActivitySummary activity, StaleResults stale, CancellationToken cancellationToken)
    {
        // The name comes from the agent and must not lead out of the folder.
        if (!RefPath.IsPlain(activity.Name) || activity.Name.Contains('/'))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"The activity name '{Printable.Of(activity.Name, 60)}' cannot be a folder. Fetch it with "
                + $"'swarm data get {campaign}/@{activity.Index} DIR'.");
        }

        bool hadFolder = Directory.Exists(Path.Combine(folder, activity.Name));
        try
        {
            Download download = new(client, $"{campaign}/@{activity.Index}");
            DataPlaces places = await download.LocateAsync(cancellationToken).ConfigureAwait(false);
            if (hadFolder)
            {
                // An earlier run's results stay whole unless they can be replaced.
                await download.RequireAllAsync(places, cancellationToken).ConfigureAwait(false);
            }

            await stale.ClearAsync(activity.Name, places, cancellationToken).ConfigureAwait(false);
            IReadOnlyList<string> files = await download
                .SaveAllAsync(places, Path.Combine(folder, activity.Name), cancellationToken).ConfigureAwait(false);
            lock (_lock)
            {
                _written[activity.Index] = files;
                _names.Add(activity.Name);
            }
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.InputMissing)
        {
            lock (_lock)
            {
                _missing[activity.Index] = $"'{Printable.Of(activity.Name, 60)}' on {activity.Agent}: {lost.Message}"
                    + (hadFolder ? "; its folder still holds what was saved earlier" : "");
                _names.Add(activity.Name);
            }
        }
    }
}
