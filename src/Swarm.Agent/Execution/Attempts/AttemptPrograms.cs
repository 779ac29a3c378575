using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Starts the programs of one attempt within its resource limits, optionally in a sandbox or container, and sums their
/// usage. Disposal kills all remaining processes, including daemons.
/// </summary>
internal sealed class AttemptPrograms(
    ProcessRunner runner, ReadOnlyMounts mounts, Workspace workspace, IReadOnlyList<string> hidden)
    : IAttemptPrograms
{
    /// <summary>The name of an image beside the work folders, where programs cannot replace it.</summary>
    internal const string ImageFile = "image";

    private const string InputFile = "stdin";

    private readonly Lock _gate = new();
    private Confinement? _confinement;
    private BackgroundWriters? _writers;
    private Container? _container;
    private string? _moduleCommand;
    private IReadOnlyList<string> _containerPrefix = [];
    private SandboxNetwork? _network;
    private IReadOnlyList<int> _gpus = [];

    /// <summary>The total usage of the programs that have exited.</summary>
    public ProgramUsage Usage { get; private set; } = ProgramUsage.None;

    /// <summary>
    /// Whether the work runs in an external system that enforces its limits; only the client commands run here.
    /// </summary>
    public bool IsExternal { get; init; }

    /// <summary>Whether the external work is started through <see cref="EncloseExternal"/>.</summary>
    internal bool IsExternallyEnclosed { get; init; }

    /// <summary>Whether the programs communicate with each other over the network.</summary>
    internal bool NeedsNetwork { get; init; }

    /// <summary>Whether the programs run in a sandbox, without access to other hosts.</summary>
    public bool IsSandboxed { get; private set; }

    /// <summary>Why the exit code of a program says nothing about its work; null if it does.</summary>
    public string? Interruption { get; private set; }

    /// <summary>Whether a background process did not finish an output.</summary>
    internal bool HasUnfinishedOutput => _writers is { HasGivenUp: true };

    /// <summary>The secrets that they get.</summary>
    internal AttemptSecrets Secrets { get; init; } = AttemptSecrets.None;

    /// <summary>The archive of their registry image; null for none.</summary>
    internal StagedInput? PulledImage { get; init; }

    /// <summary>The folder of their conda environment, which a sandbox has to show; null for none.</summary>
    internal string? CondaFolder { get; init; }

    /// <summary>The variables that show their GPUs. A batch system assigns those of its jobs itself.</summary>
    public IEnumerable<KeyValuePair<string, string>> GpuVariables =>
        IsExternal ? [] : runner.Gpus.VariablesOf(_gpus);

    /// <summary>The file for standard input; null for none.</summary>
    public string? StandardInputPath { get; private set; }

    // The combined resource limit; null for none.
    private Resources? Needs => IsExternal ? null : workspace.Order.Spec.Resources;

    private bool HasOutputs => workspace.Outputs.Count + workspace.Order.Spec.OutputPatterns.Count > 0;

    private string KilledMark => Path.Combine(workspace.WorkingDir, JobWriters.KilledMark);

    private ExecutionOptions Options => runner.Options;

    /// <summary>
    /// Prepares the GPUs and the sandbox or container. The image is one of the <paramref name="inputs"/>.
    /// </summary>
    /// <returns>The reason why the programs cannot run here; null if they can.</returns>
    public async ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken)
    {
        ActivitySpec spec = workspace.Order.Spec;
        if (inputs.Count > 0 && spec.StandardInput is { } name && !TrySetInputAside(name))
        {
            return new PluginOutcome(
                ErrorCode.BadReference,
                $"its standard input '{Printable.Of(name)}' is a folder or was not written; name one file");
        }

        _gpus = IsExternal ? [] : await runner.Gpus.TakeAsync(spec.Resources.Gpus, cancellationToken);
        if (IsExternal && !IsExternallyEnclosed)
        {
            return CheckExternalIsolation(spec);
        }

        if (EnvironmentOptions.HasContainer(spec))
        {
            DataRef? reference = CommonOptions.ImageOf(spec);
            if ((PulledImage ?? inputs.FirstOrDefault(input => input.Ref == reference)) is not { } found)
            {
                string image = spec.Options.GetValueOrDefault(CommonOptions.Container, "");
                return new PluginOutcome(ErrorCode.PluginRefused, Container.DescribeMissing(image));
            }

            _container = await Container.ChooseAsync(
                runner, workspace, IsExternal && PulledImage is null ? SetAside(found) : found, cancellationToken);
            string? refused = IsExternal
                ? await _container.CheckAsync(cancellationToken) : await _container.PrepareAsync(cancellationToken);
            if (refused is null && !IsExternal
                && EnclosedWriters.PrefixOf(workspace, forwardsSignals: true) is [_, ..] prefix
                && await _container.HasShellAsync(cancellationToken))
            {
                _containerPrefix = prefix;
            }

            return refused is { } why
                ? new PluginOutcome(ErrorCode.CannotStart, why) : null;
        }

        bool isRequested = spec.Options.ContainsKey(CommonOptions.Sandbox);
        if (isRequested && Options.Sandbox == SandboxUse.Never)
        {
            return new PluginOutcome(
                ErrorCode.CannotStart, "it asks for a sandbox, and this agent has execution.sandbox: never");
        }

        IsSandboxed = Options.Sandbox == SandboxUse.Always || isRequested;
        _moduleCommand = IsExternal && !IsSandboxed && workspace.IsCreated
            ? JobEnvironment.WriteModuleCommand(workspace, Options) : null;
        if (IsSandboxed && CondaFolder is not null)
        {
            workspace.Mounts.Add(new InputMount(CondaFolder, CondaFolder));
        }

        if (IsSandboxed && NeedsNetwork && !IsExternal)
        {
            _network = await SandboxNetwork.StartAsync(runner, workspace, cancellationToken);
        }

        return _network is { Holder: 0 }
            ? new PluginOutcome(
                ErrorCode.CannotStart,
                "its programs need a network, and this host cannot create one for sandboxes; use a container")
            : null;
    }

    /// <summary>
    /// The sandbox or container wrapper for externally started programs (null for none), and their environment.
    /// </summary>
    public (Enclosure? Enclosure, IReadOnlyDictionary<string, string> Environment) EncloseExternal(
        IReadOnlyDictionary<string, string> environment)
    {
        if (IsExternal && IsExternallyEnclosed)
        {
            environment = JobEnvironment.Of(environment, workspace.Order.Spec, Options, _moduleCommand);
        }

        if (!IsExternal || (_container is null && !IsSandboxed && Secrets.IsEmpty))
        {
            return (null, environment);
        }

        (string script, IReadOnlyDictionary<string, string> seen) = _container is { } container
            ? container.ScriptOf(environment)
            : IsSandboxed ? Sandbox.ScriptOf(environment, hidden, workspace, Options)
            : ("exec \"$@\"", environment);
        script = (_container is null ? "" : MpiRanks.ScriptOf(workspace.Order.Spec, Options))
            + (Secrets.IsEmpty ? "" : AttemptSecrets.ScriptOf(workspace))
            + (_container is null ? "" : EnclosedWriters.ForJob(workspace)) + script;
        Enclosure enclosure = new(JobEnclosure.Write(workspace, script), _container is { IsOutsideProcessTree: true })
        {
            IsRequired = Options.Sandbox == SandboxUse.Always,
        };
        return (enclosure, _container is null ? seen : JobEnvironment.Of(seen, workspace.Order.Spec, Options, null));
    }

    /// <summary>Adds details from the wrapper script, the output streams and script hints to an outcome.</summary>
    public PluginOutcome Explain(PluginOutcome outcome)
    {
        if (IsExternal)
        {
            outcome = JobStreams.Check(JobEnclosure.Explain(outcome, workspace), workspace, Options.MaxLogBytes) with
            {
                Usage = outcome.Usage.Plus(ConmonUsageSampler.Read(workspace)),
            };
        }

        if (HasUnfinishedOutput && outcome.Code == ErrorCode.ExitCode)
        {
            return outcome with { Code = ErrorCode.OutputRejected };
        }

        return ScriptHints.Add(outcome, workspace);
    }

    /// <summary>Warns of background processes that were killed, and removes their mark from the outputs.</summary>
    public string TakeWarning()
    {
        bool isMarked = HasOutputs && new DirectoryInfo(KilledMark) is { Exists: true, LinkTarget: null };
        if (isMarked)
        {
            FolderRemoval.Remove(KilledMark);
        }

        string name = _writers?.Killed is { } killed ? $" ('{Printable.Of(killed)}')" : "";
        return !isMarked && name.Length == 0 ? ""
            : $"a background process{name} was killed when the command ended, so its files may be missing. End the "
                + "script with 'wait', or stop that process in the script";
    }

    // The file is opened outside the sandbox, so it gets a name that no program can replace by a symbolic link.
    private bool TrySetInputAside(string name)
    {
        string source = workspace.SourceOf(name);
        string aside = Path.Combine(workspace.Root, InputFile);
        if (!File.Exists(source))
        {
            return false;
        }

        bool isInWorkspace = source == workspace.PathOf(name);
        if (isInWorkspace && !FileCalls.TryLink(source, aside))
        {
            File.Copy(source, aside);
        }

        StandardInputPath = isInWorkspace ? aside : source;
        return true;
    }

    // Each node loads the image when a program starts there. Move it out of the programs' reach, or an earlier one
    // could swap it and poison the image cache.
    private StagedInput SetAside(StagedInput image)
    {
        if (image.Paths.Count != 1 || !File.Exists(image.Paths[0]))
        {
            return image;
        }

        string aside = Path.Combine(workspace.Root, ImageFile);
        File.Move(image.Paths[0], aside);
        return image with { Paths = [aside] };
    }

    // The plugin cannot isolate its programs, so refuse rather than silently run them without isolation.
    private PluginOutcome? CheckExternalIsolation(ActivitySpec spec) =>
        EnvironmentOptions.HasContainer(spec) || spec.Options.ContainsKey(CommonOptions.Sandbox)
            ? new PluginOutcome(
                ErrorCode.PluginRefused,
                $"plugin '{Printable.Of(spec.Plugin)}' supports neither sandboxes nor containers; start one in the "
                + "command")
            : Options.Sandbox == SandboxUse.Always
                ? new PluginOutcome(
                    ErrorCode.CannotStart,
                    $"this agent has execution.sandbox: always, and plugin '{Printable.Of(spec.Plugin)}' has none")
                : null;

    /// <inheritdoc/>
    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        process = IsExternal ? process : Secrets.AddTo(process);
        Confinement confinement;
        lock (_gate)
        {
            // A container that runs outside our process tree has its own memory cgroup.
            confinement = _confinement ??= runner.Limits.Take(
                _container is { IsOutsideProcessTree: true } && Needs is { } needs
                    ? needs with { MemoryBytes = 0 } : Needs);
            confinement.Grace = IsExternal ? null : Checkpointer.GraceOf(workspace.Order.Spec, Options);

            // A container ends with its first process, which waits inside it.
            if (!IsExternal && _container is null && HasOutputs)
            {
                _writers ??= new BackgroundWriters(workspace.Root, IsOutput, runner.Time) { Streams = StreamFiles };
            }
        }

        ValueTask<ProcessResult> Run(ProcessSpec one) =>
            runner.RunAsync(one, confinement, _writers, cancellationToken);
        (int signals, long start) = (IsExternal ? 0 : runner.Witness.Count(), runner.Time.GetTimestamp());
        ProcessResult result = IsExternal ? await Run(process)
            : _container is { } container ? await container.RunAsync(WithContainerPrefix(process), Run)
            : IsSandboxed ? await Run(Sandbox.Wrap(process, hidden, workspace, Options, _network))
            : await Run(mounts.Wrap(process, workspace));
        lock (_gate)
        {
            Usage = Usage.Plus(result.Usage);
        }

        await (IsExternal ? Task.CompletedTask : RequireNoSignalAsync(result, signals, start, cancellationToken));

        // A map that continues in a later attempt takes the mark over with the files of this element.
        if (_writers?.Killed is not null && !Path.Exists(KilledMark))
        {
            Directory.CreateDirectory(KilledMark);
        }

        return result;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await EndAsync();
        }
        finally
        {
            runner.Gpus.Release(Interlocked.Exchange(ref _gpus, []));
        }
    }

    private async Task RequireNoSignalAsync(
        ProcessResult result, int signals, long start, CancellationToken cancellationToken)
    {
        TimeSpan ran = runner.Time.GetElapsedTime(start);
        await (runner.Skew?.WaitAsync(result, ran, cancellationToken) ?? Task.CompletedTask);
        if (runner.Witness.Count() != signals)
        {
            Interruption = "all processes got SIGTERM, as at a shutdown";
            throw new SwarmException(ErrorCode.JobLost, Interruption);
        }
    }

    private ProcessSpec WithContainerPrefix(ProcessSpec process) => _containerPrefix.Count == 0 ? process : process with
    {
        FileName = _containerPrefix[0],
        Arguments = [.. _containerPrefix.Skip(1), process.FileName, .. process.Arguments],
    };

    private IEnumerable<string> StreamFiles() =>
        new[] { workspace.Order.Spec.StandardOutput, workspace.Order.Spec.StandardError }.OfType<string>()
            .Select(name => FileCalls.RealPath(Path.Combine(workspace.WorkingDir, name))).OfType<string>();

    private bool IsOutput(string real)
    {
        string root = FileCalls.RealPath(workspace.Root) ?? workspace.Root;
        if (!RefPath.IsWithin(real, root))
        {
            return false;
        }

        string path = workspace.Root + real[root.Length..];
        return workspace.Outputs.Any(
                place => FileCalls.RealPath(place.WorkPath) is { } output && RefPath.IsWithin(real, output))
            || (RefPath.IsWithin(path, workspace.OutputDir) && workspace.Order.Spec.OutputPatterns.Any(
                pattern => new OutputGlob(pattern.Glob).Covers(Path.GetRelativePath(workspace.OutputDir, path))));
    }

    private async ValueTask EndAsync()
    {
        if (Interlocked.Exchange(ref _confinement, null) is { } confinement)
        {
            if (_container is { } container)
            {
                await container.RemoveAsync();
            }

            await runner.Limits.ReleaseAsync(confinement, workspace.Root);
        }

        if (Interlocked.Exchange(ref _network, null) is { } network)
        {
            await network.DisposeAsync();
        }
    }
}
