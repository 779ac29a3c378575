namespace Swarm.Agent.Execution.Attempts;

/// <summary>The attempts that an ending process leaves to the next one.</summary>
internal enum LeftWork
{
    None,

    /// <summary>All that need no program on this host any more.</summary>
    OutlastingHost,

    /// <summary>Those that start at most once, and have only their result left to deliver.</summary>
    IrreplaceableResults,
}
