using Swarm.Agent.Fabric;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Enclosures;

/// <summary>
/// Lets the programs of one attempt run in containers. Their image is an input like others: it travels once to each
/// agent, is checked by its digest, and is taken in under it once.
/// </summary>
/// <param name="runner">Runs what makes containers.</param>
/// <param name="command">The command that runs containers, with what stands before its verb.</param>
/// <param name="workspace">The attempt.</param>
/// <param name="image">The input that is the image.</param>
internal abstract class Container(
    ProcessRunner runner, IReadOnlyList<string> command, Workspace workspace, StagedInput image)
{
    /// <summary>What reads the scripts.</summary>
    protected const string Shell = "/bin/sh";

    // With the time in which others take theirs in.
    private static readonly TimeSpan s_intakeLimit = TimeSpan.FromMinutes(30);

    // Those that are the image's own matter.
    private static readonly string[] s_own = ["PATH", "HOME", "USER", "TMPDIR"];

    // Batch systems also name a job's GPUs by these, for HIP, OpenCL and Intel's Level Zero.
    private static readonly string[] s_jobGpuVariables =
        ["CUDA_DEVICE_ORDER", "HIP_VISIBLE_DEVICES", "GPU_DEVICE_ORDINAL", "ZE_AFFINITY_MASK"];

    /// <summary>What a batch system tells its jobs, and a job its elements.</summary>
    protected IReadOnlyList<string> OfJobs =>
    [
        "SWARM_ELEMENT", RunEnvironment.JobVariable, "SLURM_*", "LSB_*", "PBS_*", "FLUX_*", "_CONDOR_*",
        .. GpuPool.Variables.Concat(s_jobGpuVariables)
            .Where(name => !workspace.Order.Spec.Environment.ContainsKey(name)),
    ];

    /// <summary>The read-only mounts of inputs, as both runtimes describe them.</summary>
    protected IEnumerable<string> Mounts => workspace.Mounts.Select(mount => $"{mount.Source}:{mount.Target}:ro");

    /// <summary>
    /// Whether its programs are no children of who starts them, who then cannot limit them.
    /// </summary>
    internal abstract bool IsApart { get; }

    /// <summary>For a shell: takes the image in, unless it is there, or says why it cannot be used.</summary>
    protected abstract IEnumerable<string> IntakeWords { get; }

    /// <summary>The command that runs containers, with what stands before its verb.</summary>
    protected IReadOnlyList<string> Command => command;

    /// <summary>The attempt.</summary>
    protected Workspace Workspace => workspace;

    /// <summary>The time.</summary>
    protected TimeProvider Time => runner.Time;

    /// <summary>What the site says of containers.</summary>
    protected ExecutionOptions Options => runner.Options;

    /// <summary>The image's file.</summary>
    protected string ImagePath => image.Paths[0];

    /// <summary>The digest of the image; empty until it was looked at.</summary>
    protected string ImageDigest { get; private set; } = "";

    /// <summary>
    /// Not the activity's: what makes containers runs outside of them, and finds its helpers by these. By the last one
    /// the sweep knows whose it is.
    /// </summary>
    protected IReadOnlyDictionary<string, string> Outside { get; } =
        new Dictionary<string, string>(RunEnvironment.Read(runner.Options, []))
        {
            [RunEnvironment.WorkingDirVariable] = workspace.WorkingDir,
        };

    /// <summary>One by the command that the site names, or by what this host has.</summary>
    internal static async ValueTask<Container> ChooseAsync(
        ProcessRunner runner, Workspace workspace, StagedInput image, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> command = runner.Options.Containers is { Count: > 0 } named ? named
            : [await ContainerChoice.OfAsync(runner, RunEnvironment.Read(runner.Options, []), cancellationToken)];
        return Path.GetFileName(command[0]) == ContainerChoice.Apptainer
            ? new Apptainer(runner, command, workspace, image)
            : new Podman(runner, command, workspace, image);
    }

    /// <summary>Takes the image in, unless it is there.</summary>
    /// <returns>Why it cannot be used; null when it can.</returns>
    internal virtual async ValueTask<string?> PrepareAsync(CancellationToken cancellationToken)
    {
        if (await CheckAsync(cancellationToken) is { } why)
        {
            return why;
        }

        ProcessResult taken = await CallAsync(Shell, ["-c", .. IntakeWords], s_intakeLimit, cancellationToken);
        return taken is { End: ProcessEnd.Exited, ExitCode: 0 } ? null
            : taken.End == ProcessEnd.TimedOut
                ? $"{Command[0]} did not take its image in within {s_intakeLimit.TotalMinutes} minutes"
            : Printable.Of((taken.OutputTail + taken.ErrorTail).Trim(), 300);
    }

    /// <summary>Looks whether the image can be one, and names it by its digest.</summary>
    /// <returns>Why it cannot be used; null when it can.</returns>
    internal async ValueTask<string?> CheckAsync(CancellationToken cancellationToken)
    {
        if (workspace.Order.Spec.Environment.FirstOrDefault(one => one.Value.AsSpan().ContainsAny('\r', '\n'))
            is { Key: { } several })
        {
            return $"its variable '{Printable.Of(several, 60)}' has several lines, which no container gets; read "
                + "them from an input";
        }

        if (image.Paths.Count != 1 || !File.Exists(image.Paths[0]))
        {
            return "its image is no single file; name an archive that 'podman save' or 'tar' made";
        }

        // What lies at this agent came without its digest.
        Digest digest = image.Digest ?? (await FileHasher.HashAsync(image.Paths[0], cancellationToken)).Digest;
        ImageDigest = digest.ToString();
        return null;
    }

    /// <summary>Runs a program in a container of its own.</summary>
    /// <param name="process">The program.</param>
    /// <param name="run">Runs what makes the container.</param>
    /// <returns>How the program ended, and what it used.</returns>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal abstract ValueTask<ProcessResult> RunAsync(
        ProcessSpec process, Func<ProcessSpec, ValueTask<ProcessResult>> run);

    /// <summary>
    /// The lines of a shell that run its own words as a program in a container, on another machine than this one, and
    /// the variables that they see.
    /// </summary>
    /// <param name="environment">The program's variables.</param>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal abstract (string Script, IReadOnlyDictionary<string, string> Environment) ScriptOf(
        IReadOnlyDictionary<string, string> environment);

    /// <summary>Removes the containers, and so ends whoever is still in them.</summary>
    internal virtual ValueTask RemoveAsync() => ValueTask.CompletedTask;

    /// <summary>The variables that go in.</summary>
    protected static IEnumerable<KeyValuePair<string, string>> Inside(
        IReadOnlyDictionary<string, string> environment) => environment.Where(one => !s_own.Contains(one.Key));

    /// <summary>Runs a program outside of containers.</summary>
    protected ValueTask<ProcessResult> CallAsync(
        string program, IReadOnlyList<string> words, TimeSpan limit, CancellationToken cancellationToken) =>
        runner.RunAsync(
            new ProcessSpec
            {
                FileName = program,
                Arguments = words,
                WorkingDirectory = workspace.WorkingDir,
                Environment = Outside,
                TimeLimit = limit,
            },
            cancellationToken);
}
