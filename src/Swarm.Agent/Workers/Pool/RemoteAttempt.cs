using Swarm.Agent.Execution.Executors;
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
internal sealed class RemoteAttempt(WorkerPool pool, WorkerSession session, RunOrder order)
    : IWorkerLease, IAttemptPrograms
{
    private const int MaxNoteLength = 400;

    private readonly Lock _gate = new();
    private readonly long _began = pool.Time.GetTimestamp();
    private ProgramSetup _setup = null!;
    private AttemptCall _call = null!;
    private InputSender? _inputs;
    private Task? _lateInputs;
    private Collected? _end;
    private long _ended;
    private bool _isFinishing;

    public bool IsShared => session.Shape.IsShared;

    public bool DiffersFromAgent { get; private set; }

    public SwarmException? Fault { get; private set; }

    public bool IsFinished => _end is not null;

    public ProgramUsage Usage { get; private set; } = ProgramUsage.None;

    public string? StandardInputPath => order.Spec.StandardInput is { } name ? Workspace.PathOf(name) : null;

    private Workspace Workspace => _setup.Workspace;

    private string? UncollectedMark =>
        PluginTraits.ResumesElements(order.Spec) ? Path.Combine(Workspace.Root, ActivityContext.UncollectedMark) : null;

    public async Task<string> FingerprintAsync(InputLayout inputs, CancellationToken cancellationToken)
    {
        await using AttemptCall call = new(session, inputs, pool.Options.Execution);
        Order question = new() { Fingerprint = LinkCodec.Write(HostFingerprint.BasisOf(order.Spec)) };
        pool.Calls[call.Ticket] = call;
        try
        {
            Report answer = await NoteFaultAsync(async () =>
            {
                await call.OpenAsync(pool.Options.Workers.Timeout, cancellationToken);
                return await call.AskAsync(question, cancellationToken);
            });
            DiffersFromAgent = answer.Fingerprint != $"{HostFingerprint.DigestOf(order.Spec)}";

            // A worker must not provide results for work that it would not be given.
            return $"{session.Shape.Group}\0{session.Shape.Owner}\0{answer.Fingerprint}";
        }
        finally
        {
            pool.Calls.TryRemove(call.Ticket, out _);
        }
    }

    public IAttemptPrograms Open(ProgramSetup setup)
    {
        (_setup, _call) = (setup, new AttemptCall(session, setup.Layout, pool.Options.Execution));
        _inputs = IsShared ? null : new InputSender(setup, _call, pool.Fabric);
        pool.Calls[_call.Ticket] = _call;
        return this;
    }

    public async ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken)
    {
        StagedInput? image = _setup.ImageAmong(inputs);
        Enclose enclose = new()
        {
            Hidden = { _setup.Hidden },
            CondaFolder = _setup.CondaFolder ?? "",
            ImagePaths = { image?.Paths ?? [] },
            ImageDigest = image?.Digest is { } digest ? ModelCodec.Encode(digest) : null,
        };
        await (UncollectedMark is { } mark ? File.WriteAllTextAsync(mark, "", cancellationToken) : Task.CompletedTask);
        await NoteFaultAsync(async () =>
        {
            await _call.OpenAsync(pool.Options.Workers.Timeout, cancellationToken);
            await _call.SendAsync(new Order { Begin = LinkCodec.Write(order) });
            await (_inputs?.SendAsync(cancellationToken) ?? Task.CompletedTask);
            return await _call.AskAsync(new Order { Enclose = enclose }, cancellationToken);
        });
        return null;
    }

    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _lateInputs ??= PluginTraits.AddsFiles(order.Spec) ? _inputs?.SendAsync(cancellationToken) : null;
        }

        process = _setup.Secrets.AddTo(process with { Environment = ForWorker(process.Environment) });
        ProcessResult result = await NoteFaultAsync(() => RunThereAsync(process, cancellationToken));
        lock (_gate)
        {
            Usage = Usage.Plus(result.Usage);
        }

        return result;
    }

    public async Task<bool> FetchCheckpointAsync(CancellationToken cancellationToken) =>
        IsShared || !(await _call.AskAsync(new Order { Collect = new() }, cancellationToken)).Collected.IsTorn;

    public async Task FinishAsync(bool hasSucceeded, CancellationToken cancellationToken)
    {
        // The first call was interrupted, and may have asked for the outputs instead of the checkpoint.
        if (_isFinishing)
        {
            _end = null;
            return;
        }

        _isFinishing = true;
        Order collect = new() { Collect = new Collect { IsLast = true, HasSucceeded = hasSucceeded } };
        _end = await NoteFaultAsync(async () =>
            (await _call.AskAsync(collect, cancellationToken)).Collected is { IsTorn: false } end ? end
            : throw new SwarmException(
                ErrorCode.OutputRejected, "an output changed after the command had ended; end the script with 'wait'"));

        // After a failure the worker sends all files of a map, so its next attempt can continue.
        if (UncollectedMark is { } mark && !hasSucceeded)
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

    /// <summary>Ends the call, and with it the programs.</summary>
    public ValueTask DisposeAsync()
    {
        pool.Calls.TryRemove(_call.Ticket, out _);
        return _call.DisposeAsync();
    }

    /// <summary>Ends the lease.</summary>
    public void Dispose()
    {
        _ended = pool.Time.GetTimestamp();
        pool.OnEnded(session, order);
    }

    public void CountLoss(long? savedAt)
    {
        TimeSpan unsaved = pool.Time.GetElapsedTime(savedAt ?? _began, _ended);
        if (Fault is { Code: ErrorCode.JobLost } && unsaved > TimeSpan.Zero)
        {
            pool.Meter.CountLost(session.Shape.Group, order.Spec.Resources.MilliCores, unsaved);
        }
    }

    // The worker has its own PATH and HOME, and what the operator passes on may be secrets.
    private Dictionary<string, string> ForWorker(IReadOnlyDictionary<string, string> variables)
    {
        bool isTrusted = IsShared || session.Shape.GetsSecrets;
        Dictionary<string, string> sent = variables.Where(one => order.Spec.Environment.ContainsKey(one.Key)
            || pool.InheritedVariables.GetValueOrDefault(one.Key) != one.Value
            || (isTrusted && pool.Options.Execution.PassEnvironment.Contains(one.Key))).ToDictionary();

        // Modules and environments have added their folders to the agent's PATH.
        if (!order.Spec.Environment.ContainsKey("PATH") && sent.TryGetValue("PATH", out string? path)
            && session.Path.Length > 0 && pool.InheritedVariables.GetValueOrDefault("PATH") is { Length: > 0 } own)
        {
            sent["PATH"] = $":{path}:".Split($":{own}:", 2) is [var before, var after]
                ? $"{before}:{session.Path}:{after}".Trim(':') : $"{path}:{session.Path}";
        }

        return sent;
    }

    private async Task<ProcessResult> RunThereAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        await (_lateInputs ?? Task.CompletedTask);
        cancellationToken.ThrowIfCancellationRequested();
        Order start = new() { Start = LinkCodec.Write(process, Workspace) };
        Task<Report> answer = await _call.PostAsync(start);
        try
        {
            Exit exit = (await _call.WhileOpenAsync(answer, cancellationToken)).Exit;
            return exit.Interruption.Length == 0 ? LinkCodec.Read(exit)
                : throw new SwarmException(ErrorCode.JobLost, Printable.Of(exit.Interruption, MaxNoteLength));
        }
        catch (OperationCanceledException)
        {
            await StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async Task StopAsync()
        {
            await _call.SendAsync(new Order { Stop = start.Id });
            await _call.WhileOpenAsync(answer, CancellationToken.None);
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
            Fault ??= failure;
            throw;
        }
    }
}
