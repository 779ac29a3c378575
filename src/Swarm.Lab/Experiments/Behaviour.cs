namespace Swarm.Lab.Experiments;

/// <summary>What a Byzantine agent does.</summary>
internal enum Behaviour
{
    /// <summary>It proposes two batches and votes for both.</summary>
    Equivocate,

    /// <summary>It never sends its proposals.</summary>
    Silent,

    WithholdVotes,

    /// <summary>It votes in the name of others.</summary>
    ForgeVotes,

    /// <summary>It bids zero cost and ample capacity.</summary>
    ZeroBids,

    /// <summary>As proposer, it takes all ready work.</summary>
    Greedy,
}
