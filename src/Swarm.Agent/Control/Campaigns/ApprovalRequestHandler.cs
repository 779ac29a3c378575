using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Handles the request that approves or rejects an activity.</summary>
internal sealed class ApprovalRequestHandler(ICoreReader reader, SubmissionHandler submissions)
{
    internal async Task<V1.DecideApprovalReply> DecideAsync(
        V1.DecideApprovalRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (CampaignId id, int index, string name, bool isDecided) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, request.Campaign);
                int found = CampaignSelector.Activity(campaign, request.Activity);
                return (
                    campaign.Graph.Id,
                    found,
                    campaign.Graph.Activities[found].Name,
                    IsDecided(campaign, found, request.Approved, caller));
            },
            cancellationToken);
        string reason = $"{(request.Approved ? "approved" : "rejected")} by {caller}"
            + (request.Reason.Length > 0 ? $": {Printable.Of(request.Reason, 500)}" : "");
        bool hasDecided = !isDecided && await submissions.RequestAsync(
            new LogEntry.ApprovalDecided(id, name, request.Approved, reason),
            request.Order,
            queries => IsDecided(CampaignSelector.Campaign(queries, id.Text), index, request.Approved, caller),
            why => new SwarmException(ErrorCode.CampaignConflict, $"the decision had no effect: {why}"),
            cancellationToken);
        return new V1.DecideApprovalReply { CampaignId = id.Text, Decided = hasDecided };
    }

    /// <summary>Whether the same decision was made before.</summary>
    /// <exception cref="SwarmException">The caller may not make it, or the activity does not wait for it.</exception>
    private static bool IsDecided(CampaignQueries campaign, int index, bool approves, CampaignOwner caller)
    {
        CampaignAccess.Require(caller, campaign, "decide its approvals");
        if (approves && caller.Name != campaign.Owner.Name)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed, $"only {campaign.Owner}, who owns the campaign, may approve; you are {caller}");
        }

        ActivitySpec spec = campaign.Graph.Activities[index];
        ActivityState state = campaign.Activity(index).State;
        bool isApproved = campaign.IsApproved(index) || state == ActivityState.Completed;
        string? problem =
            !spec.NeedsApproval ? "is not an approval; 'swarm activity cancel' stops an activity"
            : campaign.AwaitsApproval(index) || (approves ? isApproved : state == ActivityState.Canceled) ? null
            : isApproved ? "was approved already; 'swarm campaign cancel' stops the campaign"
            : state.IsFinal() ? $"was {state.ToString().ToLowerInvariant()}; 'swarm campaign retry' asks again"
            : "does not wait for a decision yet; 'swarm activity explain' shows what it waits for";
        return problem is null
            ? !campaign.AwaitsApproval(index)
            : throw new SwarmException(ErrorCode.BadReference, $"'{Printable.Of(spec.Name, 60)}' {problem}");
    }
}
