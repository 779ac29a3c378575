using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Access checks for campaigns and uploads. Only a campaign's owner and operators have full access.</summary>
internal static class CampaignAccess
{
    internal const string Unsigned = "it is not signed: get a certificate with 'swarm invite NAME --user' or 'swarm ca "
        + "user'; an owner whose host is lost runs 'swarm ca restore'";

    /// <summary>Whether the caller has the owner's access to a campaign.</summary>
    internal static bool Has(CampaignOwner caller, CampaignQueries campaign) =>
        CampaignPermissions.GetRefusalReason(caller, campaign.Owner, "") is null;

    /// <summary>The same by its header.</summary>
    internal static bool Has(CampaignOwner caller, CampaignHeader campaign) =>
        CampaignPermissions.GetRefusalReason(caller, new CampaignOwner(campaign.Owner, []), "") is null;

    /// <summary>Requires the owner's access.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="campaign">The campaign.</param>
    /// <param name="action">The action, for the error message, as in <c>cancel it</c>.</param>
    /// <exception cref="SwarmException">Access is denied; the message names the owner.</exception>
    internal static void Require(CampaignOwner caller, CampaignQueries campaign, string action)
    {
        if (CampaignPermissions.GetRefusalReason(caller, campaign.Owner, action) is { } refusal)
        {
            throw new SwarmException(ErrorCode.NotAllowed, refusal);
        }
    }

    /// <summary>
    /// The largest file that the caller may upload: the highest storage quota that any member grants them.
    /// </summary>
    /// <exception cref="SwarmException">No member allows the caller, or the caller is not authenticated.</exception>
    internal static long MaxUploadBytes(CampaignOwner caller, MemberView view)
    {
        if (!caller.IsNamed || caller.VerificationError is not null)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                "the upload is refused: "
                + (caller.VerificationError ?? Unsigned));
        }

        return caller.IsInGroup(CampaignOwner.Operators) ? long.MaxValue
            : view.Members.Select(member => member.Capabilities.Allow)
                .Where(allow => allow.Rules.Any(rule => rule.AppliesTo(caller)))
                .Max(allow => (long?)(allow.GetStorageQuota(caller) ?? long.MaxValue))
            ?? throw new SwarmException(
                ErrorCode.NotAllowed,
                $"the upload is refused: no agent's 'allow' names {caller} or one of their groups; ask an operator");
    }
}
