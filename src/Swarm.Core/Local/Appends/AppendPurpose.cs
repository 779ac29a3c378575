namespace Swarm.Core.Local.Appends;

/// <summary>The purpose of an append.</summary>
internal enum AppendPurpose
{
    /// <summary>Join the swarm.</summary>
    Join = 0,

    /// <summary>Leave the swarm.</summary>
    Leave = 1,

    /// <summary>Install a view.</summary>
    View = 2,

    /// <summary>Claim that members have failed.</summary>
    Loss = 3,

    /// <summary>Refute such a claim.</summary>
    Presence = 4,

    /// <summary>Publish a decision.</summary>
    Decision = 5,

    /// <summary>Report progress.</summary>
    Progress = 6,

    /// <summary>Report results.</summary>
    Results = 7,

    /// <summary>Publish an equivocation proof.</summary>
    Proof = 8,

    /// <summary>Install overlay rings.</summary>
    Rings = 9,

    /// <summary>Activate a protocol version.</summary>
    Protocol = 10,

    /// <summary>Offer this agent's workers.</summary>
    Workers = 11,

    /// <summary>Request a snapshot.</summary>
    Snapshot = 40,

    /// <summary>Delegate attempts to a site, or take them back.</summary>
    Delegation = 70,
}
