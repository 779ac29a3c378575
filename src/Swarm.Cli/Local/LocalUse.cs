namespace Swarm.Cli.Local;

/// <summary>What a command needs of the local agent.</summary>
internal enum LocalUse
{
    /// <summary>It queries the agent, which is started if necessary.</summary>
    Read,

    /// <summary>It also gives the agent work or data, so the user is warned when that is not durable.</summary>
    Write,

    /// <summary>It inspects or stops the agent as it is, and never starts it.</summary>
    Manage,
}
