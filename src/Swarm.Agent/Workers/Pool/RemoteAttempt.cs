using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Messages;
using Swarm.Plugins;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Starts the programs of one attempt on its worker. All else about the attempt stays at the agent.</summary>
internal sealed class RemoteAttempt(WorkerPool pool, WorkerRun run, RunOrder order) : IWorkerLease, IAttemptPrograms
{
    private const int MaxNoteLength = 400;

    private readonly Lock _gate = new();
    private ProgramSetup _setup = null!;
    private OutputReceiver _outputs = null!;
    private RunLink _link = null!;
    private IWorkerLease.IHolder _holder = null!;
    private InputSender? _inputs;
    private Exits? _exits;
    private Task? _lateInputs;
    private Collected? _end;
    private long _ended;
    private TimeSpan _held;
    private TimeSpan _ageAtStart;
    private TimeSpan _suspendedBeforeStart;
    private bool _isFinishing;
    private bool _isInterrupted;

    public bool IsShared => run.Shape.IsShared;

    public string Place => run.SavedPlace;

    public IServicePlace Service => field ??= new RemoteService(run, order, pool.Options.Workers.Timeout);

    public TimeSpan Age => pool.Time.GetUtcNow() - run.Began;

    public TimeSpan Suspended => run.Suspended - _suspendedBeforeStart;

    public bool IsInOvertime =>
        Age - _ageAtStart > order.Spec.TimeLimit && (run.WasAwaited || Suspended > TimeSpan.Zero);

    public bool IsSuspended => pool.Uses.GetValueOrDefault(run.Place.Grant)?.BackBy == DateTimeOffset.MaxValue;

    public bool DiffersFromAgent { get; private set; }

    public SwarmException? Fault { get; private set; }

    public bool IsFinished => _end is not null;

    public ProgramUsage Usage { get; private set; } = ProgramUsage.None;

    public string? StandardInputPath => order.Spec.StandardInput is { } name ? Workspace.PathOf(name) : null;

    private Workspace Workspace => _setup.Workspace;

    private string? UncollectedMark =>
        PluginTraits.ResumesElements(order.Spec) || EngineProjects.ContinuesJobs(order.Spec)
            ? Path.Combine(Workspace.Root, ActivityContext.UncollectedMark) : null;

    public async Task<string> FingerprintAsync(InputLayout inputs, CancellationToken cancellationToken)
    {
        using OutputReceiver outputs = new(inputs.Workspace, inputs, pool.Options.Execution);
        await using AttemptCall call = new(run.Session!, outputs);
        Order question = new() { Fingerprint = LinkCodec.Write(HostFingerprint.BasisOf(order.Spec)) };
        Report answer = await NoteFaultAsync(async () =>
        {
            await call.OpenAsync(run: "", pool.Options.Workers.Timeout, cancellationToken);
            return await call.AskAsync(question, cancellationToken);
        });
        DiffersFromAgent = answer.Fingerprint != $"{HostFingerprint.DigestOf(order.Spec)}";

        // A worker must not provide results for work that it would not be given.
        return $"{run.Shape.Group}\0{run.Shape.Owner}\0{answer.Fingerprint}";
    }

    public IAttemptPrograms Open(ProgramSetup setup, IWorkerLease.IHolder holder)
    {
        (_setup, _holder) = (setup, holder);

        // Automatic limits may have been lowered since the lease began.
        order = order with { Adjusted = Workspace.Order.Adjusted };
        _outputs = new OutputReceiver(Workspace, setup.Layout, pool.Options.Execution);
        _link = new RunLink(pool, run, order, _outputs, holder);
        _inputs = IsShared || order.IsAdopted ? null : new InputSender(setup, _link, pool.Fabric);
        return this;
    }

    public async ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken)
    {
        StagedInput? image = _setup.ImageAmong(inputs);
        Enclose enclose = new()
        {
            IsAdopted = order.IsAdopted,
            Hidden = { _setup.Hidden },
            CondaFolder = _setup.CondaFolder ?? "",
            ImagePaths = { image?.Paths ?? [] },
            ImageDigest = image?.Digest is { } digest ? ModelCodec.Encode(digest) : null,
        };
        await (UncollectedMark is { } mark ? File.WriteAllTextAsync(mark, "", cancellationToken) : Task.CompletedTask);
        await NoteFaultAsync(async () =>
        {
            await (_inputs?.SendAsync(cancellationToken) ?? Task.CompletedTask);
            return await CallAsync(
                call => call.AskAsync(new Order { Enclose = enclose }, cancellationToken),
                _ => new Report(),
                cancellationToken);
        });
        if (!order.IsAdopted)
        {
            (_ageAtStart, _suspendedBeforeStart) = (Age, run.Suspended);
        }

        return null;
    }

    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _lateInputs ??= PluginTraits.AddsFiles(order.Spec) ? _inputs?.SendAsync(cancellationToken) : null;
        }

        ProcessResult result = await NoteFaultAsync(async () =>
        {
            await (_lateInputs ?? Task.CompletedTask);
            Exit exit = await CallAsync(
                call => RunThereAsync(call, process, cancellationToken),
                left => left.Programs.TryGetValue(process.Key ?? "", out Exit? known) ? known : null,
                cancellationToken);
            return exit.Interruption.Length == 0 ? LinkCodec.Read(exit)
                : throw new SwarmException(ErrorCode.JobLost, Printable.Of(exit.Interruption, MaxNoteLength))
                {
                    Facts = LinkCodec.FactsOfLoss(exit.Cause),
                };
        });
        Count(result.Usage);
        return result;
    }

    public async Task<bool> FetchCheckpointAsync(CancellationToken cancellationToken) =>
        !(await CollectAsync(() => new Order { Collect = new() }, cancellationToken)).IsTorn;

    public Task StopWaitingAsync()
    {
        _isInterrupted = true;
        return _link.StopWaitingAsync();
    }

    public async Task FinishAsync(bool hasSucceeded, CancellationToken cancellationToken)
    {
        // The first call was interrupted, and may have asked for the outputs instead of the checkpoint.
        if (_isFinishing)
        {
            _end = null;
            return;
        }

        _isFinishing = true;
        await _holder.FetchAsync(() => TryCollectLastAsync(hasSucceeded, cancellationToken));
        Collected end = _end ?? throw Fault!;

        // It includes the programs that an earlier process of the agent has followed.
        Usage = order.IsAdopted && end.Usage is { } total ? ModelCodec.Decode(total) : Usage;

        // After a failure the worker sends all files of a map or a project, so its next attempt can continue.
        if (UncollectedMark is { } mark && !hasSucceeded
            && (IsShared || end.SendsJobs || PluginTraits.ResumesElements(order.Spec)))
        {
            File.Delete(mark);
        }

        if (Fault is { } fault)
        {
            throw fault;
        }
    }

    public PluginOutcome Explain(PluginOutcome outcome) =>
        _end is { HasUnfinishedOutput: true } && outcome.Code == ErrorCode.ExitCode
            ? outcome with { Code = ErrorCode.OutputRejected } : outcome;

    public string TakeWarning() => Printable.Of(_end?.Warning, MaxNoteLength);

    /// <summary>Ends the programs. The rest of the attempt does not need the worker.</summary>
    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        _outputs.Dispose();
        Dispose();
    }

    /// <summary>Ends the lease.</summary>
    public void Dispose()
    {
        if (pool.Runs.End(run))
        {
            (_ended, _held) = (pool.Time.GetTimestamp(), Age - run.Suspended);
            pool.Meter.CountBusy(run.Shape.Group, -run.MilliCores);
            pool.Meter.Refund(run.Shape.Group, run.MilliCores, run.Suspended);
        }
    }

    public void CountLoss(long? savedAt)
    {
        TimeSpan unsaved = savedAt is { } saved ? pool.Time.GetElapsedTime(saved, _ended) : _held;

        // The work of a service is in its calls, and the log has those.
        if (unsaved > TimeSpan.Zero && order.Spec.Service is null)
        {
            pool.Meter.CountLost(run.Shape.Group, order.Spec.Resources.MilliCores, unsaved);
        }
    }

    // The worker has its own PATH and HOME, and what the operator passes on may be secrets.
    private Dictionary<string, string> ForWorker(IReadOnlyDictionary<string, string> variables, string workerPath)
    {
        bool isTrusted = IsShared || run.Shape.GetsSecrets;
        Dictionary<string, string> sent = variables.Where(one => order.Spec.Environment.ContainsKey(one.Key)
            || pool.InheritedVariables.GetValueOrDefault(one.Key) != one.Value
            || (isTrusted && pool.Options.Execution.PassEnvironment.Contains(one.Key))).ToDictionary();

        // Modules and environments have added their folders to the agent's PATH.
        if (!order.Spec.Environment.ContainsKey("PATH") && sent.TryGetValue("PATH", out string? path)
            && workerPath.Length > 0 && pool.InheritedVariables.GetValueOrDefault("PATH") is { Length: > 0 } own)
        {
            sent["PATH"] = $":{path}:".Split($":{own}:", 2) is [var before, var after]
                ? $"{before}:{workerPath}:{after}".Trim(':') : $"{path}:{workerPath}";
        }

        return sent;
    }

    private async Task<Exit> RunThereAsync(AttemptCall call, ProcessSpec process, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        process = process with { Environment = ForWorker(process.Environment, call.Session.Ready.Path) };
        Order start = new() { Start = LinkCodec.Write(_setup.Secrets.AddTo(process), Workspace) };
        start.Start.OutputOffset = ReceivedOf(process.OutputPath);
        start.Start.ErrorOffset = ReceivedOf(process.ErrorPath);
        Task<Report> answer = await call.PostAsync(start);
        try
        {
            return (await call.WhileOpenAsync(answer, cancellationToken)).Exit;
        }
        catch (OperationCanceledException)
        {
            await StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async Task StopAsync()
        {
            await call.SendAsync(new Order { Stop = start.Id });
            Count(ModelCodec.Decode((await call.WhileOpenAsync(answer, CancellationToken.None)).Exit.Usage));
        }
    }

    private void Count(ProgramUsage usage)
    {
        lock (_gate)
        {
            Usage = Usage.Plus(usage);
        }
    }

    private long ReceivedOf(string? log) =>
        IsShared || log is null ? 0 : FileCalls.Stat(log, follow: false)?.SizeBytes ?? 0;

    private Order LastCollection(bool hasSucceeded)
    {
        Collect collect = new() { IsLast = true, HasSucceeded = hasSucceeded };

        // An interrupted attempt needs its remaining time for the checkpoint.
        collect.LeftoverBytes = !_isInterrupted && !IsShared ? _outputs.MeasureRoomForLeftovers() : 0;
        (collect.ReceivedEntries, collect.ReceivedBytes) = _outputs.Received;
        return new Order { Collect = collect };
    }

    // It throws only for the agent's disk, because a failure on the worker is not worth a wait.
    private async Task TryCollectLastAsync(bool hasSucceeded, CancellationToken cancellationToken)
    {
        try
        {
            Collected end = await CollectAsync(() => LastCollection(hasSucceeded), cancellationToken);
            _end = !end.IsTorn ? end : throw new SwarmException(
                ErrorCode.OutputRejected, "an output changed after the command had ended; end the script with 'wait'");
        }
        catch (SwarmException failure)
        {
            Fault ??= WithMemoryKill(failure);
        }
        catch (IOException full) when (DiskFailure.OutageOf(Workspace.Root) == Outage.Permanent)
        {
            string message = DiskFailure.Of(full, Workspace.Root).Message;
            throw new SwarmException(ErrorCode.DiskFull, message, full) { Outage = Outage.Permanent };
        }
    }

    /// <exception cref="IOException">The agent's disk is full. The worker keeps the run.</exception>
    private Task<Collected> CollectAsync(Func<Order> question, CancellationToken cancellationToken) => CallAsync(
        async call =>
        {
            bool wasOpen = !call.IsCut;
            try
            {
                return (await call.AskAsync(question(), cancellationToken)).Collected;
            }
            catch (SwarmException) when (wasOpen && call.FullDisk is { } full)
            {
                throw full;
            }
        },
        left => left.End,
        cancellationToken);

    /// <summary>Asks the worker or, if that is lost, the <see cref="ExitFile"/> that it has left.</summary>
    private async Task<T> CallAsync<T>(
        Func<AttemptCall, Task<T>> ask, Func<Exits, T?> recall, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await _link.CallAsync(ask, cancellationToken);
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.JobLost && IsShared)
        {
            if ((_exits ??= new ExitFile(Workspace, run.Place.Run).Read()) is { } left && recall(left) is { } answer)
            {
                return answer;
            }

            throw;
        }
    }

    private async Task<T> NoteFaultAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (SwarmException failure)
        {
            Fault ??= WithMemoryKill(failure);
            throw;
        }
    }

    // A killed worker cannot say why it has gone.
    private SwarmException WithMemoryKill(SwarmException failure) =>
        failure is { Code: ErrorCode.JobLost, Facts.Cause: not StatusCause.WallTimeEnded }
        && (JobLog.ShowsMemoryKill(pool.Fabric.Folders, run.Place.Grant) || run.WasKilledForMemory)
            ? new SwarmException(ErrorCode.JobLost, "its job ran out of memory", failure)
            {
                Facts = StatusFacts.Of(StatusCause.WorkerOutOfMemory),
            }
            : failure;
}
