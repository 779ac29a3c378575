namespace Swarm.Agent.Configuration;

/// <summary>How activities are run on this agent.</summary>
public sealed record ExecutionOptions
{
    /// <summary>
    /// Variables of the agent's environment that are passed to programs, in addition to PATH, HOME, USER, LANG, LC_*,
    /// TZ and TMPDIR. Default: none. Site tools may need more, but each can make results differ between agents.
    /// </summary>
    public IReadOnlyList<string> PassEnvironment { get; init; } = [];

    /// <summary>
    /// The most bytes stored of each of a program's standard output and standard error. Default 64 MiB.
    /// </summary>
    public long MaxLogBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The time between SIGTERM and SIGKILL. Default 2 s. A longer one lets programs save their state, but a hung
    /// program holds its slot for longer.
    /// </summary>
    public TimeSpan KillGrace { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How memory requests are enforced. Default Auto: a memory cgroup if the agent may create one, otherwise polling.
    /// Watch always polls. Off enforces nothing, so one activity can starve others.
    /// </summary>
    public MemoryLimits MemoryLimits { get; init; } = MemoryLimits.Auto;

    /// <summary>
    /// Whether activities are pinned to as many cores as they request. Default false. Pinning stops an activity with
    /// too many threads from slowing others, but a pinned program cannot migrate away from other load on the machine.
    /// </summary>
    public bool PinCores { get; init; }

    /// <summary>
    /// The limit in bytes for any one file that a program writes, and for an attempt's total outputs. Default 0: no
    /// limit. A limit stops a runaway program from filling the disk.
    /// </summary>
    public long MaxOutputBytes { get; init; }

    /// <summary>
    /// Which activities run in a bubblewrap sandbox: a read-only system, no network, and no access to the user's home
    /// or to other activities. Default: those that request it. Always protects the agent's user and costs about 30 ms
    /// per program.
    /// </summary>
    public SandboxUse Sandbox { get; init; } = SandboxUse.Asked;

    /// <summary>
    /// Folders below the user's home that sandboxed programs can read. Default: none. Use it for tools installed there;
    /// secrets in those folders become readable too.
    /// </summary>
    public IReadOnlyList<string> SandboxShows { get; init; } = [];

    /// <summary>
    /// Folders hidden from sandboxes in addition to the agent's own and its user's home, such as those of other agents
    /// on this host. A pilot inherits those of the agent that launched it. Default: none.
    /// </summary>
    public IReadOnlyList<string> SandboxHides { get; init; } = [];

    /// <summary>
    /// The container runtime, podman or apptainer, followed by its global options, for example to choose a store or an
    /// OCI runtime. Default: podman, or apptainer where podman does not work.
    /// </summary>
    public IReadOnlyList<string> Containers { get; init; } = [];

    /// <summary>
    /// Extra arguments for 'podman run' or 'apptainer exec', such as limits or devices. They apply to every container.
    /// Default: none.
    /// </summary>
    public IReadOnlyList<string> ContainerRun { get; init; } = [];

    /// <summary>
    /// Which workspaces are kept after their attempt ends. Default: those of failed attempts, for debugging.
    /// </summary>
    public KeepWorkspaces KeepWorkspaces { get; init; } = KeepWorkspaces.Failed;

    /// <summary>The maximum number of kept workspaces; the oldest are deleted first. Default 20.</summary>
    public int MaxKeptWorkspaces { get; init; } = 20;

    /// <summary>
    /// Whether the agent refuses activities that a campaign generated while it ran. Default false. Their owner signed
    /// only a template or bounds, and another agent may have chosen the rest.
    /// </summary>
    public bool RefuseGenerated { get; init; }
}
