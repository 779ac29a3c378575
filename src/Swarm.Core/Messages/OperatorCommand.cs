namespace Swarm.Core.Messages;

/// <summary>A command from an operator or a client to this agent.</summary>
public enum OperatorCommand
{
    /// <summary>Accept no new work. Runs continue to their end, unless they can resume from a checkpoint.</summary>
    Drain = 0,

    /// <summary>Accept new work again.</summary>
    Resume = 1,

    /// <summary>Release the runs that have not started, and leave the view.</summary>
    Leave = 2,

    /// <summary>As <see cref="Leave"/>, but the started runs stay open for the agent's next process.</summary>
    Restart = 3,
}
