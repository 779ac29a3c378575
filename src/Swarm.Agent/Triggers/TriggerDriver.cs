using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage.Ownership;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Triggers;
using Swarm.Core.Views;

namespace Swarm.Agent.Triggers;

/// <summary>
/// Appends the firings of one trigger at this agent. It keeps no count of its own: each firing is derived from the
/// replicated state, which ignores a number that is taken, so an append may be lost, late or repeated.
/// </summary>
/// <param name="first">The trigger, when this agent began to follow it.</param>
/// <param name="watcher">The watcher of its folder; null for a schedule.</param>
/// <param name="access">Tells which of its files the owner may read.</param>
/// <param name="reader">Reads the replicated state.</param>
/// <param name="log">Takes the firings.</param>
/// <param name="users">Checks that the owner is not revoked.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
internal sealed class TriggerDriver(
    TriggerRecord first,
    FolderWatcher? watcher,
    FileAccessRules access,
    ICoreReader reader,
    LogWriter log,
    UserAuthenticator users,
    TimeProvider time,
    ILogger logger)
{
    // Any member fires a schedule. Each waits this long for every member before it, so usually only one appends.
    private const long RankMicros = 2_000_000;
    private const int MaxRank = 15;

    // The pause doubles with each firing in a row that the log ignores, since each one is an entry.
    private const int MaxDoublings = 6;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    // A folder that changes all the time is not examined more often than this.
    private static readonly TimeSpan s_minPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_writeLimit = TimeSpan.FromSeconds(10);

    private (TriggerDefinition Definition, CampaignGraph Graph)? _template;
    private CronSchedule? _schedule;
    private volatile string? _problem;
    private volatile bool _isExpired;
    private int _ignored;
    private (TriggerRecord Trigger, IReadOnlyList<TriggerFile> Files, string Problem)? _tooLarge;

    /// <summary>What keeps the trigger from firing at this agent, apart from its terms; null if nothing does.</summary>
    internal string? Problem => _problem;

    /// <summary>What has not fired; null for a schedule, before the first listing and after the expiry.</summary>
    internal Backlog? Backlog => _isExpired ? null : watcher?.Backlog;

    /// <summary>Fires until the trigger is removed.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using FolderSignal signal = new(watcher?.Events ?? new(), time);
        while (await reader.QueryAsync(Read, cancellationToken) is { } turn)
        {
            (bool hasFired, string? problem) = (false, null);
            int ignoredBefore = _ignored;
            _isExpired = turn.DueMicros >= turn.Trigger.Terms.ExpiresMicros;
            try
            {
                if (watcher is not null && !_isExpired)
                {
                    // A file system that hangs must not keep the agent from stopping.
                    async Task RefreshAsync()
                    {
                        FileRights? rights = await access.OfAsync(turn.Trigger.Owner, cancellationToken);
                        watcher.Refresh(turn.Trigger, rights, signal.Take, cancellationToken);
                    }

                    await Task.Run(RefreshAsync, cancellationToken).WaitAsync(cancellationToken);
                }

                (hasFired, problem) = turn.MayFire ? await TryFireAsync(turn, cancellationToken) : (false, null);
            }
            catch (Exception failure) when (
                failure is IOException or UnauthorizedAccessException or SwarmException or FormatException)
            {
                problem = Printable.Of(failure.Message, 500);
            }

            if (problem is not null && problem != _problem)
            {
                Log.CannotFire(logger, first.Terms.Name, problem);
            }

            _problem = problem;
            _ignored = _ignored > ignoredBefore ? _ignored : 0;
            if (hasFired)
            {
                continue;
            }

            if (watcher is null || !turn.MayFire || problem is not null || _ignored > 0)
            {
                await Task.Delay(s_pause * (1 << Math.Min(_ignored, MaxDoublings)), time, cancellationToken);
            }
            else
            {
                await WaitForFilesAsync(watcher, signal, cancellationToken);
            }
        }

        watcher?.Dispose();
    }

    private async Task WaitForFilesAsync(FolderWatcher files, FolderSignal signal, CancellationToken cancellationToken)
    {
        TimeSpan pause = files.UntilDue(first.Terms) is { } due && due < s_pause ? due : s_pause;
        await Task.Delay(s_minPause, time, cancellationToken);
        await signal.WaitAsync(pause > s_minPause ? pause - s_minPause : TimeSpan.Zero, cancellationToken);
    }

    private CampaignGraph TemplateOf(TriggerRecord trigger)
    {
        if (_template?.Definition.Digest != trigger.Definition.Digest)
        {
            _template = TriggerCodec.Decode(trigger.Definition.Bytes);
        }

        return _template!.Value.Graph;
    }

    private Turn? Read(AgentCore core, Instant now)
    {
        if (core.Queries.Triggers.Find(first.Terms.Name) is not { } trigger || trigger.Origin != first.Origin)
        {
            return null;
        }

        MemberView view = core.Queries.View;
        bool mayFire = core.IsWorking && core.Queries.Triggers.GetRefusalReason(trigger, now) is null;
        int rank = Math.Clamp(view.IndexOf(core.Self.Agent), 0, MaxRank);
        long dueMicros = core.Queries.EstimateBrokerMicros(now) - (rank * RankMicros);
        return new Turn(trigger, mayFire, dueMicros);
    }

    private async Task<(bool HasFired, string? Problem)> TryFireAsync(Turn turn, CancellationToken cancellationToken)
    {
        TriggerRecord trigger = turn.Trigger;
        uint nonce = BitConverter.ToUInt32(RandomBytes.New(sizeof(uint)));
        TriggerFiring firing = new(trigger.Definition, trigger.AddedMicros, trigger.Fired + 1, nonce);
        if (watcher is null)
        {
            _schedule ??= new CronSchedule(trigger.Terms.Cron, trigger.Terms.TimeZone);
            firing = firing with { DueMicros = _schedule.LatestIn(trigger.DueMicros, turn.DueMicros) ?? 0 };
        }
        else
        {
            Task<TriggerFile[]> next = Task.Run(
                () => watcher.NextAsync(trigger.Definition, TemplateOf(trigger), cancellationToken),
                cancellationToken);
            firing = firing with { Files = await next.WaitAsync(cancellationToken) };
        }

        if (firing is { DueMicros: 0, Files.Count: 0 })
        {
            return (false, watcher?.Problem);
        }

        if (users.GetVerificationError(trigger) is { } error)
        {
            return (false, $"its owner is not trusted: {error}");
        }

        // Pausing and resuming the trigger replaces its record, and so tries again.
        if (_tooLarge is var (refused, files, problem) && ReferenceEquals(refused, trigger)
            && files.SequenceEqual(firing.Files))
        {
            return (false, problem);
        }

        return await AppendAsync(trigger, firing, cancellationToken);
    }

    private async Task<(bool HasFired, string? Problem)> AppendAsync(
        TriggerRecord trigger, TriggerFiring firing, CancellationToken cancellationToken)
    {
        LogEntry.CampaignSubmitted entry =
            new(TriggerTemplate.Instantiate(TemplateOf(trigger), firing), trigger.Definition.Digest)
            {
                Owner = trigger.Owner,
                Firing = firing,
            };
        switch (await log.WriteAsync(entry, s_writeLimit, cancellationToken))
        {
            case WriteOutcome.Applied:
                Log.Fired(logger, trigger.Terms.Name, entry.Graph.Id, firing.Files.Count);
                return (true, null);
            case WriteOutcome.Refused { IsTooLarge: true } refused:
                _tooLarge = (trigger, firing.Files, $"{refused.Message}; then pause and resume the trigger");
                return (false, _tooLarge.Value.Problem);
            case WriteOutcome.Refused refused:
                return (false, refused.Message);
            case WriteOutcome.Ignored ignored
                when (await reader.QueryAsync(Read, cancellationToken))?.Trigger.Fired == trigger.Fired:
                // A single one is no problem: it may have met a pause, or have come a moment too early.
                _ignored++;
                return (false, _ignored > 1 ? $"the log ignores its firing: {ignored.Reason}" : null);
            default:
                // Another agent has fired first, or the state will show the outcome.
                return (false, null);
        }
    }

    /// <summary>The trigger now, whether this agent may fire it, and up to which time of a schedule.</summary>
    private sealed record Turn(TriggerRecord Trigger, bool MayFire, long DueMicros);
}
