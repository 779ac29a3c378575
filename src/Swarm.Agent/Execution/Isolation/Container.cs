using System.Collections.Concurrent;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Function;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Runs the programs of one attempt in containers. The image is an ordinary input: it is transferred once per agent,
/// verified, and loaded once under its digest.
/// </summary>
/// <param name="runner">Runs the container runtime.</param>
/// <param name="command">The runtime's command with its global options.</param>
/// <param name="inputs">The attempt's workspace and mounts.</param>
/// <param name="image">The input that is the image.</param>
internal abstract class Container(
    ProcessRunner runner, IReadOnlyList<string> command, InputLayout inputs, StagedInput image)
{
    /// <summary>The shell that runs the scripts.</summary>
    protected const string Shell = "/bin/sh";

    // Includes the time spent waiting for other images to load.
    private static readonly TimeSpan s_loadTimeout = TimeSpan.FromMinutes(30);

    // The digests of the images that are known to have a shell.
    private static readonly ConcurrentDictionary<string, bool> s_withShell = [];

    // The image defines these itself.
    private static readonly string[] s_imageVariables = ["PATH", "HOME", "USER", "TMPDIR"];

    // Batch systems also name a job's GPUs by these, for HIP and OpenCL.
    private static readonly string[] s_jobGpuVariables =
        ["CUDA_DEVICE_ORDER", "HIP_VISIBLE_DEVICES", "GPU_DEVICE_ORDINAL"];

    private int _unnamed;

    /// <summary>The variables that a batch system sets for a job, a job for its elements, and its secrets.</summary>
    protected IReadOnlyList<string> JobVariables =>
    [
        "SWARM_ELEMENT", RunEnvironment.JobVariable, "SLURM_*", "LSB_*", "PBS_*", "FLUX_*", "_CONDOR_*",
        .. MpiRanks.VariablesOf(Workspace.Order.Spec),
        .. EnvironmentOptions.SecretsOf(Workspace.Order.Spec).Select(secret => secret.Variable),
        .. GpuPool.Variables.Concat(s_jobGpuVariables)
            .Where(name => !Workspace.Order.Spec.Environment.ContainsKey(name)),
    ];

    /// <summary>The mounts of the host's folders and of read-only inputs, as both runtimes describe them.</summary>
    protected IEnumerable<string> Mounts => HostMounts.Of(Workspace.Order.Spec)
        .Concat(BundledRuntime.FoldersFor(Workspace.Order.Spec).Select(folder => $"{folder}:{folder}:ro"))
        .Concat(inputs.Mounts.Concat(HydraGuard.MountsOf(Workspace))
            .Select(mount => $"{mount.Source}:{mount.Target}:ro"));

    /// <summary>
    /// Whether the container runs outside the starter's process tree, so that the starter cannot limit it.
    /// </summary>
    internal abstract bool IsOutsideProcessTree { get; }

    /// <summary>The shell arguments that load the image if needed, or print why it is unusable.</summary>
    protected abstract IEnumerable<string> LoadImageArguments { get; }

    /// <summary>The runtime's command with its global options.</summary>
    protected IReadOnlyList<string> Command => command;

    protected Workspace Workspace => inputs.Workspace;

    protected ExecutionOptions Options => runner.Options;

    protected bool KeepsEntryPoint => Workspace.Order.Spec.Options.ContainsKey(CommonOptions.EntryPoint);

    protected string ImagePath => image.Paths[0];

    /// <summary>The image's digest; empty until <see cref="CheckAsync"/> has run.</summary>
    protected string ImageDigest { get; private set; } = "";

    /// <summary>
    /// The environment of the runtime itself, which runs outside the container. The working directory variable lets the
    /// leftover sweep attribute it.
    /// </summary>
    protected IReadOnlyDictionary<string, string> RuntimeEnvironment { get; } =
        new Dictionary<string, string>(RunEnvironment.ForHelpers(runner.Options, []))
        {
            [RunEnvironment.WorkingDirVariable] = inputs.Workspace.WorkingDir,
        };

    /// <summary>Why no agent could give an activity its container; null if one could, or it asks for none.</summary>
    internal static string? GetRefusalReason(ActivitySpec spec)
    {
        if (spec.Options.TryGetValue(CommonOptions.EntryPoint, out string? value)
            && (value is not ("yes" or "true") || !EnvironmentOptions.HasContainer(spec)))
        {
            return $"the option {CommonOptions.EntryPoint} needs a container and the value yes; correct or remove it";
        }

        if (!spec.Options.TryGetValue(CommonOptions.Container, out string? image))
        {
            return EnvironmentOptions.HasContainer(spec) ? CheckVariables(spec) : null;
        }

        return CommonOptions.ImageOf(spec) is null ? DescribeMissing(image) : CheckVariables(spec);
    }

    internal static string DescribeMissing(string image) =>
        $"its image '{Printable.Of(DataRef.Redact(image))}' is not one of its inputs; declare it with .Reads(…)"
        + ", or write docker://HOST/NAME:TAG for an image in a registry";

    /// <summary>Whether a variable has the image's value, whatever the activity sets.</summary>
    internal static bool IsDefinedByImage(string variable) => s_imageVariables.Contains(variable);

    /// <summary>Creates a container with the configured runtime, or else one of this host for its image.</summary>
    internal static async ValueTask<Container> ChooseAsync(
        ProcessRunner runner, InputLayout inputs, StagedInput image, CancellationToken cancellationToken)
    {
        string? file = image.Paths is [var only] ? only : null;
        IReadOnlyList<string> command = runner.Options.Containers is { Count: > 0 } named ? named
            : [await ContainerChoice.OfAsync(runner, RunEnvironment.Read(runner.Options, []), file, cancellationToken)];
        return Path.GetFileName(command[0]) is ContainerChoice.Apptainer or ContainerChoice.Singularity
            ? new Apptainer(runner, command, inputs, image)
            : new Podman(runner, command, inputs, image);
    }

    /// <summary>Loads the image if it is not loaded yet.</summary>
    /// <returns>The reason why it is unusable; null on success.</returns>
    internal virtual async ValueTask<string?> PrepareAsync(CancellationToken cancellationToken)
    {
        if (await CheckAsync(cancellationToken) is { } why)
        {
            return why;
        }

        ProcessResult taken = await CallAsync(Shell, ["-c", .. LoadImageArguments], s_loadTimeout, cancellationToken);
        return taken is { End: ProcessEnd.Exited, ExitCode: 0 } ? null
            : taken.End == ProcessEnd.TimedOut
                ? $"{Command[0]} did not load its image within {s_loadTimeout.TotalMinutes} minutes"
            : Printable.Of((taken.OutputTail + taken.ErrorTail).Trim().ReplaceLineEndings(" | "), 1000);
    }

    /// <summary>Whether the image, which is loaded, has a shell.</summary>
    internal async ValueTask<bool> HasShellAsync(CancellationToken cancellationToken)
    {
        if (s_withShell.ContainsKey(ImageDigest))
        {
            return true;
        }

        ProcessSpec probe = new()
        {
            FileName = EnclosedWriters.Probe[0],
            Arguments = [.. EnclosedWriters.Probe.Skip(1)],
            WorkingDirectory = Workspace.WorkingDir,
            Environment = RuntimeEnvironment,
            TimeLimit = s_loadTimeout,
        };
        ProcessResult result = await RunAsync(probe, one => runner.RunAsync(one, cancellationToken));
        if (result is not { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            return false;
        }

        s_withShell[ImageDigest] = true;
        return true;
    }

    /// <summary>Validates the environment and the image file, and computes the image's digest.</summary>
    /// <returns>The reason why it is unusable; null on success.</returns>
    internal async ValueTask<string?> CheckAsync(CancellationToken cancellationToken)
    {
        ActivitySpec spec = Workspace.Order.Spec;
        if ((CheckVariables(spec) ?? HostMounts.GetRefusalReason(spec, Options)) is { } problem)
        {
            return problem;
        }

        if (image.Paths.Count != 1 || !File.Exists(image.Paths[0]))
        {
            return "its image is not a single file; use an archive from 'podman save' or 'tar'";
        }

        if (this is Podman && ContainerChoice.IsSif(ImagePath))
        {
            return $"its image is a SIF file, which {Command[0]} cannot run; install Apptainer on this host, and let "
                + "execution.containers name it or nothing";
        }

        // A local file is staged without a digest.
        Digest digest = image.Digest ?? (await FileHasher.HashAsync(image.Paths[0], cancellationToken)).Digest;
        ImageDigest = digest.ToString();
        return null;
    }

    /// <summary>Runs a program in a new container. <paramref name="run"/> executes the runtime command.</summary>
    /// <returns>The program's result and usage.</returns>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal abstract ValueTask<ProcessResult> RunAsync(
        ProcessSpec process, Func<ProcessSpec, ValueTask<ProcessResult>> run);

    /// <summary>
    /// A shell script that runs its arguments in a container on another machine, and the script's environment.
    /// </summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal abstract (string Script, IReadOnlyDictionary<string, string> Environment) ScriptOf(
        IReadOnlyDictionary<string, string> environment);

    /// <summary>
    /// Bash lines that run their arguments in a container of the loaded image, with the caller's streams or terminal
    /// and its exported variables.
    /// </summary>
    internal abstract string InteractiveScript();

    /// <summary>Removes the containers, which kills their remaining processes.</summary>
    internal virtual ValueTask RemoveAsync() => ValueTask.CompletedTask;

    /// <summary>The variables passed into the container.</summary>
    protected static IEnumerable<KeyValuePair<string, string>> ContainerVariables(
        IReadOnlyDictionary<string, string> environment) =>
            environment.Where(one => !IsDefinedByImage(one.Key));

    /// <summary>Bash lines that run a command for each exported variable <c>$swarm_name</c> to pass in.</summary>
    protected static string ForEachExported(string line) => $"""
        for swarm_name in $(compgen -e); do
          case $swarm_name in {string.Join('|', s_imageVariables)}) ;; *) {line} ;; esac
        done
        """;

    /// <summary>Runs a program outside of containers.</summary>
    protected ValueTask<ProcessResult> CallAsync(
        string program, IReadOnlyList<string> arguments, TimeSpan limit, CancellationToken cancellationToken) =>
        runner.RunAsync(CallOf(program, arguments, limit), cancellationToken);

    protected ProcessSpec CallOf(string program, IReadOnlyList<string> arguments, TimeSpan limit) => new()
    {
        FileName = program,
        Arguments = arguments,
        WorkingDirectory = Workspace.WorkingDir,
        Environment = RuntimeEnvironment,
        TimeLimit = limit,
    };

    /// <summary>Names a program's container and files. A later process gives it the same name.</summary>
    protected string IdOf(ProcessSpec process) => process.Key ?? $"{Interlocked.Increment(ref _unnamed)}";

    private static string? CheckVariables(ActivitySpec spec) =>
        spec.Environment.FirstOrDefault(one => one.Value.AsSpan().ContainsAny('\r', '\n')) is { Key: { } several }
            ? $"its variable '{Printable.Of(several, 60)}' has several lines, which containers do not support; "
                + "read them from an input"
            : null;
}
