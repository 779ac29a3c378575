using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>
/// Starts the programs of one attempt on this host within its resource limits, optionally in a sandbox or container,
/// and sums their usage. Disposal kills all remaining processes, including daemons.
/// </summary>
internal sealed class LocalPrograms(ProcessRunner runner, ReadOnlyMounts mounts, ProgramSetup setup) : IAttemptPrograms
{
    private readonly Lock _gate = new();
    private Confinement? _confinement;
    private bool _wasDiskFull;
    private BackgroundWriters? _writers;
    private Container? _container;
    private IReadOnlyList<string> _containerPrefix = [];
    private SandboxNetwork? _network;
    private IReadOnlyList<int> _gpus = [];

    public ProgramUsage Usage { get; private set; } = ProgramUsage.None;

    public string? StandardInputPath { get; private set; }

    public bool IsSandboxed { get; private set; }

    public IEnumerable<KeyValuePair<string, string>> GpuVariables => runner.Gpus.VariablesOf(_gpus);

    /// <summary>Whether the programs communicate with each other over the network.</summary>
    internal bool NeedsNetwork { get; init; }

    /// <summary>Why the exit code of a program says nothing about its work; null if it does.</summary>
    internal string? Interruption { get; private set; }

    /// <summary>Whether a background process did not finish an output.</summary>
    internal bool HasUnfinishedOutput => _writers is { HasGivenUp: true };

    private Workspace Workspace => setup.Workspace;

    private ExecutionOptions Options => runner.Options;

    public async ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken)
    {
        ActivitySpec spec = Workspace.Order.Spec;
        StandardInputPath = setup.SetStandardInputAside(inputs);
        _gpus = await runner.Gpus.TakeAsync(spec.Resources.Gpus, cancellationToken);
        if (setup.CheckIsolation(inputs, Options) is { } refusal)
        {
            return refusal;
        }

        if (EnvironmentOptions.HasContainer(spec))
        {
            return await PrepareContainerAsync(setup.ImageAmong(inputs)!, cancellationToken);
        }

        IsSandboxed = setup.NeedsSandbox(Options);
        if (IsSandboxed && NeedsNetwork)
        {
            _network = await SandboxNetwork.StartAsync(runner, Workspace, cancellationToken);
        }

        return _network is { Holder: 0 }
            ? new PluginOutcome(
                ErrorCode.CannotStart,
                "its programs need a network, and this host cannot create one for sandboxes; use a container")
            : null;
    }

    public PluginOutcome Explain(PluginOutcome outcome) => HasUnfinishedOutput && outcome.Code == ErrorCode.ExitCode
        ? outcome with { Code = ErrorCode.OutputRejected } : outcome;

    public string TakeWarning() => KilledMark.TakeWarning(Workspace, _writers?.Killed) is [_, ..] killed ? killed
        : _wasDiskFull ? "a disk was full while it ran, so its files and its log may be incomplete" : "";

    /// <inheritdoc/>
    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        process = setup.Secrets.AddTo(process);
        Resources needs = Workspace.Order.Spec.Resources;
        Confinement confinement;
        lock (_gate)
        {
            // A container that runs outside our process tree has its own memory cgroup.
            confinement = _confinement ??= runner.Limits.Take(
                _container is { IsOutsideProcessTree: true } ? needs with { MemoryBytes = 0 } : needs);
            confinement.Grace = Checkpointer.GraceOf(Workspace.Order.Spec, Options);

            // A container ends with its first process, which waits inside it.
            if (_container is null && Workspace.HasOutputs)
            {
                _writers ??= new BackgroundWriters(Workspace.Root, IsOutput, runner.Time) { Streams = StreamFiles };
            }
        }

        ValueTask<ProcessResult> Run(ProcessSpec one) =>
            runner.RunAsync(one, confinement, _writers, cancellationToken);
        (int signals, long start) = (runner.Witness.Count(), runner.Time.GetTimestamp());
        ProcessResult result =
            _container is { } container ? await container.RunAsync(WithContainerPrefix(process), Run)
            : IsSandboxed
                ? await Run(Sandbox.Wrap(process, setup.Hidden, Workspace, setup.SandboxMounts, Options, _network))
            : await Run(mounts.Wrap(process, setup.Layout.Mounts));
        lock (_gate)
        {
            Usage = Usage.Plus(result.Usage);
            _wasDiskFull |= result.ExitCode == 0 && DiskFailure.IsMentionedIn(result.ErrorTail);
        }

        await RequireNoSignalAsync(result, signals, start, cancellationToken);

        // A map that continues in a later attempt takes the mark over with the files of this element.
        if (_writers?.Killed is not null)
        {
            KilledMark.Set(Workspace);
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

    private async Task<PluginOutcome?> PrepareContainerAsync(StagedInput image, CancellationToken cancellationToken)
    {
        _container = await Container.ChooseAsync(runner, setup.Layout, image, cancellationToken);
        if (await _container.PrepareAsync(cancellationToken) is { } why)
        {
            return new PluginOutcome(ErrorCode.CannotStart, why);
        }

        if (EnclosedWriters.PrefixOf(Workspace, forwardsSignals: true) is [_, ..] prefix
            && await _container.HasShellAsync(cancellationToken))
        {
            _containerPrefix = prefix;
        }

        return null;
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
        new[] { Workspace.Order.Spec.StandardOutput, Workspace.Order.Spec.StandardError }.OfType<string>()
            .Select(name => FileCalls.RealPath(Path.Combine(Workspace.WorkingDir, name))).OfType<string>();

    private bool IsOutput(string real)
    {
        string root = FileCalls.RealPath(Workspace.Root) ?? Workspace.Root;
        if (!RefPath.IsWithin(real, root))
        {
            return false;
        }

        string path = Workspace.Root + real[root.Length..];
        return Workspace.Outputs.Any(
                place => FileCalls.RealPath(place.WorkPath) is { } output && RefPath.IsWithin(real, output))
            || (RefPath.IsWithin(path, Workspace.OutputDir) && Workspace.Order.Spec.OutputPatterns.Any(
                pattern => new OutputGlob(pattern.Glob).Covers(Path.GetRelativePath(Workspace.OutputDir, path))));
    }

    private async ValueTask EndAsync()
    {
        if (Interlocked.Exchange(ref _confinement, null) is { } confinement)
        {
            if (_container is { } container)
            {
                await container.RemoveAsync();
            }

            await runner.Limits.ReleaseAsync(confinement, Workspace.Root);
        }

        if (Interlocked.Exchange(ref _network, null) is { } network)
        {
            await network.DisposeAsync();
        }
    }
}
