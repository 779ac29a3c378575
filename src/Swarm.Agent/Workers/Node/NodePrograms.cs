using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Plugins;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>
/// Runs one attempt's programs on a worker, with the same code as an agent. Each step happens once, however often it is
/// ordered, and goes on when its caller stops waiting.
/// </summary>
internal sealed class NodePrograms(NodeContext node, Workspace workspace) : IAsyncDisposable
{
    // The signal is the worker group's choice, so the step's author may not expect it.
    private const string AfterWarning = "it exited with 0 after the warning signal of its worker's job, so it may have "
        + "stopped early; a program asks to be continued by exiting with 85";

    private static readonly TimeSpan s_logInterval = TimeSpan.FromSeconds(1);

    private readonly KeyedPrograms _started = new(node.Runner.Time);
    private readonly CancellationTokenSource _ending = new();
    private LocalPrograms? _programs;
    private Dictionary<string, string> _inherited = [];
    private Task? _enclosing;
    private Task<Collected>? _end;

    /// <summary>The agent's path of the workspace.</summary>
    internal string AgentRoot { get; } = node.Agent.Run(workspace.Order.Activity, workspace.Order.Attempt);

    internal string Localize(string text) => text.Replace(AgentRoot, workspace.Root, StringComparison.Ordinal);

    /// <exception cref="SwarmException">The programs cannot run here.</exception>
    internal Task EncloseAsync(Enclose order) => order.IsAdopted && _started.All.Count == 0
        ? throw new SwarmException(ErrorCode.JobLost, "its agent restarted before the program began")
        : _enclosing ??= EncloseOnceAsync(order);

    /// <summary>Returns the program of an order, which is new unless its key is known.</summary>
    /// <param name="callEnded">Ends a program without a key, which no later call could ask for.</param>
    internal KeyedProgram GetOrAdd(Program order, CancellationToken callEnded) => _started.GetOrAdd(
        order.Key, order.Forgets, stop => RunAsync(order, [stop, order.Key.Length > 0 ? default : callEnded]));

    /// <summary>Starts a new program, and forwards its logs until it has ended.</summary>
    internal async Task<Exit> FollowAsync(
        Program order, KeyedProgram program, Func<Report, Task> send, CancellationToken cancellationToken)
    {
        Task ended = program.RunOnceAsync();
        LogForwarder[] logs = node.Own is null || !(order.LogsOutput || order.LogsError) ? [] :
        [
            new(OutputLog, order.OutputOffset, content => send(new Report { OutputLog = content })),
            new(ErrorLog, order.ErrorOffset, content => send(new Report { ErrorLog = content })),
        ];
        for (bool hasEnded = logs.Length == 0; !hasEnded;)
        {
            await Signal.WaitAsync([ended], s_logInterval, node.Runner.Time, cancellationToken);
            hasEnded = ended.IsCompleted;
            await Task.WhenAll(logs.Select(log => log.ForwardAsync()));
        }

        await ended.WaitAsync(cancellationToken);
        return ExitOf(program) ?? await Task.FromException<Exit>(program.Failure!);
    }

    /// <summary>Kills what is left of the programs.</summary>
    internal Task<Collected> EndAsync(bool hasSucceeded) => _end ??= EndOnceAsync(hasSucceeded);

    /// <summary>Ends the programs, and writes their exits into the workspace.</summary>
    internal async Task SaveExitsAsync(string run)
    {
        Task<Collected> ending = EndAsync(hasSucceeded: true);
        await ((Task)ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ending.IsCompletedSuccessfully && _started.All.Count > 0)
        {
            Exits exits = new() { End = await ending };
            foreach ((string key, KeyedProgram program) in _started.All)
            {
                if (ExitOf(program) is { } exit)
                {
                    exits.Programs[key] = exit;
                }
            }

            new ExitFile(workspace, run).Write(exits);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await ((Task)EndAsync(hasSucceeded: false)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    // Null if its failure is one of the whole attempt.
    private static Exit? ExitOf(KeyedProgram program) => program switch
    {
        { Result: { } result } => LinkCodec.Write(result),
        { Failure: SwarmException { Code: ErrorCode.JobLost } lost } => new Exit
        {
            Interruption = lost.Message,
            Cause = (int)lost.Facts.Cause,
            Usage = ModelCodec.Encode(ProgramStoppedException.UsageOf(lost.InnerException)),
        },
        _ => null,
    };

    private async Task EncloseOnceAsync(Enclose order)
    {
        await Task.Yield();
        StagedInput image = new(new DataRef.Relative(ProgramSetup.ImageFile), [.. order.ImagePaths.Select(Localize)])
        {
            Digest = order.ImageDigest is null ? null : ModelCodec.Decode(order.ImageDigest),
        };
        ProgramSetup setup = new(new InputLayout(workspace, []), [.. node.Hidden, .. order.Hidden])
        {
            PulledImage = image,
            CondaFolder = order.CondaFolder.Length > 0 ? order.CondaFolder : null,
        };
        _programs = new LocalPrograms(node.Runner, new ReadOnlyMounts(node.Runner), setup)
        {
            NeedsNetwork = PluginTraits.ProgramsTalk(workspace.Order.Spec),
        };
        PluginOutcome? refusal = await _programs.EncloseAsync([image], _ending.Token);
        if (node.Leaving.IsCancellationRequested)
        {
            throw node.WhyLeaving();
        }

        if (refusal is not null)
        {
            throw new SwarmException(refusal.Code, refusal.Message);
        }

        _inherited = node.Variables.Of(workspace.Order.Spec, _programs.IsSandboxed);
    }

    private async Task<Collected> EndOnceAsync(bool hasSucceeded)
    {
        Task running = Task.WhenAll(
        [
            _ending.CancelAsync(), _enclosing ?? Task.CompletedTask,
            .. _started.All.Values.Select(one => one.RunOnceAsync()),
        ]);
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await using LocalPrograms? programs = _programs;
        return programs is null ? new Collected() : new Collected
        {
            Warning = !hasSucceeded ? "" : programs.TakeWarning() is [_, ..] warning ? warning
                : _started.All.Values.Any(one => one.Result?.WasWarned == true) ? AfterWarning : "",
            HasUnfinishedOutput = programs.HasUnfinishedOutput,
            Usage = ModelCodec.Encode(programs.Usage),
            SendsJobs = true,
        };
    }

    private string OutputLog => node.Own is null ? workspace.OutputLog : Path.Combine(workspace.Root, "log.out");

    private string ErrorLog => node.Own is null ? workspace.ErrorLog : Path.Combine(workspace.Root, "log.err");

    private ProcessSpec ProcessOf(Program order)
    {
        bool namesGpus = GpuPool.Variables.Any(workspace.Order.Spec.Environment.ContainsKey);
        return LinkCodec.Read(order, Localize, (namesGpus ? [] : _programs!.GpuVariables).Concat(_inherited)) with
        {
            InputPath = order.ReadsInput ? _programs!.StandardInputPath : null,
            OutputPath = order.LogsOutput ? OutputLog : null,
            ErrorPath = order.LogsError ? ErrorLog : null,
        };
    }

    private async ValueTask<ProcessResult> RunAsync(Program order, CancellationToken[] stops)
    {
        using CancellationTokenSource any =
            CancellationTokenSource.CreateLinkedTokenSource([node.Leaving, _ending.Token, .. stops]);
        try
        {
            any.Token.ThrowIfCancellationRequested();
            LocalPrograms programs = _programs!;
            ActivitySpec spec = workspace.Order.Spec;
            ValueTask<ProcessResult> Run(ProcessSpec process) => programs.RunAsync(process, any.Token);

            if (node.Variables.Launchers is not { } guard)
            {
                return await Run(ProcessOf(order));
            }

            int cores = Math.Max(1, (int)spec.Resources.Cores);
            return programs.IsSandboxed || EnvironmentOptions.HasContainer(spec)
                ? await Run(LauncherGuard.ForIsolated(ProcessOf(order), cores, workspace.Root))
                : await guard.RunAsync(ProcessOf(order), cores, programs.RunAsync, any.Token);
        }
        catch (OperationCanceledException) when (node.Leaving.IsCancellationRequested)
        {
            throw node.WhyLeaving();
        }
    }
}
