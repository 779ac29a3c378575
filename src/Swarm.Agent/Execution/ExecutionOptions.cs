using Swarm.Agent.Execution.Enclosures;
using Swarm.Agent.Execution.Limits;

namespace Swarm.Agent.Execution;

/// <summary>How activities are run on this agent.</summary>
public sealed record ExecutionOptions
{
    /// <summary>
    /// Variables of the agent's own environment that programs see, beside PATH, HOME, USER, LANG, LC_*, TZ and TMPDIR.
    /// Default none. More make a site's tools work; each is one more way in which agents differ.
    /// </summary>
    public IReadOnlyList<string> PassEnvironment { get; init; } = [];

    /// <summary>
    /// The most bytes kept of each of a program's two outputs. Default 64 MiB. More keeps more of what talkative
    /// programs say and costs that much disk for each of them.
    /// </summary>
    public long MaxLogBytes { get; init; } = 64L << 20;

    /// <summary>
    /// How long a program may go on after it was asked to end (SIGTERM) before it is killed (SIGKILL). Default 2 s.
    /// Longer lets programs save their state; a hung one holds its slot that much longer.
    /// </summary>
    public TimeSpan KillGrace { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How activities are kept to the memory they ask for. Default Auto: a memory group of the kernel where the agent
    /// may make one, else by looking. Off lets them take what there is, from others too.
    /// </summary>
    public MemoryLimits MemoryLimits { get; init; } = MemoryLimits.Auto;

    /// <summary>
    /// Whether activities are bound to as many cores as they ask for. Default no. It keeps those with more threads than
    /// they said from slowing others; on a machine that has other work too, a bound program cannot step aside.
    /// </summary>
    public bool PinCores { get; init; }

    /// <summary>
    /// The most bytes that a program may write into one file, and an attempt may leave as outputs. Default 0: no limit.
    /// A limit keeps a runaway from filling the disk for all.
    /// </summary>
    public long MaxOutputBytes { get; init; }

    /// <summary>
    /// Which activities run in a sandbox (bubblewrap): the system read-only, nothing of the user's home and of other
    /// activities, no network. Default those that ask for it. Always protects the agent's user, at about 30 ms a
    /// program.
    /// </summary>
    public SandboxUse Sandbox { get; init; } = SandboxUse.Asked;

    /// <summary>
    /// Folders below the user's home that programs in a sandbox see too, read-only. Default none. More make tools work
    /// that are installed there; secrets beside them are then seen as well.
    /// </summary>
    public IReadOnlyList<string> SandboxShows { get; init; } = [];

    /// <summary>
    /// Folders that sandboxes do not see, beside the agent's own and its user's home: those of other agents on this
    /// host. A pilot is told those of the agent that sent for it. Default none.
    /// </summary>
    public IReadOnlyList<string> SandboxHides { get; init; } = [];

    /// <summary>
    /// The command that runs containers, podman or apptainer, with what stands before its verb. Default none: podman,
    /// or apptainer where podman does not work. More words choose a store or a runtime, where a host does not do with
    /// podman's own choice.
    /// </summary>
    public IReadOnlyList<string> Containers { get; init; } = [];

    /// <summary>
    /// More words for podman's verb 'run', or 'exec' of apptainer, such as limits or devices. Default none. Each
    /// applies to every container.
    /// </summary>
    public IReadOnlyList<string> ContainerRun { get; init; } = [];

    /// <summary>
    /// Which private folders stay after their attempt ended. Default those of failed attempts: one can see what
    /// went wrong, at the price of their disk space.
    /// </summary>
    public KeepWorkspaces KeepWorkspaces { get; init; } = KeepWorkspaces.Failed;

    /// <summary>
    /// How many private folders are kept at most; the oldest go first. Default 20. More shows further back and costs
    /// the disk space of each.
    /// </summary>
    public int MaxKeptWorkspaces { get; init; } = 20;
}
