using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Fetches the results of a campaign into one folder for each activity.</summary>
internal sealed class ResultDownload(SwarmClient client, string folder)
{
    private const int MaxDownloads = 4;
    private const int MaxNamed = 5;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<int, IReadOnlyList<string>> _written = [];
    private readonly SortedDictionary<int, string> _missing = [];

    /// <summary>See <see cref="SwarmClient.SaveResultsAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveAsync(
        string campaign, OutputScope scope, CancellationToken cancellationToken)
    {
        string id = await client.IdOfAsync(campaign, cancellationToken).ConfigureAwait(false);
        await Parallel.ForEachAsync(
            client.ListActivitiesAsync(id, new ActivityFilter { Outputs = scope }, cancellationToken),
            new ParallelOptions { MaxDegreeOfParallelism = MaxDownloads, CancellationToken = cancellationToken },
            (activity, token) => SaveOneAsync(id, activity, token)).ConfigureAwait(false);
        return _missing.Count == 0
            ? [.. _written.Values.SelectMany(files => files)]
            : throw new SwarmException(
                ErrorCode.InputMissing,
                $"The outputs of {_missing.Count} of {_missing.Count + _written.Count} activities are not available; "
                + $"the others were saved in '{folder}'. Start the agents that hold them and fetch again.\n  "
                + string.Join("\n  ", _missing.Values.Take(MaxNamed)));
    }

    private async ValueTask SaveOneAsync(string campaign, ActivitySummary activity, CancellationToken cancellationToken)
    {
        // The name comes from the agent and must not lead out of the folder.
        if (!RefPath.IsPlain(activity.Name) || activity.Name.Contains('/'))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"The activity name '{Printable.Of(activity.Name, 60)}' cannot be a folder. Fetch it with "
                + $"'swarm data get {campaign}/@{activity.Index} DIR'.");
        }

        try
        {
            IReadOnlyList<string> files = await client.Find($"{campaign}/@{activity.Index}")
                .SaveIntoAsync(Path.Combine(folder, activity.Name), cancellationToken).ConfigureAwait(false);
            lock (_lock)
            {
                _written[activity.Index] = files;
            }
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.InputMissing)
        {
            lock (_lock)
            {
                _missing[activity.Index] = $"'{Printable.Of(activity.Name, 60)}' on {activity.Agent}: {lost.Message}";
            }
        }
    }
}
