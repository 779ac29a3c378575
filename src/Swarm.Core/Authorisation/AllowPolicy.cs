namespace Swarm.Core.Authorisation;

/// <summary>
/// An agent's authorisation policy, which denies everything that no rule allows. It is published with the agent's
/// capabilities so that schedulers can predict refusals, but the agent's own check is authoritative.
/// </summary>
/// <param name="Rules">The rules; one matching rule is enough.</param>
public sealed record AllowPolicy(IReadOnlyList<AllowRule> Rules)
{
    /// <summary>The default policy, which allows only the founder group.</summary>
    public static AllowPolicy Founders { get; } = new([new([$"{AllowRule.GroupPrefix}{CampaignOwner.Founders}"])]);

    /// <summary>Allows every user.</summary>
    public static AllowPolicy AllUsers { get; } = new([new([AllowRule.AnyUser])]);

    /// <summary>
    /// Whether an owner's activity is allowed. This is the hot path, so it builds no combined message.
    /// </summary>
    public bool Allows(CampaignOwner owner, ActivitySpec activity)
    {
        foreach (AllowRule rule in Rules)
        {
            if (rule.AppliesTo(owner) && rule.GetRefusalReason(activity) is null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether any rule is for an owner.</summary>
    public bool Names(CampaignOwner owner) => Rules.Any(rule => rule.AppliesTo(owner));

    /// <summary>Why the agent refuses an owner's activity; null if it is allowed.</summary>
    public string? GetRefusalReason(AgentId agent, CampaignOwner owner, ActivitySpec activity)
    {
        List<string>? reasons = null;
        foreach (AllowRule rule in Rules)
        {
            if (rule.AppliesTo(owner))
            {
                if (rule.GetRefusalReason(activity) is not { } reason)
                {
                    return null;
                }

                (reasons ??= []).Add(reason);
            }
        }

        return reasons is null ? NoRuleMessage(agent, owner)
            : $"its 'allow' gives {owner} {string.Join("; or ", reasons.Distinct(StringComparer.Ordinal))}";
    }

    /// <summary>Why the agent denies an owner access to a path; null if it is allowed.</summary>
    public string? GetPathRefusalReason(AgentId agent, CampaignOwner owner, string path)
    {
        AllowRule[] rules = [.. Rules.Where(rule => rule.AppliesTo(owner))];
        return rules.Length == 0 ? NoRuleMessage(agent, owner)
            : rules.Any(rule => rule.MayUse(path)) ? null
            : $"'{Printable.Of(path, 100)}' on {agent} is in none of the folders that its 'allow' gives {owner}";
    }

    /// <summary>The quota for an owner's stored outputs, in bytes; null if unlimited.</summary>
    public long? GetStorageQuota(CampaignOwner owner)
    {
        long quota = 0;
        foreach (AllowRule rule in Rules)
        {
            if (rule.AppliesTo(owner))
            {
                if (rule.KeptBytes == 0)
                {
                    return null;
                }

                quota = Math.Max(quota, rule.KeptBytes);
            }
        }

        return quota > 0 ? quota : null;
    }

    private static string NoRuleMessage(AgentId agent, CampaignOwner owner) =>
        $"the 'allow' of {agent} names neither {owner} nor a group of theirs";
}
