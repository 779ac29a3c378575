namespace Swarm.Core.Messages;

/// <summary>The two voting phases of a ballot.</summary>
public enum VotePhase
{
    /// <summary>The voter accepted this proposal.</summary>
    Prepare = 0,

    /// <summary>The voter saw a quorum prepare it.</summary>
    Commit = 1,
}
