namespace Swarm.Agent.Configuration;

/// <summary>How an attempt's memory request is enforced.</summary>
public enum MemoryLimits
{
    /// <summary>With a memory cgroup if the agent may create one, otherwise by polling.</summary>
    Auto = 0,

    /// <summary>By polling four times a second. Works everywhere, but reacts late to fast growth.</summary>
    Watch = 1,

    /// <summary>Not at all.</summary>
    Off = 2,
}
