namespace Swarm.Agent.Configuration;

/// <summary>Which activities run in a sandbox.</summary>
public enum SandboxUse
{
    /// <summary>Those that ask for it.</summary>
    Asked = 0,

    /// <summary>All that are not in a container.</summary>
    Always = 1,

    /// <summary>None; those that ask for it are refused.</summary>
    Never = 2,
}
