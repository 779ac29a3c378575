using System.Collections.Concurrent;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Decides whether a user may name content by its digest. A <see cref="CampaignOwner.IsConfined"/> user may if it was
/// listed to them at this agent, if they have uploaded it, or if one of their campaigns has it.
/// </summary>
internal sealed class ContentAccess(
    ICoreReader reader, DataFabric fabric, OutputPageReader outputs, JetStreamEventLog eventLog)
{
    // A download asks for many files at once, and one search finds them all.
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _searches = [];

    private ContentGrants Grants => fabric.Grants;

    /// <summary>Notes content that a user has uploaded, or has been shown under a name that they may read.</summary>
    internal void Grant(CampaignOwner user, IEnumerable<Digest> digests) => Grants.Add(user, digests);

    /// <summary>Whether a user may have some content.</summary>
    /// <exception cref="SwarmException">The broker or the archive does not answer.</exception>
    internal async ValueTask<bool> AllowsAsync(
        CampaignOwner user, Digest digest, CancellationToken cancellationToken) =>
        Grants.Allows(user, digest) || (await FindForeignAsync(user, [digest], null, cancellationToken)).Count == 0;

    /// <summary>Requires that. The refusal does not tell whether the content exists.</summary>
    /// <exception cref="SwarmException">The user may not.</exception>
    internal async ValueTask RequireAsync(CampaignOwner user, Digest digest, CancellationToken cancellationToken)
    {
        if (!await AllowsAsync(user, digest, cancellationToken))
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                $"content {digest.Short} is not among the files of {user}, and a digest gives access to no others; "
                + "name the file as AGENT://path or CAMPAIGN/ACTIVITY/path");
        }
    }

    /// <summary>Requires that the owner of a campaign may have all of its bundled files.</summary>
    /// <exception cref="SwarmException">The owner may not.</exception>
    internal async Task RequireAsync(CampaignOwner owner, CampaignGraph graph, CancellationToken cancellationToken)
    {
        HashSet<Digest> foreign = !owner.IsConfined || graph.LatestFiles.Count == 0 ? [] : await FindForeignAsync(
            owner, [.. graph.LatestFiles.Select(file => file.Digest)], graph.Id, cancellationToken);
        if (foreign.Count > 0)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                $"the campaign's file '{Printable.Of(graph.Files.First(file => foreign.Contains(file.Digest)).Path)}' "
                + $"was neither uploaded nor made by {owner}; dispatch the campaign again, which uploads it");
        }
    }

    private static (CampaignGraph Graph, ActivitySnapshot[] Results)? Read(CampaignQueries? campaign) =>
        campaign is null ? null : (
            campaign.Graph,
            [
                .. Enumerable.Range(0, campaign.Graph.Activities.Count).Select(campaign.Activity)
                    .Where(activity => activity.Outputs is { Count: > 0 }),
            ]);

    // The grants are lost with this process, and the client may have used another agent before.
    private async Task<HashSet<Digest>> FindForeignAsync(
        CampaignOwner user, HashSet<Digest> wanted, CampaignId? uploadedFor, CancellationToken cancellationToken)
    {
        SemaphoreSlim turn = _searches.GetOrAdd(user.Name, _ => new(1));
        await turn.WaitAsync(cancellationToken);
        try
        {
            wanted.RemoveWhere(digest => Grants.Allows(user, digest));
            await SearchCampaignsAsync(user, wanted, cancellationToken);
            if (wanted.Count > 0)
            {
                HashSet<Digest> uploaded = await BrokerErrors.ExplainAsync(
                    $"the uploads of {user} cannot be looked up",
                    eventLog.Leases.UploadsOfAsync(user, uploadedFor, cancellationToken));
                Grants.Add(user, uploaded);
                wanted.ExceptWith(uploaded);
            }

            return wanted;
        }
        finally
        {
            turn.Release();
        }
    }

    private async Task SearchCampaignsAsync(
        CampaignOwner user, HashSet<Digest> wanted, CancellationToken cancellationToken)
    {
        HeaderList headers = await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken);
        foreach (CampaignHeader header in headers.OwnedBy(user.Name).NewestFirst().TakeWhile(_ => wanted.Count > 0)
            .Where(header => !Grants.Covers(user, header.Id, header.LastChange)))
        {
            if (await reader.QueryAsync((core, _) => Read(core.Queries.Find(header.Id)), cancellationToken)
                is not var (graph, results))
            {
                continue;
            }

            List<Digest> found = [.. graph.Files.Select(file => file.Digest)];
            bool isWhole = true;
            foreach (ActivitySnapshot result in results)
            {
                try
                {
                    found.AddRange((await outputs.FilesAsync(result, cancellationToken)).Select(file => file.Digest));
                }
                catch (SwarmException)
                {
                    // The holder of a long manifest is away. The next search asks again.
                    isWhole = false;
                }
            }

            Grants.Add(user, found, isWhole ? (header.Id, header.LastChange) : null);
            wanted.ExceptWith(found);
        }
    }
}
