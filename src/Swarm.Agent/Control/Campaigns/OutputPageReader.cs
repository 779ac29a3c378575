using System.Collections.Concurrent;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Lists activities' output files and their locations, page by page. A long manifest is stored as a blob rather than in
/// the log, and is fetched first.
/// </summary>
internal sealed class OutputPageReader(
    LocalAgentInfo facts, DataFabric fabric, DiskContentStore store, TimeProvider time)
{
    private const int PageSize = 1000;
    private const int MaxRemembered = 1_000_000;

    // A status request must still be answered if the agent that holds a manifest is gone.
    private static readonly TimeSpan s_manifestTimeout = TimeSpan.FromSeconds(5);

    // Clients list files and then fetch them by digest, which does not tell at which site they are.
    private readonly ConcurrentDictionary<Digest, (ActivityId Producer, long SizeBytes)> _atSites = [];

    /// <summary>Selects a page of the files of the listed activities, from where the last page ended.</summary>
    internal static OutputPage Choose(
        CampaignQueries campaign, Func<int, bool> isListed, int skip, V1.PublishedCursor? cursor)
    {
        (int first, int passed) = cursor is { Activity: >= 0, FilesBefore: >= 0 } && cursor.FilesBefore <= skip
            ? (cursor.Activity, cursor.FilesBefore) : default;
        IEnumerable<int> rest = Enumerable.Range(0, campaign.Graph.Activities.Count).Skip(first);
        return Choose(campaign, rest.Where(isListed), skip, passed);
    }

    /// <summary>Selects the files of a page. Runs on the event loop.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="activities">The activities to include.</param>
    /// <param name="skip">The number of files on earlier pages.</param>
    /// <param name="passed">How many of them belong to activities before the first of these.</param>
    internal static OutputPage Choose(CampaignQueries campaign, IEnumerable<int> activities, int skip, int passed = 0)
    {
        List<OutputSlice> all = [];
        skip = Math.Clamp(skip, 0, int.MaxValue - PageSize);
        int remaining = PageSize;
        foreach (int index in activities)
        {
            // An agent's report of its outputs is untrusted; only declared outputs have a location.
            ActivitySpec spec = campaign.Graph.Activities[index];
            if (spec.Outputs.Count + spec.OutputPatterns.Count == 0)
            {
                continue;
            }

            ActivitySnapshot activity = campaign.Activity(index);
            int count = activity.Outputs?.Count ?? 0;
            int before = Math.Min(count, Math.Max(0, skip - passed));
            int taken = Math.Min(remaining, count - before);
            if (taken > 0)
            {
                all.Add(new OutputSlice(spec, activity, before, taken));
            }

            if (before + taken < count)
            {
                return new OutputPage(campaign.Graph.Id, all, skip + PageSize)
                {
                    Cursor = new() { Activity = index, FilesBefore = passed },
                };
            }

            remaining -= taken;
            passed += count;
        }

        return new OutputPage(campaign.Graph.Id, all, 0);
    }

    /// <summary>The files of a page: absolute paths for this agent, relative to the root elsewhere.</summary>
    /// <returns>The files, and how many to skip for the next page; 0 when there is none.</returns>
    internal async Task<(IReadOnlyList<V1.PublishedOutput> Files, int Next)> ReadAsync(
        OutputPage page, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(s_manifestTimeout, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        List<V1.PublishedOutput> shown = [];
        int next = page.Next;
        foreach (OutputSlice slice in page.Slices)
        {
            try
            {
                await ImportManifestAsync(slice.Activity, either.Token);
                await FetchManifestAsync(slice.Activity.Outputs!, either.Token);
                IReadOnlyList<OutputFile> files = await FilesAsync(
                    slice.Activity.Outputs, cancellationToken, slice.Skip, slice.Take);
                Remember(slice.Activity, files);
                shown.AddRange(files.Where(file => !file.IsDirectory).Select(file => Show(page.Campaign, slice, file)));
                await ProvideAsync(page.Campaign, slice, cancellationToken);
            }
            catch (Exception missing) when (missing is SwarmException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                // The next page starts after this manifest's files, to avoid waiting for it again.
                next += next == 0 ? 0 : slice.Activity.Outputs!.Count - slice.Skip - slice.Take;
            }
        }

        return (shown, next);
    }

    /// <summary>Reads a range of an activity's output files, fetching the manifest if necessary.</summary>
    /// <exception cref="SwarmException">The manifest is unavailable or invalid.</exception>
    internal async Task<IReadOnlyList<OutputFile>> FilesAsync(
        OutputManifest? outputs, CancellationToken cancellationToken, int skip = 0, int take = int.MaxValue)
    {
        if (outputs is null || outputs.Files is not null)
        {
            await StoreValueAsync(outputs, cancellationToken);
            return [.. (outputs?.Files ?? []).Skip(skip).Take(take)];
        }

        await FetchManifestAsync(outputs, cancellationToken);
        return [.. fabric.ReadCachedList(outputs.Digest).Skip(skip).Take(take)];
    }

    /// <summary>Reads all output files of an activity.</summary>
    /// <exception cref="SwarmException">The manifest is unavailable or invalid.</exception>
    internal async Task<IReadOnlyList<OutputFile>> FilesAsync(
        ActivitySnapshot activity, CancellationToken cancellationToken)
    {
        await ImportManifestAsync(activity, cancellationToken);
        IReadOnlyList<OutputFile> files = await FilesAsync(activity.Outputs, cancellationToken);
        Remember(activity, files);
        return files;
    }

    /// <summary>Whether another site produced a listed file.</summary>
    internal bool IsFromSite(Digest digest) => _atSites.ContainsKey(digest);

    /// <summary>Brings a listed file to this site if another site produced it.</summary>
    /// <returns>Whether one did.</returns>
    /// <exception cref="SwarmException">That site does not deliver it.</exception>
    internal async Task<bool> TryImportAsync(Digest digest, CancellationToken cancellationToken)
    {
        if (!_atSites.TryGetValue(digest, out (ActivityId Producer, long SizeBytes) file))
        {
            return false;
        }

        try
        {
            await fabric.Sites.ImportAsync(file.Producer, [(digest, file.SizeBytes)], cancellationToken);
            return true;
        }
        catch (SwarmException gone) when (gone.Code == ErrorCode.InputMissing)
        {
            throw new SwarmException(
                gone.Code,
                $"no running agent of this site holds the file, and {gone.Message}. Start the agents that are down "
                + $"('swarm agent list --all'), or run 'swarm campaign retry {file.Producer.Campaign} ACTIVITY'",
                gone);
        }
    }

    /// <summary>Copies a long manifest to this agent, unless it is here.</summary>
    /// <exception cref="SwarmException">No agent provides it.</exception>
    internal async Task FetchManifestAsync(OutputManifest outputs, CancellationToken cancellationToken)
    {
        if (outputs.Files is null && store.SizeOf(outputs.Digest) is null
            && await fabric.FetchAsync(outputs.Digest, 0, cancellationToken) is { Succeeded: false } missing)
        {
            throw new SwarmException(missing.Code, $"the list of its files: {missing.Reason}");
        }
    }

    // The client may go on to ask for its digest. Without room, the value can still be fetched by its name.
    private async ValueTask StoreValueAsync(OutputManifest? outputs, CancellationToken cancellationToken)
    {
        try
        {
            using ContentPins.Scope pins = store.BeginPinScope();
            await store.AddValueAsync(outputs ?? OutputManifest.Empty, pins, cancellationToken);
        }
        catch (SwarmException full) when (full.Code == ErrorCode.DiskFull)
        {
            // See above.
        }
    }

    private ValueTask ProvideAsync(CampaignId campaign, OutputSlice slice, CancellationToken cancellationToken) =>
        slice.Activity is { Outputs: { Content: not null } value } && slice.Activity.Agent == facts.Agent
            ? fabric.Logged.ProvideAsync(campaign, slice.Spec, value, cancellationToken) : default;

    private async Task ImportManifestAsync(ActivitySnapshot activity, CancellationToken cancellationToken)
    {
        if (activity is { Agent.IsSite: true, Outputs: { Files: null } outputs } && store.SizeOf(outputs.Digest) is null
            && await fabric.FetchAsync(outputs.Digest, 0, cancellationToken) is { Succeeded: false })
        {
            await fabric.Sites.ImportAsync(
                activity.Id, [(outputs.Digest, BlobReceiver.UnknownSize)], cancellationToken);
        }
    }

    private void Remember(ActivitySnapshot activity, IReadOnlyList<OutputFile> files)
    {
        if (activity.Agent is not { IsSite: true })
        {
            return;
        }

        if (_atSites.Count > MaxRemembered)
        {
            _atSites.Clear();
        }

        foreach (OutputFile file in files)
        {
            _atSites[file.Digest] = (activity.Id, file.SizeBytes);
        }
    }

    private V1.PublishedOutput Show(CampaignId campaign, OutputSlice slice, OutputFile file)
    {
        (DataRef declared, string below) = PublishedPaths.Split(slice.Spec, file.Path);
        string place = PublishedPaths.PlaceOf(campaign, slice.Spec, declared);
        return new V1.PublishedOutput
        {
            Activity = slice.Spec.Name,
            Agent = slice.Activity.Agent?.Text ?? "",
            Reference = RefPath.Join(declared.ToString(), below),
            Path = slice.Activity.Agent == facts.Agent
                ? Path.Combine(fabric.Folders.Root, place, below).TrimEnd('/') : RefPath.Join(place, below),
            File = ModelCodec.Encode(file),
        };
    }
}
