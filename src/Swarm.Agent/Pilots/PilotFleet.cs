using Microsoft.Extensions.Logging;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Core.Pilots;
using Swarm.Plugins;

namespace Swarm.Agent.Pilots;

/// <summary>
/// Manages this agent's pilots: submits them as <see cref="FleetPlan"/> decides, recovers them by job name after a
/// restart, and cancels them when the agent stops.
/// </summary>
internal sealed class PilotFleet : IAsyncDisposable
{
    private const string Stays = "stay-";
    private const string Comes = "come-";
    private const int MaxWanted = 1_000_000;

    private static readonly TimeSpan s_pace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_endLimit = TimeSpan.FromSeconds(20);

    private readonly PilotOptions _options;
    private readonly IPilotHost _host;
    private readonly IPilotProgram _program;
    private readonly PilotDesk _enrolment;
    private readonly Capabilities _expected;
    private readonly ICoreReader _reader;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly string _prefix;
    private readonly FleetPlan _plan;
    private readonly SortedDictionary<AgentId, Pilot> _pilots = [];
    private readonly CancellationTokenSource _ending = new();
    private Task<IReadOnlyList<PilotJob>?>? _looking;
    private long _lookedAt;
    private Capabilities? _seen;
    private Submission? _submission;
    private IReadOnlyList<PilotStatus> _shown = [];

    /// <summary>Creates an empty fleet.</summary>
    internal PilotFleet(
        PilotOptions options,
        string mark,
        IPilotHost host,
        IPilotProgram program,
        PilotDesk enrolment,
        Capabilities expected,
        ICoreReader reader,
        TimeProvider time,
        ILogger logger)
    {
        _options = options;
        _host = host;
        _program = program;
        _enrolment = enrolment;
        _expected = expected;
        _reader = reader;
        _time = time;
        _logger = logger;
        _prefix = $"swarm-{mark}-";
        _plan = new FleetPlan(new FleetRules(
            options.Min, options.Max, options.Cores * 1000, (long)options.Idle.TotalMicroseconds));
    }

    /// <summary>The pilots, for status output.</summary>
    internal IReadOnlyList<PilotStatus> Shown => Volatile.Read(ref _shown);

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
            IReadOnlyList<PilotJob> jobs = await _host.PilotsAsync(_prefix, limit.Token) ?? [];
            string[] ids = [.. jobs.Select(job => job.Id).Union(_pilots.Values.Select(one => one.Job)).Where(IsId)];
            await _host.EndPilotsAsync(ids, s_endLimit);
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

            Take(earlier, 0);

            while (true)
            {
                await LookAsync(cancellationToken);
                await WorkAsync(cancellationToken);
                Show();
                await Task.Delay(s_pace, _time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The fleet was stopped.
        }
        finally
        {
            await (_submission?.GiveUpAsync() ?? Task.CompletedTask);
        }
    }

    // Polling may be slow, so it does not block new submissions.
    private async Task LookAsync(CancellationToken cancellationToken)
    {
        if (_looking is { IsCompleted: true } looked)
        {
            _looking = null;
            if (await looked is { } jobs)
            {
                Take(jobs, _lookedAt);
            }
        }

        if (_looking is null && _pilots.Count > 0)
        {
            _lookedAt = _time.GetTimestamp();
            _looking = _host.PilotsAsync(_prefix, cancellationToken).AsTask();
        }
    }

    private void Take(IReadOnlyList<PilotJob> jobs, long lookedAt)
    {
        foreach (PilotJob job in jobs)
        {
            string name = job.Name[_prefix.Length..];
            if (name.Length <= Stays.Length || !AgentId.TryParse(name[Stays.Length..], out AgentId agent))
            {
                continue;
            }

            if (!_pilots.TryGetValue(agent, out Pilot? pilot))
            {
                _pilots[agent] = pilot = new Pilot(name.StartsWith(Stays, StringComparison.Ordinal), 0);
                Log.PilotFound(_logger, agent, job.Id);
            }

            (pilot.Job, pilot.HasBegun, pilot.Note) = (job.Id, job.HasBegun, job.Note);
        }

        HashSet<string> there = [.. jobs.Select(job => job.Id)];
        foreach ((AgentId agent, Pilot pilot) in _pilots.Where(one => !there.Contains(one.Value.Job)).ToArray())
        {
            if (pilot.SentAt < lookedAt)
            {
                _pilots.Remove(agent);
                OnEnded(agent, pilot);
            }
        }
    }

    private void OnEnded(AgentId agent, Pilot pilot)
    {
        _plan.OnEnded(pilot.HasWorked, _reader.Now);
        if (pilot.HasWorked)
        {
            _enrolment.Forget(agent);
            Log.PilotEnded(_logger, agent);
        }
        else
        {
            Log.PilotInVain(_logger, agent, _enrolment.WordsOf(agent));
        }
    }

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        long wanted = await _reader.QueryAsync((core, _) => Read(core), cancellationToken);
        await SettleAsync();
        FleetStep step = _plan.Next(
            wanted, [.. _pilots.Select(one => one.Value.ReadingOf(one.Key))], _reader.Now);
        int more = _submission is null ? step.Staying + step.Coming : 0;
        try
        {
            if (more > 0 || _pilots.Values.Any(pilot => !pilot.HasWorked))
            {
                await _enrolment.RenewTokenAsync(more, cancellationToken);
            }

            bool isFree = true;
            for (int i = 0; i < more && isFree; i++)
            {
                isFree = await SendAsync(stays: i < step.Staying, cancellationToken);
            }
        }
        catch (Exception refused) when (IsRefusal(refused))
        {
            OnRefused(refused);
        }

        if (step.Spare.Count > 0)
        {
            await DismissAsync(step.Spare);
        }
    }

    private async Task DismissAsync(IReadOnlyList<AgentId> spare)
    {
        if (_submission is { } waiting && spare.Contains(waiting.Agent))
        {
            await waiting.GiveUpAsync();
            await SettleAsync();
        }

        string[] jobs = [.. spare.Where(_pilots.ContainsKey).Select(agent => _pilots[agent].Job).Where(IsId)];
        if (jobs.Length > 0)
        {
            await _host.EndPilotsAsync(jobs, s_endLimit);
        }

        foreach (AgentId agent in spare)
        {
            _pilots.Remove(agent);
            _enrolment.Forget(agent);
        }
    }

    private static bool IsRefusal(Exception failure) =>
        failure is SwarmException or IOException or UnauthorizedAccessException;

    private void OnRefused(Exception refused)
    {
        _plan.OnEnded(hasWorked: false, _reader.Now);
        Log.NoPilot(_logger, refused.Message);
    }

    // Runs on the core's thread. Records which pilots have joined, and returns the demand for more.
    private long Read(AgentCore core)
    {
        foreach ((AgentId agent, Pilot pilot) in _pilots)
        {
            if (core.Reading.View.Find(agent) is { } member)
            {
                pilot.HasWorked = true;
                _seen = member.Capabilities;
            }
        }

        if (core.Self == default || !core.Reading.View.Has(core.Self) || core.IsDraining)
        {
            return 0;
        }

        // A pilot's published capabilities are more accurate than those predicted from the settings.
        Capabilities offered = (_seen ?? _expected) with { EndsMicros = _expected.EndsMicros };
        return core.Reading.WantedOf(offered, MaxWanted);
    }

    // Returns whether the next submission may follow. A full batch system may block for hours, during which the pilots
    // that it accepted start and need a fresh token.
    private async Task<bool> SendAsync(bool stays, CancellationToken cancellationToken)
    {
        AgentId agent = _enrolment.NextName();
        PilotOrder order = new(
            $"{_prefix}{(stays ? Stays : Comes)}{agent}",
            _enrolment.Write(_program, agent, stays),
            _enrolment.Needs());
        Pilot pilot = new(stays, long.MaxValue);
        _pilots[agent] = pilot;
        _submission = new Submission(
            agent, token => _host.SubmitPilotAsync(order, why => pilot.Note = why, token), cancellationToken);
        await _submission.EndsWithinAsync(s_pace, _time);
        return await SettleAsync();
    }

    // Returns whether the batch system accepted a pilot since the last call.
    private async Task<bool> SettleAsync()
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
            pilot.SentAt = _time.GetTimestamp();
            Log.PilotSent(_logger, ended.Agent, pilot.Job, _options.By!);
            return true;
        }
        catch (Exception refused) when (IsRefusal(refused) || refused is OperationCanceledException)
        {
            _pilots.Remove(ended.Agent);
            _enrolment.Forget(ended.Agent);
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

    private void Show() => Volatile.Write(ref _shown, [.. _pilots.Select(one => one.Value.StatusOf(one.Key))]);

    /// <summary>One pilot.</summary>
    private sealed class Pilot(bool stays, long sentAt)
    {
        internal string Job { get; set; } = "";

        internal string Note { get; set; } = "";

        internal bool HasBegun { get; set; }

        internal bool HasWorked { get; set; }

        internal long SentAt { get; set; } = sentAt;

        private PilotStage Stage => HasWorked ? PilotStage.Working
            : HasBegun ? PilotStage.Starting : PilotStage.Queued;

        internal PilotReading ReadingOf(AgentId agent) => new(agent, stays, Stage);

        internal PilotStatus StatusOf(AgentId agent) => new(agent, Job, Stage.ToString().ToLowerInvariant(), Note);
    }
}
