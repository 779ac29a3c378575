namespace Swarm.Model;

/// <summary>What is unavailable in an <see cref="Outage"/>. The numbers are stored.</summary>
internal enum OutageKind
{
    /// <summary>The agent that has an input.</summary>
    Agent = 0,

    /// <summary>A server outside the swarm.</summary>
    Server = 1,

    /// <summary>Disk space.</summary>
    Disk = 2,

    /// <summary>Something that this agent will never have. Other agents try, but the work does not wait.</summary>
    Permanent = 3,
}
