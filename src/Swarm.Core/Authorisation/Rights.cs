namespace Swarm.Core.Authorisation;

/// <summary>Access control for an existing campaign: its owner and operators may do everything.</summary>
public static class Rights
{
    /// <summary>Why a user may not act on a campaign; null if allowed.</summary>
    /// <param name="caller">The requesting user.</param>
    /// <param name="owner">The campaign's owner.</param>
    /// <param name="deed">The action, such as <c>cancel it</c>.</param>
    public static string? WhyNot(CampaignOwner caller, CampaignOwner owner, string deed)
    {
        if (caller.Doubt is null && caller.IsSomebody
            && (caller.Name == owner.Name || caller.IsOf(CampaignOwner.Operators)))
        {
            return null;
        }

        string who = caller.Doubt is { } doubt ? $"your identity could not be verified ({doubt})"
            : caller.IsSomebody ? $"you are {caller}"
            : "your request is not signed: get a certificate with 'swarm ca user' and use it";
        return $"the campaign belongs to {owner}, and only its owner or a member of the group "
            + $"'{CampaignOwner.Operators}' may {deed}; {who}";
    }
}
