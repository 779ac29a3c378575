using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Tells a client which results of a campaign are away, and which are lost.</summary>
internal sealed class MissingResultHandler(ICoreReader reader, CopyFinder copies, LostResultFinder finder)
{
    internal async Task<V1.MissingResultsReply> FindAsync(
        V1.MissingResultsRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (CampaignId id, int[] named) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, request.Campaign);
                CampaignAccess.Require(caller, campaign, "read its outputs");
                return (
                    campaign.Graph.Id,
                    request.Activities.Take(LostResultFinder.MaxDescribed)
                        .Select(selector => CampaignSelector.Activity(campaign, selector)).ToArray());
            },
            cancellationToken);
        HolderSurvey survey = await copies.BeginSurveyAsync(cancellationToken);
        MissingResult[] missing =
            await finder.DescribeAsync(id, named, request.OnlyOfAbsent, survey, cancellationToken);
        return new V1.MissingResultsReply
        {
            CampaignId = id.Text,
            Results =
            {
                missing.Select(one => new V1.MissingResult
                {
                    Index = one.Index,
                    Activity = one.Activity,
                    Agent = one.Agent,
                    Awaited = { one.Awaited },
                    CanRetry = one.CanRetry,
                    IsFinal = one.IsFinal,
                    IsOwnerRefused = one.IsOwnerRefused,
                    IsUnplaceable = one.IsUnplaceable,
                }),
            },
        };
    }
}
