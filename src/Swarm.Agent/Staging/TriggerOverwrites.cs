using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Outputs;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;

namespace Swarm.Agent.Staging;

/// <summary>
/// Reports that a trigger's campaign has replaced different files at a destination, and keeps it from replacing those
/// of a later firing.
/// </summary>
/// <remarks>
/// Below this agent's root the replaced file is compared. One in external storage or at a linked site is gone by then,
/// so the manifests of the trigger's latest campaigns stand in for it.
/// </remarks>
internal sealed class TriggerOverwrites(ICoreReader reader, DataFabric fabric, ILogger<TriggerOverwrites> logger)
{
    /// <summary>How to avoid it.</summary>
    internal const string Remedy = "to keep each firing's files, name them after their paths in Trigger.Files, or put "
        + "them into a subfolder $SWARM_CAMPAIGN";

    // Bounds the work for one firing. A manifest that has to be fetched counts as an eighth of it.
    private const int MaxComparedFiles = 10_000;

    private readonly ConcurrentDictionary<string, (long AcceptedMicros, string What)> _latest = [];

    /// <summary>The latest overwrite that this process has seen since a trigger was updated; null for none.</summary>
    internal string? LatestOf(TriggerRecord trigger) =>
        _latest.TryGetValue(trigger.Terms.Name, out (long AcceptedMicros, string What) latest)
        && latest.AcceptedMicros >= trigger.AddedMicros ? latest.What : null;

    /// <summary>What an attempt needs to publish below this agent's root; null unless a trigger started it.</summary>
    internal async ValueTask<FiringFiles?> FindFiringAsync(RunOrder order, CancellationToken cancellationToken)
    {
        CampaignId id = order.Activity.Campaign;
        if (TriggerOf(order.Graph) is not { } trigger
            || !DestinationIndex.DestinationsOf(order.Spec).Any(output => output is DataRef.At))
        {
            return null;
        }

        HeaderList headers = await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken);
        return headers.WithIdPrefix(id.Text).FirstOrDefault(one => one.Id == id) is { } own
            ? new FiringFiles(trigger, own, headers, fabric.Owners) : null;
    }

    /// <summary>The files that an attempt must not upload, because a later firing has uploaded others there.</summary>
    internal async Task<(DataRef Output, string Below)[]> FindNewerUploadsAsync(
        RunOrder order, OutputManifest outputs, CancellationToken cancellationToken)
    {
        DataRef[] urls = [.. DestinationIndex.DestinationsOf(order.Spec).Where(output => output is DataRef.Uri)];
        if (TriggerOf(order.Graph) is null || urls.Length == 0)
        {
            return [];
        }

        (long acceptedMicros, _, Result[] others) =
            await reader.QueryAsync((core, _) => Read(core.Queries, order, withOthers: true), cancellationToken);
        Dictionary<string, Digest> newer =
            await FilesOfAsync(others.Where(one => one.AcceptedMicros > acceptedMicros), cancellationToken);
        IReadOnlyList<OutputFile> files = newer.Count == 0 ? [] : await ListAsync(outputs, cancellationToken);
        return
        [
            .. from url in urls
               from file in DestinationIndex.FilesOf(url, files)
               where newer.GetValueOrDefault(file.Key, file.Digest) != file.Digest
               select (url, file.Key[DestinationIndex.KeyOf(url).Length..].TrimStart('/')),
        ];
    }

    /// <summary>The warning for an attempt whose outputs are at their destinations; empty for none.</summary>
    /// <param name="publication">What it changed at this agent; null if it ran at a linked site.</param>
    internal async Task<string> ReportAsync(
        RunOrder order, OutputManifest outputs, Publication? publication, CancellationToken cancellationToken)
    {
        if (TriggerOf(order.Graph) is not { } trigger)
        {
            return "";
        }

        bool IsRemote(DataRef output) => publication is null || output is DataRef.Uri;
        DataRef[] destinations = [.. DestinationIndex.DestinationsOf(order.Spec)];
        bool hasRemote = destinations.Any(IsRemote);
        if (!hasRemote && publication is { Replaced.Count: 0, Yielded.Count: 0 } or null)
        {
            return "";
        }

        (long acceptedMicros, Result[] own, Result[] others) = await reader.QueryAsync(
            (core, _) => Read(core.Queries, order, hasRemote), cancellationToken);
        Dictionary<string, Digest> ours = await FilesOfAsync(own, cancellationToken);
        Dictionary<string, Digest> theirs =
            await FilesOfAsync(others.Where(one => IsRemote(one.Output)), cancellationToken);
        IReadOnlyList<OutputFile> files = await ListAsync(outputs, cancellationToken);
        Dictionary<string, Digest> newer = await FilesOfAsync(
            others.Where(one => one.Output is DataRef.Uri && one.AcceptedMicros > acceptedMicros), cancellationToken);
        (List<string> replaced, List<string> yielded) = ([], []);
        foreach (DataRef output in destinations)
        {
            foreach ((string key, Digest digest) in DestinationIndex.FilesOf(output, files))
            {
                string name = NameOf(output, key);
                if (publication is not null
                    && (publication.Yielded.Contains(key) || newer.GetValueOrDefault(name, digest) != digest))
                {
                    yielded.Add(name);
                }
                else if (!ours.ContainsKey(name) && (IsRemote(output)
                    ? theirs.GetValueOrDefault(name, digest) != digest
                    : await HasReplacedOtherAsync(publication!, key, digest, cancellationToken)))
                {
                    replaced.Add(name);
                }
            }
        }

        string[] warnings =
        [
            yielded.Count == 0 ? "" : $"a later firing's file stays at {Describe(yielded)}",
            replaced.Count == 0 ? "" : Report(trigger, order.Activity.Campaign, acceptedMicros, replaced),
        ];
        return yielded.Count + replaced.Count == 0 ? ""
            : string.Join("; ", warnings.Where(one => one.Length > 0).Append(Remedy));
    }

    private static string? TriggerOf(CampaignGraph graph) =>
        graph.Settings.Metadata.GetValueOrDefault(TriggerInputs.NameKey);

    private static string Describe(List<string> names) => $"'{Printable.Of(DataRef.Redact(names[0]), 200)}'"
        + (names.Count > 1 ? $" (and {names.Count - 1} more)" : "");

    private static string NameOf(DataRef output, string key) => output is DataRef.At at ? $"{at.Place}://{key}" : key;

    private static (long AcceptedMicros, Result[] Own, Result[] Others) Read(
        CoreQueries queries, RunOrder order, bool withOthers)
    {
        if (queries.Find(order.Activity.Campaign) is not { } own)
        {
            return (0, [], []);
        }

        IEnumerable<CampaignQueries> others = (withOthers ? queries.Campaigns : [])
            .Where(id => id != own.Graph.Id).Select(id => queries.Find(id)!)
            .Where(one => TriggerOf(one.Graph) == TriggerOf(own.Graph) && one.Owner.Name == own.Owner.Name);
        int left = MaxComparedFiles;
        return (own.AcceptedMicros, ResultsOf(own), [.. others.Select(ResultsOf).TakeWhile(Fits).SelectMany(r => r)]);

        bool Fits(Result[] results)
        {
            bool hasRoom = left > 0;
            left -= results.Select(one => one.Manifest.Files?.Count ?? (MaxComparedFiles / 8)).Sum();
            return hasRoom;
        }

        Result[] ResultsOf(CampaignQueries campaign) =>
        [
            .. from destination in DestinationIndex.DestinationsOf(order.Spec)
               from other in DestinationIndex.Around(campaign.Graph, destination)
               where new ActivityId(campaign.Graph.Id, other.Activity) != order.Activity
               let state = campaign.Activity(other.Activity)
               where state is { State: ActivityState.Completed, Outputs: not null }
               select new Result(other.Output, state.Outputs!, campaign.AcceptedMicros),
        ];
    }

    // An equal file is replaced too if its mode differs.
    private static async Task<bool> HasReplacedOtherAsync(
        Publication publication, string path, Digest digest, CancellationToken cancellationToken)
    {
        try
        {
            return publication.Replaced.TryGetValue(path, out (string Backup, long ChangedNanos) old)
                && (await FileHasher.HashAsync(old.Backup, cancellationToken)).Digest != digest;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private string Report(string trigger, CampaignId campaign, long acceptedMicros, List<string> replaced)
    {
        string what = $"replaced a different file at {Describe(replaced)}";
        _latest[trigger] = (acceptedMicros, $"campaign {campaign} {what}");
        Log.Overwrote(logger, trigger, campaign, what);
        return $"it {what}";
    }

    // The first result that has a path counts.
    private async Task<Dictionary<string, Digest>> FilesOfAsync(
        IEnumerable<Result> results, CancellationToken cancellationToken)
    {
        Dictionary<string, Digest> files = new(StringComparer.Ordinal);
        foreach ((DataRef output, OutputManifest manifest, _) in results)
        {
            foreach ((string key, Digest digest) in
                DestinationIndex.FilesOf(output, await ListAsync(manifest, cancellationToken)))
            {
                files.TryAdd(NameOf(output, key), digest);
            }
        }

        return files;
    }

    private async Task<IReadOnlyList<OutputFile>> ListAsync(OutputManifest outputs, CancellationToken cancellationToken)
    {
        try
        {
            return outputs.Files ?? await fabric.ReadListAsync(outputs.Digest, cancellationToken);
        }
        catch (Exception lost) when (lost is SwarmException or IOException)
        {
            // The loss of another campaign's manifest must not fail this one.
            return [];
        }
    }

    private sealed record Result(DataRef Output, OutputManifest Manifest, long AcceptedMicros);
}
