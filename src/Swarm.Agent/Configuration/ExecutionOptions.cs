using Swarm.Plugins.Batch;

namespace Swarm.Agent.Configuration;

/// <summary>How activities are run on this agent.</summary>
public sealed record ExecutionOptions
{
    /// <summary>
    /// Variables of the agent's environment that are passed to programs, in addition to PATH, HOME, USER,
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
    /// The least time between two status queries to a batch system, except while jobs are canceled. Default none: 1 s
    /// after a change, and up to 10 s otherwise. A longer one delays noticing the end of a job, but changes no time
    /// limit or recorded time.
    /// </summary>
    public TimeSpan? BatchPollInterval { get; init; }

    /// <summary>
    /// The needs that no batch job requests, for a site that gives whole nodes and refuses such requests:
    /// <c>memory</c>, <c>gpus</c> or both. Default: none. A job then has what the nodes of its queue have. It also
    /// applies to the jobs of workers.
    /// </summary>
    public IReadOnlyList<string> BatchOmits { get; init; } = [];

    /// <summary>
    /// How long to wait for a required output that is not visible when its batch job has ended. Default 60 s, and none
    /// if <c>fabric.root</c> is on a local disk.
    /// </summary>
    public TimeSpan? OutputWait { get; init; }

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
    /// on this host. Default: none.
    /// </summary>
    public IReadOnlyList<string> SandboxHides { get; init; } = [];

    /// <summary>
    /// The container runtime, podman or apptainer, followed by its global options, for example to choose a store or an
    /// OCI runtime. Default: podman, or apptainer for a SIF image and where podman does not work. Rootless podman keeps
    /// the user's supplementary groups with crun, but not with runc.
    /// </summary>
    public IReadOnlyList<string> Containers { get; init; } = [];

    /// <summary>
    /// Extra arguments for 'podman run' or 'apptainer exec', such as limits or devices. They apply to every container.
    /// Default: none. Podman needs <c>--user 0</c> if an image's user cannot write to the workspace, and Apptainer
    /// needs <c>--userns</c> if the agent is root inside a container. GPU options here replace those that the agent
    /// would add.
    /// </summary>
    public IReadOnlyList<string> ContainerRun { get; init; } = [];

    /// <summary>
    /// The folders that the containers of Pegasus jobs may mount: <c>/data</c> for reading, <c>/scratch:rw</c> also
    /// for writing, or <c>*</c> for all. A subfolder needs its own entry. Default: none.
    /// </summary>
    public IReadOnlyList<string> ContainerMounts { get; init; } = [];

    /// <summary>How conda environments are built.</summary>
    public CondaOptions Conda { get; init; } = new();

    /// <summary>How environment modules are loaded.</summary>
    public ModuleOptions Modules { get; init; } = new();

    /// <summary>Settings for registries of images. The longest matching prefix applies. Default: none.</summary>
    public IReadOnlyList<RegistryOptions> Registries { get; init; } = [];

    /// <summary>
    /// Whether images are pulled only from <see cref="Registries"/>. Default false: any other registry is asked over
    /// HTTPS, without credentials.
    /// </summary>
    public bool OnlyListedRegistries { get; init; }

    /// <summary>The secrets that activities may ask for. Default: none.</summary>
    public IReadOnlyList<SecretOptions> Secrets { get; init; } = [];

    /// <summary>
    /// Which workspaces are kept after their attempt ends. Default: those of failed attempts, for debugging.
    /// </summary>
    public KeepWorkspaces KeepWorkspaces { get; init; } = KeepWorkspaces.Failed;

    /// <summary>
    /// How many of the latest workspaces are kept. Default 20. Older ones that a task array or Snakemake can continue
    /// stay for up to 30 days.
    /// </summary>
    public int MaxKeptWorkspaces { get; init; } = 20;

    /// <summary>
    /// Whether the agent refuses activities that a campaign generated while it ran. Default false. Their owner signed
    /// only a template or bounds, and another agent may have chosen the rest.
    /// </summary>
    public bool RefuseGenerated { get; init; }

    /// <summary>The files of secrets and passwords, which sandboxes hide.</summary>
    internal IEnumerable<string> SecretFiles =>
        Secrets.Select(one => one.File).Concat(Registries.Select(one => one.PasswordFile).OfType<string>());

    /// <summary>The configuration errors, each with its key.</summary>
    internal IEnumerable<string> GetProblems()
    {
        if (BatchOmits.Any(need => need is not (OmittedNeeds.Memory or OmittedNeeds.Gpus)))
        {
            yield return $"'execution.batchOmits' can list only {OmittedNeeds.Memory} and {OmittedNeeds.Gpus}";
        }

        if (Conda.Cuda is { Length: > 0 } cuda && !Version.TryParse($"{cuda}.0", out _))
        {
            yield return "'execution.conda.cuda' must be a version such as 12.4, as nvidia-smi shows it on a node";
        }

        foreach ((int i, SecretOptions secret) in Secrets.Index())
        {
            if (!EnvironmentOptions.IsSecretName(secret.Name) || !Path.IsPathRooted(secret.File)
                || secret.Owners.Count == 0)
            {
                yield return $"'execution.secrets.{i}' needs a name in letters, digits, '-', '_' and '.', the absolute "
                    + "path of a file, and owners";
            }
        }

        foreach ((int i, RegistryOptions registry) in Registries.Index())
        {
            if (registry.Prefix.Length == 0 || registry.Prefix.Contains("://", StringComparison.Ordinal))
            {
                yield return $"'execution.registries.{i}.prefix' must be HOST, HOST:PORT or HOST/PATH";
            }

            if ((registry.User ?? registry.PasswordFile) is not null
                && (registry.User is null || !Path.IsPathRooted(registry.PasswordFile) || registry.Owners.Count == 0))
            {
                yield return $"'execution.registries.{i}' needs a user, an absolute passwordFile and owners";
            }
        }
    }
}
