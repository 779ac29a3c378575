namespace Swarm.Core.Authorisation;

/// <summary>Access control for an existing campaign: its owner and operators may do everything.</summary>
public static class CampaignPermissions
{
    /// <summary>Why a user may not act on a campaign; null if allowed.</summary>
    /// <param name="caller">The requesting user.</param>
    /// <param name="owner">The campaign's owner.</param>
    /// <param name="action">The action, such as <c>cancel it</c>.</param>
    public static string? GetRefusalReason(CampaignOwner caller, CampaignOwner owner, string action)
    {
        if (caller.VerificationError is null && caller.IsNamed
            && (caller.Name == owner.Name || caller.IsInGroup(CampaignOwner.Operators)))
        {
            return null;
        }

        string who = caller.VerificationError is { } error ? $"your identity could not be verified ({error})"
            : caller.IsNamed ? $"you are {caller}"
            : "your request is not signed: get a certificate with 'swarm ca user' and use it";
        return $"the campaign belongs to {owner}, and only its owner or a member of the group "
            + $"'{CampaignOwner.Operators}' may {action}; {who}";
    }
}
