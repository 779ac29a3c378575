namespace Swarm.Plugins;

/// <summary>How a program ended.</summary>
public enum ProcessEnd
{
    /// <summary>It exited by itself, with an exit code.</summary>
    Exited = 0,

    /// <summary>It was killed by a signal.</summary>
    Signaled = 1,

    /// <summary>The agent killed it at its time limit.</summary>
    TimedOut = 2,

    /// <summary>It could not be started.</summary>
    NotStarted = 3,

    /// <summary>The kernel or the agent killed it for exceeding its memory limit.</summary>
    OutOfMemory = 4,
}
