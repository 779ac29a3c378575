using Swarm.Core.Authorisation;

namespace Swarm.Agent.Security.Users;

/// <summary>User groups with built-in meaning.</summary>
public static class UserGroups
{
    /// <summary>The swarm's founders. By default, agents run only their campaigns.</summary>
    public const string Founders = CampaignOwner.Founders;

    /// <summary>Users who may cancel, retry and read other users' campaigns.</summary>
    public const string Operators = CampaignOwner.Operators;
}
