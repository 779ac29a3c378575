using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Reads runs and their output files for one provenance request, with the rights of its caller.</summary>
internal sealed class RunReader(
    ICoreReader reader, CampaignWatch watch, OutputPageReader outputPages, CampaignOwner caller, TimeProvider time)
{
    /// <summary>The most activities that one query copies, so that the event loop is not held up.</summary>
    internal const int BatchSize = 1024;

    private const string Action = "read its provenance";
    private const int MaxCachedFiles = 1_000_000;

    // The total wait for long manifests whose holders are gone.
    private static readonly TimeSpan s_maxWait = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Digest, OutputList?> _manifests = [];
    private TimeSpan _waited;
    private int _cachedFiles;

    /// <summary>A reader with its own time for waiting, so that a search does not use up that of the answer.</summary>
    internal RunReader Fork() => new(reader, watch, outputPages, caller, time);

    /// <summary>Resolves a campaign selector and, unless it is null, an activity selector.</summary>
    internal Task<(CampaignGraph Graph, int Index)> SelectAsync(
        string campaign, string? activity, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries found = CampaignSelector.Campaign(core.Queries, campaign);
                CampaignAccess.Require(caller, found, Action);
                return (found.Graph, activity is null ? -1 : CampaignSelector.Activity(found, activity));
            },
            cancellationToken);

    /// <summary>The campaigns that the caller may read and that may have outputs, newest first.</summary>
    internal async Task<IEnumerable<CampaignHeader>> CampaignsAsync(CancellationToken cancellationToken) =>
        (await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken)).NewestFirst()
            .Where(one => CampaignAccess.Has(caller, one) && (one.Location == default || one.Stored.Count > 0));

    /// <summary>The graph of a campaign; null if it was deleted.</summary>
    internal Task<CampaignGraph?> GraphAsync(CampaignId id, CancellationToken cancellationToken) =>
        reader.QueryAsync((core, _) => core.Queries.Find(id)?.Graph, cancellationToken);

    internal Task<V1.ProvenanceCampaign> DescribeAsync(CampaignId id, CancellationToken cancellationToken) =>
        reader.QueryAsync((core, _) => ProvenanceEncoder.Campaign(Find(core, id)), cancellationToken);

    /// <summary>Copies the state of some activities, with that of their inputs if asked.</summary>
    internal Task<RunSnapshot[]> ReadAsync(ActivityId[] ids, bool withInputs, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, _) => ids.Select(id => Copy(Find(core, id.Campaign), id.Index, withInputs)).ToArray(),
            cancellationToken);

    /// <summary>The files of a manifest; null if it is too long for the log and no agent provides it.</summary>
    internal async ValueTask<OutputList?> FilesAsync(
        OutputManifest? manifest, CancellationToken cancellationToken)
    {
        if (manifest is null || manifest.Files is not null)
        {
            return manifest is null ? OutputList.Empty : new OutputList(manifest.Files!);
        }

        if (_manifests.TryGetValue(manifest.Digest, out OutputList? files))
        {
            return files;
        }

        long start = time.GetTimestamp();
        using CancellationTokenSource limit = new(_waited < s_maxWait ? s_maxWait - _waited : TimeSpan.Zero, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await outputPages.FetchManifestAsync(manifest, either.Token);
            files = new OutputList(await outputPages.FilesAsync(manifest, cancellationToken));
        }
        catch (Exception missing) when (missing is SwarmException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _waited += time.GetElapsedTime(start);
        }

        if ((_cachedFiles += files?.Entries.Count ?? 1) > MaxCachedFiles)
        {
            _manifests.Clear();
            _cachedFiles = 0;
        }

        return _manifests[manifest.Digest] = files;
    }

    private static CampaignQueries Find(AgentCore core, CampaignId id) =>
        CampaignSelector.Campaign(core.Queries, id.Text);

    private RunSnapshot Copy(CampaignQueries campaign, int index, bool withInputs)
    {
        CampaignAccess.Require(caller, campaign, Action);
        return new RunSnapshot(campaign.Graph, index, campaign.Owner.Name, campaign.Activity(index))
        {
            Origin = campaign.OriginOf(index),
            LastChange = watch.LastOf(new ActivityId(campaign.Graph.Id, index)),
            RunningMicros = watch.RunningMicrosOf(new ActivityId(campaign.Graph.Id, index)),
            OutsideDigests = campaign.OutsideDigests(index),
            Inputs = !withInputs ? null : campaign.Graph.Parents(index).ToArray().ToDictionary(
                parent => parent,
                parent => (campaign.InputFrom(index, parent),
                    campaign.InputFrom(index, parent)?.Digest == campaign.Activity(parent).Outputs?.Digest)),
        };
    }
}
