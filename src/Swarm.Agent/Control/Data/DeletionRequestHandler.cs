using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Data;

/// <summary>
/// Handles the requests that free space: deleting a campaign, and collecting garbage at every member.
/// </summary>
internal sealed class DeletionRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    ReadBarrier barrier,
    SubmissionHandler submissions,
    GarbageCollector collector,
    JetStreamEventLog log,
    GrpcPeerTransport peers)
{
    private const int MaxParallelism = 16;

    internal async Task<V1.DeleteCampaignReply> DeleteAsync(
        V1.DeleteCampaignRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        CampaignHeader header = await reader.QueryAsync(
            (core, _) => RequireDeletable(core.Queries, request.Campaign, caller), cancellationToken);
        if (!request.DryRun)
        {
            // The campaign may be retried or resumed before the entry is appended.
            await submissions.RequestAsync(
                new LogEntry.CampaignDeleted(header.Id),
                request.Order,
                queries => queries.HeaderOf(header.Id) is not { IsDeleted: false },
                why => new SwarmException(ErrorCode.CampaignConflict, $"campaign {header.Id} is not deleted: {why}"),
                cancellationToken);
        }

        return new V1.DeleteCampaignReply
        {
            CampaignId = header.Id.Text,
            Name = header.Name,
            OutputBytes = header.Stored.Sum(stored => stored.Bytes),
            InUse = request.DryRun && await reader.QueryAsync(
                (core, _) => core.Queries.Retention.FindInUse().Contains(header.Id.Text), cancellationToken),
        };
    }

    /// <summary>Collects garbage, or removes one upload, at every member.</summary>
    internal async Task<V1.CollectGarbageReply> CollectAsync(
        V1.CollectGarbageRequest request, CancellationToken cancellationToken)
    {
        Digest? upload = await RequireOwnUploadAsync(request, Authenticate(request), cancellationToken);
        IReadOnlyList<Member> members =
            await reader.QueryAsync((core, _) => core.Queries.View.Members, cancellationToken);
        var results = new V1.CollectGarbageReply.Types.Agent[members.Count];
        ParallelOptions limit =
            new() { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, members.Count, limit, async (i, token) =>
        {
            try
            {
                results[i] = members[i].Agent == facts.Agent ? await CollectHereAsync(request, token)
                    : await peers.CollectAsync(members[i].Agent, members[i].Endpoint, request, token);
            }
            catch (SwarmException failure)
            {
                results[i] = new() { Problem = failure.Message };
            }

            results[i].Name = members[i].Agent.Text;
        });
        if (upload is { } removed && !request.DryRun && results.All(result => result.Problem.Length == 0))
        {
            await ConfirmRemovalAsync(removed, cancellationToken);
        }

        return new V1.CollectGarbageReply { Agents = { results } };
    }

    /// <summary>Collects garbage at this agent, for a client or a peer.</summary>
    internal async Task<V1.CollectGarbageReply.Types.Agent> CollectHereAsync(
        V1.CollectGarbageRequest request, CancellationToken cancellationToken)
    {
        try
        {
            CampaignOwner user = Authenticate(request);
            await barrier.WaitAsync("", cancellationToken);
            (long files, long bytes) = await RequireOwnUploadAsync(request, user, cancellationToken) is { } upload
                ? await collector.RemoveUploadAsync(upload, request.DryRun, cancellationToken)
                : await collector.CollectAsync(user, request.DryRun, cancellationToken);
            return new() { Files = files, Bytes = bytes };
        }
        catch (Exception e)
            when (e is SwarmException or FormatException or IOException or UnauthorizedAccessException)
        {
            return new() { Problem = e.Message };
        }
    }

    private static CampaignHeader RequireDeletable(CoreQueries queries, string selector, CampaignOwner caller)
    {
        CampaignHeader header = CampaignSelector.Header(queries, selector);
        CampaignOwner owner = new(header.Owner, []);
        if (CampaignPermissions.GetRefusalReason(caller, owner, "delete it") is { } refusal)
        {
            throw new SwarmException(ErrorCode.NotAllowed, refusal);
        }

        return queries.GetDeletionRefusalReason(header) is { } reason
            ? throw new SwarmException(ErrorCode.CampaignConflict, $"campaign {header.Id} is not deleted: {reason}")
            : header.Location == default ? header with { Stored = queries.Find(header.Id)!.StoredBytes } : header;
    }

    // Null if the request is for all garbage. The refusal does not tell whether the content exists.
    private async Task<Digest?> RequireOwnUploadAsync(
        V1.CollectGarbageRequest request, CampaignOwner user, CancellationToken cancellationToken)
    {
        if (request.Upload.Length == 0)
        {
            return null;
        }

        if (!Digest.TryParse(request.Upload, out Digest upload))
        {
            throw new SwarmException(ErrorCode.BadReference, $"'{Printable.Of(request.Upload)}' is not a digest");
        }

        if (user.IsInGroup(CampaignOwner.Operators))
        {
            return upload;
        }

        HashSet<string> claimants = await BrokerErrors.ExplainAsync(
            "the uploads cannot be looked up", log.Leases.ClaimantsOfAsync(upload, cancellationToken));
        return claimants.SetEquals([user.Name]) ? upload : throw new SwarmException(
            ErrorCode.NotAllowed,
            $"content {upload.Short} is not an upload of {user} alone; if it exists, an operator can remove it");
    }

    private async Task ConfirmRemovalAsync(Digest upload, CancellationToken cancellationToken)
    {
        await using Stream? left = await log.OpenAsync(upload, cancellationToken);
        if (left is not null)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the broker still has content {upload.Short}: try again, and if its streams have deny_purge, see "
                + "\"Trim the log\" in docs/reference/broker.md");
        }

        await BrokerErrors.ExplainAsync(
            "the removal cannot be recorded", log.Leases.EndClaimsAsync(upload, cancellationToken));
    }

    private CampaignOwner Authenticate(V1.CollectGarbageRequest request) => submissions.Authenticate(
        $"{(request.DryRun ? "gc dry-run" : "gc")} {request.Upload}".TrimEnd(), request.Order).User;
}
