using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>
/// Prepares the sandbox or container of a job, whose batch system starts it and enforces its limits. Only that system's
/// client commands run on this host.
/// </summary>
/// <param name="canEnclose">Whether the plugin starts the job's programs through the wrapper script.</param>
internal sealed class BatchPrograms(ProcessRunner runner, ProgramSetup setup, bool canEnclose) : IAttemptPrograms
{
    private readonly Lock _gate = new();
    private Confinement? _confinement;
    private Container? _container;
    private string? _moduleCommand;

    /// <summary>Only the plugin knows what its jobs have used. The client commands are no part of them.</summary>
    public ProgramUsage Usage => ProgramUsage.None;

    public string? StandardInputPath { get; private set; }

    public bool IsSandboxed { get; private set; }

    private Workspace Workspace => setup.Workspace;

    private ExecutionOptions Options => runner.Options;

    public ActivitySpec SpecOf(RunOrder order) => AttemptLimits.ForJob(order);

    public (string Output, string Error) LogsOf(Workspace workspace) => AttemptSecrets.JobLogsOf(workspace);

    public async ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken)
    {
        ActivitySpec spec = Workspace.Order.Spec;
        StandardInputPath = setup.SetStandardInputAside(inputs);
        if (!canEnclose)
        {
            return CheckExternalIsolation(spec);
        }

        if (setup.CheckIsolation(inputs, Options) is { } refusal)
        {
            return refusal;
        }

        if (EnvironmentOptions.HasContainer(spec))
        {
            StagedInput image = setup.PulledImage ?? SetAside(setup.ImageAmong(inputs)!);
            _container = await Container.ChooseAsync(runner, setup.Layout, image, cancellationToken);
            return await _container.CheckAsync(cancellationToken) is { } why
                ? new PluginOutcome(ErrorCode.CannotStart, why) : null;
        }

        IsSandboxed = setup.NeedsSandbox(Options);
        _moduleCommand = !IsSandboxed && Workspace.IsCreated
            ? JobEnvironment.WriteModuleCommand(Workspace, Options) : null;
        return null;
    }

    public (Enclosure? Enclosure, IReadOnlyDictionary<string, string> Environment) EncloseExternal(
        IReadOnlyDictionary<string, string> environment)
    {
        if (canEnclose)
        {
            environment = JobEnvironment.Of(environment, Workspace.Order.Spec, Options, _moduleCommand);
        }

        if (_container is null && !IsSandboxed && setup.Secrets.IsEmpty)
        {
            return (null, environment);
        }

        // The job's own launcher runs outside, and must keep its way of starting ranks.
        if ((_container is not null || IsSandboxed) && !MpiRanks.HasLauncher(Workspace.Order.Spec))
        {
            environment = HydraGuard.AddTo(environment, Workspace.Root);
        }

        (string script, IReadOnlyDictionary<string, string> seen) = _container is { } container
            ? container.ScriptOf(environment)
            : IsSandboxed ? Sandbox.ScriptOf(environment, setup.Hidden, Workspace, setup.SandboxMounts, Options)
            : ("exec \"$@\"", environment);
        bool isRequired = setup.GetIsolationReason(Options) is not null;
        script = (_container is null ? "" : MpiRanks.ScriptOf(Workspace.Order.Spec, isRequired))
            + (setup.Secrets.IsEmpty ? "" : AttemptSecrets.ScriptOf(Workspace))
            + (_container is null ? "" : EnclosedWriters.ForJob(Workspace)) + script;
        Enclosure enclosure = new(JobEnclosure.Write(Workspace, script), _container is { IsOutsideProcessTree: true })
        {
            IsRequired = isRequired,
        };
        return (enclosure, _container is null ? seen : JobEnvironment.Of(seen, Workspace.Order.Spec, Options, null));
    }

    public PluginOutcome Explain(PluginOutcome outcome)
    {
        // A launcher starts a container for each task, and the largest of them is not the job.
        ProgramUsage containers = ConmonUsageSampler.Read(Workspace);
        bool hasTasks = Workspace.Order.Spec.Options.ContainsKey("launcher");
        return JobStreams.Check(JobEnclosure.Explain(outcome, Workspace), Workspace, Options.MaxLogBytes) with
        {
            Usage = outcome.Usage.Plus(hasTasks ? containers with { PeakMemoryBytes = 0 } : containers),
        };
    }

    public string TakeWarning() => KilledMark.TakeWarning(Workspace, killed: null);

    public ProgramUsage UsageUntil(OperationCanceledException cancellation) =>
        ProgramStoppedException.UsageOf(cancellation);

    /// <summary>Runs a client command, without the job's limits and secrets.</summary>
    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        Confinement confinement;
        lock (_gate)
        {
            confinement = _confinement ??= runner.Limits.Take(0, []);
        }

        return await runner.RunAsync(process, confinement, null, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _confinement, null) is { } confinement)
        {
            if (_container is { } container)
            {
                await container.RemoveAsync();
            }

            await runner.Limits.ReleaseAsync(confinement, Workspace.Root);
        }
    }

    // Each node loads the image when a program starts there. Move it out of the programs' reach, or an earlier one
    // could swap it and poison the image cache.
    private StagedInput SetAside(StagedInput image)
    {
        if (image.Paths.Count != 1 || !File.Exists(image.Paths[0]))
        {
            return image;
        }

        string aside = Path.Combine(Workspace.Root, ProgramSetup.ImageFile);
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
            : setup.GetIsolationReason(Options) is { } reason
                ? new PluginOutcome(
                    ErrorCode.CannotStart,
                    $"{reason}, and plugin '{Printable.Of(spec.Plugin)}' has no sandbox")
                : null;
}
