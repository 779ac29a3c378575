namespace Swarm.Core.Local.Consensus;

/// <summary>The constraint on the proposer of a new ballot.</summary>
internal enum BallotChoiceKind
{
    /// <summary>Too few ballot changes have arrived.</summary>
    Unknown = 0,

    /// <summary>No earlier ballot can have decided, so any batch may be proposed.</summary>
    Free = 1,

    /// <summary>An earlier ballot may have decided, so its batch must be proposed again.</summary>
    Forced = 2,
}
