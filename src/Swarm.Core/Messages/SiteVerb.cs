namespace Swarm.Core.Messages;

/// <summary>What an operator requests about another site.</summary>
public enum SiteVerb
{
    /// <summary>Let the holder of a secret link its site to this one.</summary>
    Invite = 1,

    /// <summary>Record a link whose invitation the other site has accepted.</summary>
    Link = 2,

    /// <summary>Change the terms or addresses of a link.</summary>
    Set = 3,

    /// <summary>Remove a link or an invitation.</summary>
    Unlink = 4,
}
