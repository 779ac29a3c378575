using Grpc.Core;
using Grpc.Net.Client;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Workers.Transport;
using Swarm.Plugins.Batch;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>A worker: it lends its node to one agent, and reconnects until it is dismissed or its time is up.</summary>
public sealed class WorkerProcess : IDisposable
{
    private const int MaxPauseMillis = 10_000;

    private static readonly TimeSpan s_greetingLimit = TimeSpan.FromSeconds(30);

    private readonly WorkerSettings _settings;
    private readonly Action<string> _say;
    private readonly RunningClock _time;
    private readonly WorkerToken _token;
    private readonly PeerOptions _peers = PeerOptions.FromVariables(Environment.GetEnvironmentVariable);
    private readonly NodeProbe _probe;
    private readonly string _name;
    private readonly Resources _resources;
    private readonly NodeFolder _folder;
    private readonly InputCache _cache;
    private readonly CancellationTokenSource _leaving = new();
    private readonly WallTime _wallTime;
    private (StatusCause Cause, string Text) _whyLeaving = (StatusCause.WorkerLost, "it was stopped");
    private AgentDialer _dialer;
    private long _connectedAt;
    private bool _wasWelcomed;

    /// <param name="say">Gets a line for each connection and each outage.</param>
    /// <exception cref="FormatException">A setting is unusable.</exception>
    /// <exception cref="SwarmException">The token file is unreadable, or open to other users.</exception>
    public WorkerProcess(WorkerSettings settings, Action<string> say, TimeProvider time)
    {
        (_settings, _say) = (settings, say);
        _token = WorkerToken.Read(settings.TokenFile);
        Address = settings.Address ?? _token.Address;
        _dialer = new AgentDialer(Address, _token, _peers.Dialer);
        _probe = new NodeProbe(Environment.GetEnvironmentVariable, time);
        _name = $"{_probe.Host}-{Convert.ToHexStringLower(RandomBytes.New(4))}";
        _resources = new Resources(
            (settings.Cores ?? _probe.Cores) * 1000,
            (settings.MemoryMib ?? _probe.MemoryMib) << 20,
            settings.Gpus ?? _probe.Gpus);
        _folder = new NodeFolder(settings.Scratch ?? Path.GetTempPath(), _name);
        string cache = Directory.CreateDirectory(_folder.Folders.Content).FullName;
        _cache = new InputCache(cache, (settings.CacheMib << 20) ?? (DiskFailure.FreeBytes(cache) / 4));
        _time = new RunningClock(time);
        _connectedAt = _time.GetTimestamp();
        _wallTime = new WallTime(_probe.AskRemainingAsync, _time);
    }

    private string Address { get; set; }

    /// <returns>Why it has ended.</returns>
    /// <exception cref="SwarmException">The agent refuses it, or stays away.</exception>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        await using CancellationTokenRegistration stopped = cancellationToken.Register(_leaving.Cancel);
        _wallTime.EndWithin(_settings.Walltime ?? await _probe.GetRemainingAsync());
        if (_resources.Cores > Environment.ProcessorCount)
        {
            _say($"Warning: this worker offers {_resources.Cores} cores, but can run on only "
                + $"{Environment.ProcessorCount}. Turn off its launcher's CPU binding (mpirun --bind-to none), or "
                + "lower --cores.");
        }

        // A worker that lends no memory still has that of its job.
        long limitMib = (_settings.MemoryMib > 0 ? _settings.MemoryMib : _probe.JobMemoryMib) ?? 0;
        using NodeRunners runners = new(_folder.Folders, _resources.Gpus, _time) { MemoryBytes = limitMib << 20 };
        await using NodeRuns runs = new();
        using CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task timing = LeaveInTimeAsync(done.Token);
        try
        {
            return await ServeAsync(runners, runs);
        }
        finally
        {
            await done.CancelAsync();
            await timing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        _folder.Dispose();
        _leaving.Dispose();
        _time.Dispose();
    }

    private async Task<string> ServeAsync(NodeRunners runners, NodeRuns runs)
    {
        for (long reported = 0; !_leaving.IsCancellationRequested;)
        {
            (string? dismissal, Status? failure) = await ConnectAsync(runners, runs);
            if (_leaving.IsCancellationRequested || dismissal is not null)
            {
                return _leaving.IsCancellationRequested ? _whyLeaving.Text : dismissal!;
            }

            if (TryFollowAgent())
            {
                continue;
            }

            TimeSpan away = _time.GetElapsedTime(_connectedAt);
            runs.EndExpired(away);
            string why = RequireHope(failure, away, hasRuns: runs.Ids.Count > 0);
            if (reported != _connectedAt)
            {
                reported = _connectedAt;
                _say($"No connection to {Address}: {why}. " + (runs.Ids.Count > 0
                    ? $"Keeping {runs.Ids.Count} attempt(s) for up to {DurationParser.Write(runs.LongestLease)}."
                        + (_settings.Address is null
                            ? $" If the agent has a new address, put a new token into {_settings.TokenFile}." : "")
                    : $"Trying for {DurationParser.Write(_settings.Reconnect)}."));
            }

            // Thousands of workers must not call a restarted agent at the same moment.
            double millis = Math.Clamp(away.TotalMilliseconds, 400, MaxPauseMillis) * Random.Shared.NextDouble();
            await Task.Delay(TimeSpan.FromMilliseconds(50 + millis), _time, _leaving.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _whyLeaving.Text;
    }

    // The worker keeps its own key, to which its runs belong.
    private bool TryFollowAgent()
    {
        if (_settings.Address is not null || _token.ReadAddress(_settings.TokenFile) is not { } next || next == Address)
        {
            return false;
        }

        (_dialer, Address) = (new AgentDialer(next, _token, _peers.Dialer), next);
        _say($"The token file names a new address of the agent: {next}.");
        return true;
    }

    private string RequireHope(Status? failure, TimeSpan away, bool hasRuns)
    {
        string why = (failure is { StatusCode: StatusCode.Cancelled } ? "the agent does not answer"
            : failure?.DebugException?.GetBaseException().Message ?? failure?.Detail ?? "the agent has closed it")
            .TrimEnd('.');

        // On a foreign network, another server may have the agent's address for a while.
        return _token.HasMetStranger && !hasRuns ? throw new SwarmException(
                ErrorCode.NotAllowed,
                $"The server at {Address} did not make this token. Check the address, or make a token there.")
            : failure is { StatusCode: StatusCode.PermissionDenied }
                ? throw new SwarmException(ErrorCode.NotAllowed, $"The agent refuses this worker: {why}.")
            : away >= _settings.Reconnect && !hasRuns ? throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"No connection to {Address}: {why}. Start the agent, and check its 'listen' and 'advertise'.")
            : why;
    }

    private async Task LeaveInTimeAsync(CancellationToken cancellationToken)
    {
        while (await _wallTime.TickAsync() is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, _time, cancellationToken);
        }

        _whyLeaving = (StatusCause.WallTimeEnded, "its wall time has ended");
        await _leaving.CancelAsync();
    }

    private async Task<(string? Dismissal, Status? Failure)> ConnectAsync(NodeRunners runners, NodeRuns runs)
    {
        using GrpcChannel channel = _dialer.Open();
        using CancellationTokenSource closing = new(s_greetingLimit, _time);
        Link.LinkClient agent = new(channel);
        using AsyncDuplexStreamingCall<FromWorker, ToWorker> call = agent.Connect(cancellationToken: closing.Token);
        await using MessagePipe<ToWorker, FromWorker> pipe = new(call.ResponseStream, call.RequestStream, default);
        if (await GreetAsync(pipe, closing) is not { } welcome)
        {
            return (null, pipe.Failure);
        }

        // The agent's later figures would count suspended time.
        _wallTime.EndWithin(
            welcome.RemainingMicros > 0 && !_wasWelcomed ? TimeSpan.FromMicroseconds(welcome.RemainingMicros) : null);
        _wasWelcomed = true;
        Ready ready = new()
        {
            Runs = { runs.Ids },
            Dead = { welcome.Awaited.Where(NodeIdentity.HasEnded) },
            Probe = ReadProbe(welcome.Probe),
            Path = Environment.GetEnvironmentVariable("PATH") ?? "",
            RemainingMicros = _wallTime.RemainingMicros,
            SuspendedMicros = _time.SuspendedMicros,
        };
        ProcessRunner runner = runners.For(welcome.Execution);
        TimeSpan timeout = TimeSpan.FromMicroseconds(welcome.TimeoutMicros);
        using FileConnection files = new(_dialer, _time);
        await (ready.Probe.Length == 0 ? files.TryOpenAsync(timeout) : Task.CompletedTask);
        await pipe.TrySendAsync(new FromWorker { Ready = ready });
        if (await pipe.ReadAsync() is null)
        {
            return (null, pipe.Failure);
        }

        NodeContext node = ContextOf(runner, welcome, isShared: ready.Probe.Length > 0);
        _say($"Worker {_name} lends {_resources.Cores} core(s), {_resources.MemoryBytes >> 20} MiB and "
            + $"{_resources.Gpus} GPU(s) to agent '{welcome.Agent}', and "
            + (node.Own is null ? "shares its files." : "gets copies of files."));
        Task<string?> session = new NodeSession(node, runs, files.Client ?? agent, pipe, timeout, closing).RunAsync();
        await files.WatchAsync(session);
        await closing.CancelAsync();
        string? dismissal = await session;
        _connectedAt = _time.GetTimestamp();
        return (dismissal, pipe.Failure);
    }

    private async Task<Welcome?> GreetAsync(MessagePipe<ToWorker, FromWorker> pipe, CancellationTokenSource closing)
    {
        await using CancellationTokenRegistration stopped = _leaving.Token.Register(closing.Cancel);
        Hello hello = new()
        {
            Version = LinkCodec.Version,
            Name = _name,
            KeepsRuns = true,
            Process = NodeIdentity.Own,
            Resources = ModelCodec.Encode(_resources),
            IdleMicros = (long)(_settings.Idle?.TotalMicroseconds ?? 0),
        };
        await pipe.TrySendAsync(new FromWorker { Hello = hello });
        return (await pipe.ReadAsync())?.Welcome;
    }

    // The agent could not collect or remove the files of another user.
    private string ReadProbe(string path) => !_settings.Copies && SharedFiles.Revalidate(Path.GetDirectoryName(path)!)
        && SharedFiles.Revalidate(path) && FileCalls.MayWrite(path)
        && FileCalls.OwnerOf(path)?.User == FileCalls.OwnerOf(_folder.Folders.Root)?.User
            ? ProcFile.Read(path) ?? "" : "";

    private NodeContext ContextOf(ProcessRunner runner, Welcome welcome, bool isShared) => new(
        runner,
        _time,
        new AgentFolders(welcome.Root),
        isShared ? null : _folder.Folders,
        _cache,
        new NodeVariables(runner.Options, _folder.Folders.Own, _name, _time),
        [
            Path.GetFullPath(_settings.TokenFile), _folder.Folders.Root,
            .. Sandbox.AccountFolders(),
            .. _peers.ProxyPasswordFile is { Length: > 0 } password ? new[] { Path.GetFullPath(password) } : [],
        ],
        () => new SwarmException(ErrorCode.JobLost, _whyLeaving.Text) { Facts = StatusFacts.Of(_whyLeaving.Cause) },
        _leaving.Token);
}
