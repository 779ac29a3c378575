namespace Swarm.Core.Messages;

/// <summary>What a language model advises for a ready activity. Each action changes only the queue's order.</summary>
public enum AdviceAction
{
    /// <summary>It goes first. If it does not fit yet, resources are reserved for it.</summary>
    Start,

    /// <summary>It goes next, and so may use what the ones before it leave.</summary>
    Backfill,

    /// <summary>It goes after all other work.</summary>
    Delay,
}
