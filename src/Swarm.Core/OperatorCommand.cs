namespace Swarm.Core;

/// <summary>What an operator, or a client through this agent, asks of it.</summary>
public enum OperatorCommand
{
    /// <summary>Take nothing new. Runs go on to their end, unless they can continue from a checkpoint.</summary>
    Drain = 0,

    /// <summary>Take new work again.</summary>
    Resume = 1,

    /// <summary>Say goodbye: hand back what has not begun and leave the view.</summary>
    Leave = 2,
}
