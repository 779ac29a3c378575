using System.IO.Enumeration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Data;

/// <summary>Handles the requests that choose which campaigns are kept: filters, pins and the retention.</summary>
internal sealed class RetentionRequestHandler(
    ICoreReader reader, SubmissionHandler submissions, RetentionHold hold, TimeProvider time)
{
    private const int PageLength = 2_000;
    private const int MaxPatternLength = 256;

    private long NowMicros => (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    internal async Task<V1.ListFinishedReply> ListAsync(
        V1.ListFinishedRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        if (request.Name.Length > MaxPatternLength)
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"the name has more than {MaxPatternLength} characters: shorten it with *");
        }

        HeaderList all = await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken);
        CampaignHeader[] page = [.. Filter(all.OwnedBy(caller.Name), request).Take(PageLength)];
        return await reader.QueryAsync((core, _) => List(core.Queries, page), cancellationToken);
    }

    internal async Task<V1.CampaignSummary> PinAsync(
        V1.PinCampaignRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        V1.CampaignSummary summary = await reader.QueryAsync(
            (core, _) => SummaryMapper.Of(CampaignSelector.Header(core.Queries, request.Campaign), core.Queries),
            cancellationToken);
        if (CampaignPermissions.GetRefusalReason(caller, new(summary.Owner, []), "pin or unpin it") is { } refusal)
        {
            throw new SwarmException(ErrorCode.NotAllowed, refusal);
        }

        if (!request.DryRun)
        {
            CampaignId id = CampaignId.Parse(summary.Id);
            await submissions.RequestAsync(
                new LogEntry.CampaignPinned(id, request.Pinned),
                request.Order,
                queries => queries.Retention.IsPinned(id) == request.Pinned,
                why => new SwarmException(ErrorCode.CampaignConflict, $"campaign {id} was not changed: {why}"),
                cancellationToken);
            summary.Pinned = request.Pinned;
        }

        return summary;
    }

    internal async Task<V1.RetentionReply> ShowAsync(CancellationToken cancellationToken)
    {
        V1.RetentionReply reply = await reader.QueryAsync(
            (core, _) => Describe(core.Queries, core.Queries.Retention.Limits), cancellationToken);
        reply.Suspended = reply.Limits is not { MaxAgeMicros: 0, MaxBytes: 0 }
            && await hold.IsActiveAsync(cancellationToken);
        return reply;
    }

    internal async Task<V1.RetentionReply> SetAsync(V1.RetentionRequest request, CancellationToken cancellationToken)
    {
        RetentionLimits limits = new(request.Limits.MaxAgeMicros, request.Limits.MaxBytes, request.Limits.MinAgeMicros);
        if (limits.Problem is { } problem)
        {
            throw new SwarmException(ErrorCode.BadReference, problem);
        }

        V1.RetentionReply reply = await reader.QueryAsync(
            (core, _) => Describe(core.Queries, limits),
            cancellationToken);
        if (!request.DryRun)
        {
            await submissions.RequestAsync(
                new LogEntry.RetentionChanged(limits),
                request.Order,
                queries => queries.Retention.Limits == limits,
                why => new SwarmException(ErrorCode.PeerRefused, $"the retention was not set: {why}; try again"),
                cancellationToken);
            await hold.ReleaseAsync(cancellationToken);
        }

        return reply;
    }

    private V1.RetentionReply Describe(CoreQueries queries, RetentionLimits limits)
    {
        CampaignHeader[] expired = [.. queries.Retention.FindExpired(limits, NowMicros)];
        (long maxAge, long maxBytes, long minAge) = limits;
        return new V1.RetentionReply
        {
            Limits = new() { MaxAgeMicros = maxAge, MaxBytes = maxBytes, MinAgeMicros = minAge },
            Expired = expired.Length,
            ExpiredBytes = queries.Retention.OutputBytesOf(expired),
        };
    }

    private IEnumerable<CampaignHeader> Filter(HeaderList own, V1.ListFinishedRequest request)
    {
        long endedBy = request.MinAgeMicros > 0 ? NowMicros - request.MinAgeMicros : long.MaxValue;
        HashSet<V1.ActivityState> states = [.. request.States];
        return own.AcceptedAfter(request.After).OldestFirst()
            .Where(one => one.State.IsFinal() && one.EndedMicros <= endedBy)
            .Where(one => states.Count == 0 || states.Contains(ModelCodec.Encode(one.State)))
            .Where(one => request.Name.Length == 0
                || FileSystemName.MatchesSimpleExpression(request.Name, one.Name, ignoreCase: false));
    }

    private static V1.ListFinishedReply List(CoreQueries queries, CampaignHeader[] page)
    {
        IReadOnlySet<string> used = queries.Retention.FindInUse();
        V1.ListFinishedReply reply = new() { Next = page.Length == PageLength ? page[^1].Accepted : 0 };
        reply.Campaigns.AddRange(page.Select(one => new V1.ListFinishedReply.Types.Campaign
        {
            Summary = SummaryMapper.Of(one, queries),
            OutputBytes = queries.Retention.OutputBytesOf(one),
            InUse = used.Contains(one.Id.Text),
        }));
        return reply;
    }
}
