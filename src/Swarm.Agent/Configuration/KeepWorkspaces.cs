namespace Swarm.Agent.Configuration;

/// <summary>Which workspaces are kept for inspection.</summary>
public enum KeepWorkspaces
{
    /// <summary>None.</summary>
    Never = 0,

    /// <summary>Those of failed attempts, and of maps that were released before finishing.</summary>
    Failed = 1,

    /// <summary>All.</summary>
    Always = 2,
}
