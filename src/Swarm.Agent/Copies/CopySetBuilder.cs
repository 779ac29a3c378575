using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Queries;

namespace Swarm.Agent.Copies;

/// <summary>Makes copy sets of the outputs and logs on this agent's disk, and records them here.</summary>
internal sealed class CopySetBuilder(LocalAgentInfo self, ICoreReader reader, DataFabric fabric, DiskContentStore store)
{
    // One agent must have room for a whole set, and fetch it within one call.
    private const int MaxFiles = 1024;

    /// <summary>
    /// The blobs of some outputs that this agent holds, with their manifest, unless the log has them.
    /// </summary>
    internal IEnumerable<OutputFile> FilesOf(OutputManifest outputs)
    {
        foreach (Digest digest in outputs.Content is null ? ContentProtection.DigestsOf(outputs, store.TryOpen) : [])
        {
            using Stream? content = fabric.OpenBlob(digest, 0);
            if (content is not null)
            {
                yield return new OutputFile("", content.Length, digest, false);
            }
        }
    }

    /// <summary>Makes the sets of some outputs and logs; none if there are no files.</summary>
    /// <param name="like">The fields of the sets, apart from their content.</param>
    /// <param name="outputs">Blobs that this agent holds.</param>
    /// <param name="logs">The paths of logs.</param>
    /// <param name="cancellationToken">Cancels the work.</param>
    internal async Task<List<CopySet>> BuildAsync(
        CopySet like, IEnumerable<OutputFile> outputs, IEnumerable<string> logs, CancellationToken cancellationToken)
    {
        using ContentPins.Scope pins = store.BeginPinScope();
        List<OutputFile> files = [.. outputs.Distinct()];
        files.ForEach(file => pins.Pin(file.Digest));
        foreach (string log in logs.Where(File.Exists))
        {
            files.Add(await ImportLogAsync(log, pins, cancellationToken));
        }

        List<CopySet> sets = [];
        foreach (OutputFile[] part in files.Chunk(MaxFiles))
        {
            byte[] list = OutputManifest.Encode(part);
            CopySet set = like with { List = Digest.Of(list), Bytes = part.Sum(file => file.SizeBytes) };
            pins.Pin(set.List);
            await store.ImportAsync(list, cancellationToken);
            await store.KeepCopiesAsync(set);
            sets.Add(set with { NeedsSync = false });
        }

        return sets;
    }

    /// <summary>Makes sets of the results of all campaigns that are in none yet.</summary>
    /// <param name="others">
    /// Null to take this agent's results that follow the swarm's setting. Otherwise it is retiring: all its results
    /// are taken, and other agents' that the survey finds nowhere else.
    /// </param>
    /// <param name="cancellationToken">Cancels the work.</param>
    internal async Task BuildMissingAsync(HolderSurvey? others, CancellationToken cancellationToken)
    {
        ILookup<CampaignId, CopySet> existing = store.Copies.All.ToLookup(set => set.Campaign);
        HashSet<string> logged = Directory.Exists(store.Folders.AllLogs)
            ? [.. Directory.GetDirectories(store.Folders.AllLogs)] : [];
        IEnumerable<CampaignId> campaigns =
            from one in await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken)
            where others is not null || one.Location == default
                || one.Stored.Any(stored => stored.Agent == self.Agent) || logged.Contains(LogsOf(one.Id))
            select one.Id;

        // One query for each campaign, because those that are archived have to be opened.
        foreach (CampaignId id in campaigns)
        {
            Results? results =
                await reader.QueryAsync((core, _) => Results.Of(core.Queries.Find(id)), cancellationToken);
            if (results is not null && (others is not null || !results.IsHosted))
            {
                await BuildMissingAsync(id, results, existing[id], others, cancellationToken);
            }
        }
    }

    private async Task BuildMissingAsync(
        CampaignId id, Results results, IEnumerable<CopySet> existing, HolderSurvey? others, CancellationToken token)
    {
        foreach (ActivitySnapshot own in results.Activities.Where(one => one.Agent == self.Agent))
        {
            await (own.Outputs is { } published ? fabric.RecoverAsync(published, token) : Task.CompletedTask);
        }

        HashSet<(int Count, OutputFile File)> kept =
        [
            .. from set in existing
               from file in ContentProtection.Listed(set.List, store.TryOpen)
               select (set.Count, file),
        ];
        HashSet<string> keptLogs = [.. kept.Select(one => one.File.Path)];
        (int Count, bool NeedsSync, OutputFile File, bool IsOwn)[] outputs =
        [
            .. from result in results.Activities.Index()
               let spec = results.Graph.Activities[result.Index]
               let isOwn = result.Item.Agent == self.Agent
               where result.Item is { State: ActivityState.Completed, Outputs.Count: > 0 } && !spec.IsIntermediate
                   && (isOwn || others is not null)
               from file in FilesOf(result.Item.Outputs!)
               where !kept.Contains((spec.Copies, file))
               select (spec.Copies, PluginTraits.IsIrreplaceable(spec), file, isOwn),
        ];
        Digest[] replicas = [.. outputs.Where(one => !one.IsOwn).Select(one => one.File.Digest)];
        await (others?.FindAsync(replicas, new HashSet<AgentId>(), _ => false, token) ?? Task.CompletedTask);
        ILookup<(int Count, bool NeedsSync), OutputFile> files = outputs
            .Where(one => one.IsOwn || !others!.IsHeld(one.File.Digest))
            .ToLookup(one => (one.Count, one.NeedsSync), one => one.File);
        ILookup<int?, string> logs = (Directory.Exists(LogsOf(id)) ? Directory.GetFiles(LogsOf(id)) : [])
            .Where(path => !keptLogs.Contains(Path.GetFileName(path))).Order(StringComparer.Ordinal)
            .ToLookup(path => results.CopiesOfLog(Path.GetFileName(path)));
        foreach (int count in Enumerable.Range(0, others is null ? 1 : ActivitySpec.MaxCopies + 1))
        {
            CopySet like = new(id, default, count, 0, results.Owner, self.Agent);
            await BuildAsync(like with { NeedsSync = true }, files[(count, true)], [], token);
            await BuildAsync(like, files[(count, false)], logs[count], token);
        }
    }

    private string LogsOf(CampaignId campaign) => store.Folders.Logs(campaign);

    // The store seals what it imports, and a later attempt that takes over a job goes on writing the same log.
    private async Task<OutputFile> ImportLogAsync(string log, ContentPins.Scope pins, CancellationToken token)
    {
        Directory.CreateDirectory(store.Folders.Partial);
        string copy = Path.Combine(store.Folders.Partial, $"log-{Guid.CreateVersion7():N}");
        try
        {
            await store.CopyAsync(log, copy, token);
            OutputFile file = await store.ImportFileAsync(copy, pins, token);
            return new OutputFile(Path.GetFileName(log), file.SizeBytes, file.Digest, false);
        }
        finally
        {
            File.Delete(copy);
        }
    }

    /// <summary>The state of a campaign's activities, copied so that it can be read off the event loop.</summary>
    private sealed record Results(CampaignGraph Graph, string Owner, bool IsHosted, ActivitySnapshot[] Activities)
    {
        internal static Results? Of(CampaignQueries? campaign) => campaign is null ? null : new(
            campaign.Graph,
            campaign.Owner.Name,
            campaign.Owner.Site is not null,
            [.. Enumerable.Range(0, campaign.Graph.Activities.Count).Select(campaign.Activity)]);

        /// <summary>The count of a log's activity; null if the file is no log, or its attempt has not ended.</summary>
        internal int? CopiesOfLog(string name) =>
            AgentFolders.AttemptOfLog(name) is var (index, attempt) && index < Activities.Length
            && (attempt < Activities[index].Attempt || Activities[index].State.IsFinal())
                ? Graph.Activities[index].Copies : null;
    }
}
