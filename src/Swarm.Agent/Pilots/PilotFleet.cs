using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Local.Pilots;
using Swarm.Core.Views;
using Swarm.Plugins;

namespace Swarm.Agent.Pilots;

/// <summary>
/// Manages this agent's pilots: submits them as <see cref="PilotAutoscaler"/> decides, recovers them by job name after
/// a restart, and cancels them when the agent stops.
/// </summary>
internal sealed class PilotFleet : IAsyncDisposable
{
    private const string PermanentPrefix = "stay-";
    private const string ElasticPrefix = "come-";
    private const int MaxWanted = 1_000_000;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_endLimit = TimeSpan.FromSeconds(20);

    private readonly PilotOptions _options;
    private readonly IPilotHost _host;
    private readonly IPilotProgram _program;
    private readonly PilotLaunchFiles _launchFiles;
    private readonly Capabilities _expected;
    private readonly ICoreReader _reader;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly string _prefix;
    private readonly PilotAutoscaler _autoscaler;
    private readonly SortedDictionary<AgentId, Pilot> _pilots = [];
    private readonly CancellationTokenSource _ending = new();
    private Task<IReadOnlyList<PilotJob>?>? _poll;
    private long _polledAt;
    private Capabilities? _observed;
    private PilotSubmission? _submission;
    private IReadOnlyList<PilotStatus> _statuses = [];

    /// <summary>Creates an empty fleet.</summary>
    internal PilotFleet(
        PilotOptions options,
        string fleetId,
        IPilotHost host,
        IPilotProgram program,
        PilotLaunchFiles launchFiles,
        Capabilities expected,
        ICoreReader reader,
        TimeProvider time,
        ILogger logger)
    {
        _options = options;
        _host = host;
        _program = program;
        _launchFiles = launchFiles;
        _expected = expected;
        _reader = reader;
        _time = time;
        _logger = logger;
        _prefix = $"swarm-{fleetId}-";
        _autoscaler = new PilotAutoscaler(new AutoscaleRules(
            options.Min, options.Max, options.Cores * 1000, (long)options.Idle.TotalMicroseconds));
    }

    /// <summary>The pilots, for status output.</summary>
    internal IReadOnlyList<PilotStatus> Statuses => Volatile.Read(ref _statuses);

    /// <summary>Completes when the fleet is stopped, or faults on the first unexpected error.</summary>
    internal Task Running { get; private set; } = Task.CompletedTask;

    internal void Start() => Running = RunAsync(_ending.Token);

    /// <summary>Stops submitting and cancels all pilots, so that no job is left at the site.</summary>
    internal async Task EndAsync()
    {
        await _ending.CancelAsync();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_pilots.Count == 0)
        {
            return;
        }

        // A job may just have been submitted, so look the jobs up by name.
        using CancellationTokenSource limit = new(s_endLimit, _time);
        try
        {
            // The listing alone would wait for the operator's poll interval; a cancellation does not.
            Task<IReadOnlyList<PilotJob>?> listing = _host.PilotsAsync(_prefix, limit.Token).AsTask();
            string[] known = [.. _pilots.Values.Select(one => one.Job).Where(IsId)];
            await _host.EndPilotsAsync(known, s_endLimit);
            if ((await listing ?? []).Select(job => job.Id).Where(IsId).Except(known).ToArray() is [_, ..] others)
            {
                await _host.EndPilotsAsync(others, s_endLimit);
            }
        }
        catch (OperationCanceledException)
        {
            // The batch system does not respond. Pilots leave by themselves once their agent is gone.
        }
    }

    /// <summary>Stops submitting. Existing pilots keep running, in case the agent restarts.</summary>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    private static bool IsId(string job) => job.Length > 0;

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Recover the pilots of an earlier process of this agent before scaling.
            IReadOnlyList<PilotJob>? earlier = null;
            while (earlier is null)
            {
                earlier = await _host.PilotsAsync(_prefix, cancellationToken);
            }

            Reconcile(earlier, 0);

            while (true)
            {
                await PollAsync(cancellationToken);
                await WorkAsync(cancellationToken);
                PublishStatuses();
                await Task.Delay(s_pollInterval, _time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The fleet was stopped.
        }
        finally
        {
            await (_submission?.CancelAsync() ?? Task.CompletedTask);
        }
    }

    // Polling may be slow, so it does not block new submissions.
    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (_poll is { IsCompleted: true } poll)
        {
            _poll = null;
            if (await poll is { } jobs)
            {
                Reconcile(jobs, _polledAt);
            }
        }

        if (_poll is null && _pilots.Count > 0)
        {
            _polledAt = _time.GetTimestamp();
            _poll = _host.PilotsAsync(_prefix, cancellationToken).AsTask();
        }
    }

    private void Reconcile(IReadOnlyList<PilotJob> jobs, long polledAt)
    {
        foreach (PilotJob job in jobs)
        {
            string name = job.Name[_prefix.Length..];
            if (name.Length <= PermanentPrefix.Length
                || !AgentId.TryParse(name[PermanentPrefix.Length..], out AgentId agent))
            {
                continue;
            }

            if (!_pilots.TryGetValue(agent, out Pilot? pilot))
            {
                _pilots[agent] = pilot = new Pilot(name.StartsWith(PermanentPrefix, StringComparison.Ordinal), 0);
                Log.PilotFound(_logger, agent, job.Id);
            }

            (pilot.Job, pilot.HasBegun, pilot.Note) = (job.Id, job.HasBegun, job.Note);
        }

        HashSet<string> live = [.. jobs.Select(job => job.Id)];
        foreach ((AgentId agent, Pilot pilot) in _pilots.Where(one => !live.Contains(one.Value.Job)).ToArray())
        {
            if (pilot.SubmittedAt < polledAt)
            {
                _pilots.Remove(agent);
                OnEnded(agent, pilot);
            }
        }
    }

    private void OnEnded(AgentId agent, Pilot pilot)
    {
        _autoscaler.OnEnded(pilot.HasJoined, _reader.Now);
        if (pilot.HasJoined)
        {
            _launchFiles.DeleteFiles(agent);
            Log.PilotEnded(_logger, agent);
        }
        else
        {
            Log.PilotInVain(_logger, agent, _launchFiles.LogPathOf(agent));
        }
    }

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        long wanted = await _reader.QueryAsync((core, _) => QueryDemand(core), cancellationToken);
        await CompleteSubmissionAsync();
        AutoscaleAction step = _autoscaler.Next(
            wanted, [.. _pilots.Select(one => one.Value.SnapshotOf(one.Key))], _reader.Now);
        int more = _submission is null ? step.Permanent + step.Elastic : 0;
        try
        {
            if (more > 0 || _pilots.Values.Any(pilot => !pilot.HasJoined))
            {
                await _launchFiles.RenewTokenAsync(more, cancellationToken);
            }

            bool isFree = true;
            for (int i = 0; i < more && isFree; i++)
            {
                isFree = await SubmitAsync(isPermanent: i < step.Permanent, cancellationToken);
            }
        }
        catch (Exception refused) when (IsRefusal(refused))
        {
            OnRefused(refused);
        }

        if (step.ToCancel.Count > 0)
        {
            await CancelAsync(step.ToCancel);
        }
    }

    private async Task CancelAsync(IReadOnlyList<AgentId> spare)
    {
        if (_submission is { } waiting && spare.Contains(waiting.Agent))
        {
            await waiting.CancelAsync();
            await CompleteSubmissionAsync();
        }

        string[] jobs = [.. spare.Where(_pilots.ContainsKey).Select(agent => _pilots[agent].Job).Where(IsId)];
        if (jobs.Length > 0)
        {
            await _host.EndPilotsAsync(jobs, s_endLimit);
        }

        foreach (AgentId agent in spare)
        {
            _pilots.Remove(agent);
            _launchFiles.DeleteFiles(agent);
        }
    }

    private static bool IsRefusal(Exception failure) =>
        failure is SwarmException or IOException or UnauthorizedAccessException;

    private void OnRefused(Exception refused)
    {
        _autoscaler.OnEnded(hasWorked: false, _reader.Now);
        Log.NoPilot(_logger, refused.Message);
    }

    // Runs on the core's thread. Records which pilots have joined, and returns the demand for more.
    private long QueryDemand(AgentCore core)
    {
        foreach ((AgentId agent, Pilot pilot) in _pilots)
        {
            if (core.Queries.View.Find(agent) is { } member)
            {
                pilot.HasJoined = true;
                _observed = member.Capabilities;
            }
        }

        if (core.Self == default || !core.Queries.View.Has(core.Self) || core.IsDraining)
        {
            return 0;
        }

        // A pilot's published capabilities are more accurate than those predicted from the settings.
        Capabilities offered = (_observed ?? _expected) with { EndsMicros = _expected.EndsMicros };
        return core.Queries.GetDemandMilliCores(offered, MaxWanted);
    }

    // Returns whether the next submission may follow. A full batch system may block for hours, during which the pilots
    // that it accepted start and need a fresh token.
    private async Task<bool> SubmitAsync(bool isPermanent, CancellationToken cancellationToken)
    {
        AgentId agent = _launchFiles.NextName();
        PilotOrder order = new(
            $"{_prefix}{(isPermanent ? PermanentPrefix : ElasticPrefix)}{agent}",
            _launchFiles.Write(_program, agent, isPermanent),
            _launchFiles.JobSpec());
        Pilot pilot = new(isPermanent, long.MaxValue);
        _pilots[agent] = pilot;
        _submission = new PilotSubmission(
            agent, token => _host.SubmitPilotAsync(order, why => pilot.Note = why, token), cancellationToken);
        await _submission.WaitAsync(s_pollInterval, _time);
        return await CompleteSubmissionAsync();
    }

    // Returns whether the batch system accepted a pilot since the last call.
    private async Task<bool> CompleteSubmissionAsync()
    {
        if (_submission is not { Job.IsCompleted: true } ended)
        {
            return false;
        }

        _submission = null;
        try
        {
            Pilot pilot = _pilots[ended.Agent];
            pilot.Job = await ended.Job;
            pilot.SubmittedAt = _time.GetTimestamp();
            Log.PilotSent(_logger, ended.Agent, pilot.Job, _options.By!);
            return true;
        }
        catch (Exception refused) when (IsRefusal(refused) || refused is OperationCanceledException)
        {
            _pilots.Remove(ended.Agent);
            _launchFiles.DeleteFiles(ended.Agent);
            if (IsRefusal(refused))
            {
                OnRefused(refused);
            }

            return false;
        }
        finally
        {
            ended.Dispose();
        }
    }

    private void PublishStatuses() =>
        Volatile.Write(ref _statuses, [.. _pilots.Select(one => one.Value.StatusOf(one.Key))]);

    /// <summary>One pilot.</summary>
    private sealed class Pilot(bool isPermanent, long submittedAt)
    {
        internal string Job { get; set; } = "";

        internal string Note { get; set; } = "";

        internal bool HasBegun { get; set; }

        internal bool HasJoined { get; set; }

        internal long SubmittedAt { get; set; } = submittedAt;

        private PilotStage Stage => HasJoined ? PilotStage.Working
            : HasBegun ? PilotStage.Starting : PilotStage.Queued;

        internal PilotSnapshot SnapshotOf(AgentId agent) => new(agent, isPermanent, Stage);

        internal PilotStatus StatusOf(AgentId agent) => new(agent, Job, Stage.ToString().ToLowerInvariant(), Note);
    }
}
