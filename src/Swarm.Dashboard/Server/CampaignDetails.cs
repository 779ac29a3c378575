using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Server;

/// <summary>Reads and keeps what a campaign's trace lacks: its metadata, and its other runs. Thread-safe.</summary>
internal sealed class CampaignDetails(SwarmClient client, TimeProvider time, CancellationToken stopping)
{
    private const int MaxRecords = 200_000;
    private const int MaxSearched = 4;
    private const int MaxCounted = 256;
    private const int StallSeconds = 10;

    // A campaign's own metadata never changes.
    private readonly BackgroundCache<CampaignMetadata> _own =
        new(2 * CampaignContext.MaxCampaigns, (id, token) => ReadOwnAsync(client, id, token), time, stopping);

    private readonly BackgroundCache<CampaignMetadata> _metadata =
        new(MaxSearched, (id, token) => client.ReadMetadataAsync(id, MaxRecords, token), time, stopping);

    // Only the counts are kept, so the grid displaces no trace from the cache of traces.
    private readonly BackgroundCache<IReadOnlyDictionary<string, StateCounts>> _counts = new(
        MaxCounted,
        async (id, token) => RunsModel.CountsOf(new CampaignView(await client.ReadTraceAsync(id, token), true)),
        time,
        stopping);

    private readonly BackgroundCache<int> _stalled = new(
        MaxCounted,
        async (id, token) => (await client.ListWaitsAsync(id, token))
            .Sum(one => one is { Remedy.Length: > 0, IsForProgram: false } ? one.Count : 0),
        time,
        stopping);

    /// <summary>Waits for the reads in progress, which end once the server is stopping.</summary>
    internal Task JoinAsync() =>
        Task.WhenAll(_own.JoinAsync(), _stalled.JoinAsync(), _metadata.JoinAsync(), _counts.JoinAsync());

    internal async Task<CampaignContext> ContextOfAsync(CampaignView view, CancellationToken cancellationToken) => new(
        await client.ListCampaignsAsync(CampaignContext.MaxCampaigns, cancellationToken),
        ((await _own.GetAsync(view.Trace.Id, 0, cancellationToken))?.Value ?? CampaignMetadata.None).Own);

    /// <summary>The metadata of a campaign's activities and files; null while it is first read.</summary>
    internal Task<Fetched<CampaignMetadata>?> MetadataOfAsync(CampaignView view, CancellationToken cancellationToken) =>
        _metadata.GetAsync(view.Trace.Id, view.Trace.LastChange, cancellationToken);

    internal async Task<ActivitiesModel> CompleteAsync(ActivitiesModel list, CancellationToken cancellationToken) =>
        list.Where.Condition is null ? list
            : list with { Metadata = await MetadataOfAsync(list.View, cancellationToken) };

    internal async Task<CampaignsModel> CompleteAsync(CampaignsModel list, CancellationToken cancellationToken)
    {
        // The metadata of a trigger's campaign names its data set.
        IEnumerable<CampaignSummary> tagged = list.Where.Condition is not null ? list.Candidates()
            : ShownFor(list, "dataset").Where(one => one.State == ActivityState.Failed);
        list = list with { Metadata = await _own.GetAsync(tagged.Select(one => (one.Id, 0L)), cancellationToken) };

        // A wait can begin and end without a change of its campaign.
        long period = list.Now.ToUnixTimeSeconds() / StallSeconds;
        IReadOnlyDictionary<string, Fetched<int>> stalled = await _stalled.GetAsync(
            ShownFor(list, "work").Where(one => !one.State.IsFinal()).Select(one => (one.Id, period)),
            cancellationToken);
        return list with { Stalled = stalled.ToDictionary(one => one.Key, one => one.Value.Value) };
    }

    internal async Task<RunsModel> RunsOfAsync(CampaignView view, CancellationToken cancellationToken)
    {
        RunsModel grid = new(view, view.Context.Latest, time.GetUtcNow());
        IEnumerable<(string, long)> others =
            grid.Runs.Where(run => run.Id != view.Trace.Id).Select(run => (run.Id, run.LastChange));
        return grid with { Others = await _counts.GetAsync(others, cancellationToken) };
    }

    // The campaigns on the page, if a health check reports a problem. A healthy swarm's list costs no further calls.
    private static IEnumerable<CampaignSummary> ShownFor(CampaignsModel list, string check)
    {
        IReadOnlyList<CampaignSummary> all = list.Problems.Any(one => one.Check == check) ? list.Matching() : [];
        return all.Skip(Paged.Nearest(list.Page, all.Count).Skipped).Take(Paged.Size);
    }

    private static async Task<CampaignMetadata> ReadOwnAsync(
        SwarmClient client, string id, CancellationToken cancellationToken)
    {
        try
        {
            return await client.ReadMetadataAsync(id, maxRecords: 0, cancellationToken);
        }
        catch (SwarmException failure) when (failure.Code == ErrorCode.NotAllowed)
        {
            // Asking again would not change the answer.
            return CampaignMetadata.None;
        }
    }
}
