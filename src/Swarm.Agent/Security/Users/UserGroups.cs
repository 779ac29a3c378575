using Swarm.Core.Authorisation;

namespace Swarm.Agent.Security.Users;

/// <summary>User groups with built-in meaning.</summary>
public static class UserGroups
{
    /// <summary>The swarm's founders. By default, agents run only their campaigns.</summary>
    public const string Founders = CampaignOwner.Founders;

    /// <summary>Users who may cancel, retry and read other users' campaigns.</summary>
    public const string Operators = CampaignOwner.Operators;

    /// <summary>Users whose programs run only in a sandbox or container.</summary>
    public const string Sandboxed = Plugins.DataOwner.Sandboxed;
}
