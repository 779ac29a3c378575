using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Pages through output files. An agent returns 1,000 per page; paging stops after 100,000.</summary>
internal sealed class OutputPager(FailoverConnection link)
{
    private const int MaxFiles = 100_000;

    /// <summary>A campaign with all files that it published.</summary>
    internal async Task<CampaignReport> ShowAsync(ShowCampaignRequest request, CancellationToken cancellationToken)
    {
        ShowCampaignReply reply = await link.CallAsync(
            (c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        while (reply.NextPublished > request.SkipPublished && request.SkipPublished < MaxFiles)
        {
            request.SkipPublished = reply.NextPublished;
            request.PublishedCursor = reply.PublishedCursor;

            // The activities of these pages are not used, so the agent need not search for any.
            (request.Skip, request.Limit, request.OnlyUnfinishedOrFailed) = (0, 1, false);
            ShowCampaignReply next = await link.CallAsync(
                (c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken).ConfigureAwait(false);
            reply.Published.AddRange(next.Published);
            reply.NextPublished = next.NextPublished;
            reply.PublishedCursor = next.PublishedCursor;
        }

        return CampaignMapper.Of(reply);
    }

    /// <summary>An activity with all its output files.</summary>
    internal async Task<ActivityReport> ShowAsync(ActivityRequest request, CancellationToken cancellationToken)
    {
        ActivityReply reply = await link.CallAsync((c, r, o) => c.ShowActivityAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false);
        while (reply.NextOutputs > request.SkipOutputs && request.SkipOutputs < MaxFiles)
        {
            request.SkipOutputs = reply.NextOutputs;
            ActivityReply next =
                await link.CallAsync((c, r, o) => c.ShowActivityAsync(r, o), request, cancellationToken)
                .ConfigureAwait(false);
            reply.Outputs.AddRange(next.Outputs);
            reply.NextOutputs = next.NextOutputs;
        }

        return CampaignMapper.Of(reply);
    }
}
