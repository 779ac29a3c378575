namespace Swarm.Core.Messages;

/// <summary>What a member reports about a linked site.</summary>
public enum SiteEvent
{
    /// <summary>The author has a new connection to it, and becomes the gateway.</summary>
    Connected = 1,

    /// <summary>The gateway still hears from it.</summary>
    Heard = 2,

    /// <summary>The gateway lost its connection.</summary>
    Lost = 3,

    /// <summary>It has been unreachable for the time of its terms, so its work without a lease is taken back.</summary>
    Reclaimed = 4,

    /// <summary>It said that it has removed the link.</summary>
    Unlinked = 5,
}
