using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Primitives;
using Swarm.Plugins;
using Swarm.Plugins.Function;

namespace Swarm.Agent.Execution.Executors;

/// <summary>
/// Starts the programs of one attempt on this host within its resource limits, optionally in a sandbox or container,
/// and sums their usage. Disposal kills all remaining processes, including daemons.
/// </summary>
/// <param name="found">The programs that an earlier process has started; null for a new attempt.</param>
internal sealed class LocalPrograms(
    ProcessRunner runner, ReadOnlyMounts mounts, ProgramSetup setup, IProgramGroup? found = null)
    : IAttemptPrograms, ISampledPrograms
{
    private readonly Lock _gate = new();
    private Task<IProgramGroup>? _opening = found is null ? null : Task.FromResult(found);
    private IProgramGroup? _group = found;
    private Container? _container;
    private IReadOnlyList<string> _containerPrefix = [];
    private SandboxNetwork? _network;
    private IReadOnlyList<int> _gpus = found?.Settings.Gpus ?? [];

    public ProgramUsage Usage => Status.Usage;

    public string? StandardInputPath { get; private set; }

    public byte[]? Answer { get; private set; }

    public bool IsSandboxed { get; private set; }

    public IEnumerable<KeyValuePair<string, string>> GpuVariables => runner.Gpus.VariablesOf(_gpus);

    /// <summary>Whether the programs communicate with each other over the network.</summary>
    internal bool NeedsNetwork { get; init; }

    /// <summary>Lets the programs outlive this process; null if they are its children.</summary>
    internal Keepers? Keepers { get; init; }

    /// <summary>Why the exit code of a program says nothing about its work; null if it does.</summary>
    internal string? Interruption { get; private set; }

    /// <summary>Whether a background process did not finish an output.</summary>
    internal bool HasUnfinishedOutput => Status.HasUnfinishedOutput;

    private GroupStatus Status => _group?.Status ?? GroupStatus.None;

    private Workspace Workspace => setup.Workspace;

    private ExecutionOptions Options => runner.Options;

    public async ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken)
    {
        ActivitySpec spec = Workspace.Order.Spec;
        StandardInputPath = setup.SetStandardInputAside(inputs);
        _gpus = _group is null ? await runner.Gpus.TakeAsync(spec.Resources.Gpus, cancellationToken) : _gpus;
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
            _network = await SandboxNetwork.StartAsync(runner, await OpenAsync(), Workspace, cancellationToken);
        }

        return _network is { Holder: 0 }
            ? new PluginOutcome(
                ErrorCode.CannotStart,
                "its programs need a network, and this host cannot create one for sandboxes; use a container")
            : null;
    }

    public PluginOutcome Explain(PluginOutcome outcome) => HasUnfinishedOutput && outcome.Code == ErrorCode.ExitCode
        ? outcome with { Code = ErrorCode.OutputRejected } : outcome;

    public Task<UsageSample[]> ReadSamplesAsync() =>
        (_opening is null ? null : _group)?.ReadSamplesAsync() ?? Task.FromResult<UsageSample[]>([]);

    public string TakeWarning() => KilledMark.TakeWarning(Workspace, Status.Killed) is [_, ..] killed ? killed
        : Status.WasDiskFull ? "a disk was full while it ran, so its files and its log may be incomplete" : "";

    /// <inheritdoc/>
    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        if (process.FileName == FunctionCalls.Program)
        {
            if (BundledRuntime.Command is not { } host)
            {
                return new ProcessResult(ProcessEnd.NotStarted, 0, "", BundledRuntime.Missing);
            }

            process = OnRuntime(process, host);
        }

        if (process.Arguments is [.., FunctionCalls.PythonHost]
            && _container is null && !IsSandboxed && setup.Layout.Mounts.Count == 0)
        {
            process = ForWarmHost(process, FunctionCalls.HostVariable, "");
        }

        process = setup.Secrets.AddTo(process);
        ValueTask<ProcessResult> Run(ProcessSpec one) => RunInGroupAsync(one, cancellationToken);
        ProcessResult result =
            _container is { } container ? await container.RunAsync(WithContainerPrefix(process), Run)
            : IsSandboxed
                ? await Run(Sandbox.Wrap(process, setup.Hidden, Workspace, setup.SandboxMounts, Options, _network))
            : await Run(mounts.Wrap(process, setup.Layout.Mounts));

        // A map that continues in a later attempt takes the mark over with the files of this element.
        if (Status.Killed is not null)
        {
            KilledMark.Set(Workspace);
        }

        Answer = result.Answer;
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

    // A kill would leave the sockets of .NET's diagnostics behind.
    private ProcessSpec OnRuntime(ProcessSpec call, IReadOnlyList<string> host) => ForWarmHost(
        call with { FileName = host[0], Arguments = [.. host.Skip(1), .. call.Arguments] },
        "DOTNET_EnableDiagnostics",
        call.Environment.GetValueOrDefault("DOTNET_EnableDiagnostics", "0"));

    private ProcessSpec ForWarmHost(ProcessSpec call, string variable, string value) => call with
    {
        Environment = new Dictionary<string, string>(call.Environment, StringComparer.Ordinal)
        {
            // It selects the warm host, so the activity's own value must not count.
            [WarmHosts.CampaignVariable] = Workspace.Order.Activity.Campaign.Text,
            [variable] = value,
        },
    };

    private async Task<PluginOutcome?> PrepareContainerAsync(StagedInput image, CancellationToken cancellationToken)
    {
        _container = await Container.ChooseAsync(runner, setup.Layout, image, cancellationToken);
        if (await _container.PrepareAsync(cancellationToken) is { } why)
        {
            return new PluginOutcome(ErrorCode.CannotStart, why);
        }

        if (EnclosedWriters.PrefixOf(Workspace) is [_, ..] prefix
            && await _container.HasShellAsync(cancellationToken))
        {
            _containerPrefix = prefix;
        }

        return null;
    }

    private async ValueTask<ProcessResult> RunInGroupAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        try
        {
            _group = await OpenAsync();
            return await _group.RunAsync(process, cancellationToken);
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.JobLost)
        {
            Interruption = lost.Message;
            throw;
        }
    }

    private Task<IProgramGroup> OpenAsync()
    {
        lock (_gate)
        {
            return _opening ??= Keepers?.OpenAsync(Allocate())
                ?? Task.FromResult<IProgramGroup>(new ProgramGroup(runner, Allocate()));
        }
    }

    private GroupSettings Allocate()
    {
        ActivitySpec spec = Workspace.Order.Spec;
        return new GroupSettings(Workspace.Root)
        {
            // A container that runs outside our process tree has its own memory cgroup.
            MemoryBytes = _container is { IsOutsideProcessTree: true } ? 0 : spec.Resources.MemoryBytes,
            Cores = runner.Limits.Cores?.Take(spec.Resources.MilliCores) ?? [],
            Gpus = _gpus,
            Grace = Checkpointer.GraceOf(spec, Options),
            AbsenceLimit = TimeSpan.FromMicroseconds(LeaseRule.LongestMicros(spec)),
            Secrets = setup.Secrets.Values,

            // A container ends with its first process, which waits inside it.
            Outputs = _container is null && Workspace.HasOutputs ? OutputPaths.Of(Workspace) : null,
        };
    }

    private ProcessSpec WithContainerPrefix(ProcessSpec process) => _containerPrefix.Count == 0 ? process : process with
    {
        FileName = _containerPrefix[0],
        Arguments = [.. _containerPrefix.Skip(1), process.FileName, .. process.Arguments],
    };

    private async ValueTask EndAsync()
    {
        if (Interlocked.Exchange(ref _network, null) is { } network)
        {
            await network.DisposeAsync();
        }

        if (Interlocked.Exchange(ref _opening, null) is { } opening)
        {
            await using IProgramGroup group = await opening;
            runner.Limits.Cores?.Release(group.Settings.Cores);
            await (_container?.RemoveAsync() ?? default);
        }
    }
}
