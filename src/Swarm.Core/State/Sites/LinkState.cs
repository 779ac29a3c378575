namespace Swarm.Core.State.Sites;

/// <summary>Whether a linked site can be reached.</summary>
public enum LinkState
{
    /// <summary>A gateway has a connection to it.</summary>
    Connected = 0,

    /// <summary>It is unreachable, and keeps the attempts that it holds.</summary>
    Unreachable = 1,

    /// <summary>
    /// It has been unreachable for too long. Its attempts were taken back, and its data counts as lost.
    /// </summary>
    Reclaimed = 2,

    /// <summary>Its operator has removed the link.</summary>
    Unlinked = 3,
}
