using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Workers.Pool;

/// <summary>
/// One run's wait for its unreachable worker. After the time of <see cref="LeaseRule"/> others may take the activity,
/// and the core cancels the wait when one has.
/// </summary>
/// <param name="hasBegun">Whether the worker has answered. Until then a longer lease protects nothing.</param>
internal sealed class WorkerWait(
    WorkerPool pool, WorkerRun run, Workspace workspace, IWorkerLease.IHolder holder, bool hasBegun)
{
    /// <summary>The time that a healthy worker needs to dial again.</summary>
    internal static readonly TimeSpan RedialTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(2);

    private readonly DateTimeOffset _since = pool.Time.GetUtcNow();
    private DateTimeOffset? _movableSince;

    private bool HasExited => run.Shape.IsShared && new ExitFile(workspace, run.Place.Run).Exists;

    // A suspension may be moving the worker's end. So a job's listing decides, and no work is dropped for nothing.
    private DateTimeOffset Exit => run.Place.EndsMillis == 0
        || (pool.Uses.ContainsKey(run.Place.Grant) && pool.Groups.Find(run.Shape.Group)?.IsBatch == true)
            ? DateTimeOffset.MaxValue
            : DateTimeOffset.FromUnixTimeMilliseconds(run.Place.EndsMillis) + run.Suspended
                + (run.Shape.IsShared ? LinkCodec.LeavingTime : TimeSpan.Zero);

    // The worker does not keep the run any longer.
    private DateTimeOffset LastChance =>
        new[] { Exit, _since + TimeSpan.FromMicroseconds(LeaseRule.LongestMicros(workspace.Order.Spec)) }.Min();

    /// <returns>The worker's new connection.</returns>
    /// <exception cref="SwarmException">The worker is gone, or has ended the run by now.</exception>
    internal async Task<WorkerSession> RunAsync(CancellationToken cancellationToken)
    {
        TimeSpan lost = GetUnsavedTime();
        for (Task changed = run.Changed.Next; !run.IsConnected; changed = run.Changed.Next)
        {
            if ((pool.GetLossReason(run) ?? (HasExited ? "it has exited" : null)) is { } gone)
            {
                // The exit codes that it has left count only in an open attempt.
                await (run.HasLapsed && HasExited ? holder.ReportAsync(null) : default);
                throw Lost(gone);
            }

            DateTimeOffset until =
                run.HasLapsed ? LastChance : EndOf(lost, await pool.CanMoveAsync(run, cancellationToken));
            if (until <= pool.Time.GetUtcNow() && !run.IsConnected)
            {
                await LapseAsync(cancellationToken);
            }
            else if (!run.HasLapsed)
            {
                run.WasAwaited = true;
                await holder.ReportAsync(run.AwaitedUntil = until);
            }

            await Signal.WaitAsync([changed], s_poll, pool.Time, cancellationToken);
        }

        await (run.AwaitedUntil is null ? default : holder.ReportAsync(null));
        (run.AwaitedUntil, run.HasLapsed) = (null, false);
        return run.Session!;
    }

    // Work that was not worth any wait starts anew.
    private async Task LapseAsync(CancellationToken cancellationToken)
    {
        string why = (run.Session?.Retirement ?? "its connection has ended")
            + (run.AwaitedUntil is null ? "" : ", and it did not return in time");
        if (run.AwaitedUntil is null || !hasBegun || LastChance <= pool.Time.GetUtcNow())
        {
            throw Lost(why);
        }

        run.HasLapsed = true;
        await holder.ReportLapseAsync(why);
    }

    private SwarmException Lost(string why) =>
        new(ErrorCode.JobLost, why) { Facts = run.Session?.Departure ?? StatusFacts.None };

    // The silence before a timeout does not count, or no work would be short.
    private TimeSpan GetUnsavedTime() => (run.Session?.HeardAt ?? _since)
        - (holder.SavedAt is { } saved ? _since - pool.Time.GetElapsedTime(saved) : run.Began);

    private DateTimeOffset EndOf(TimeSpan lost, bool canMove)
    {
        ActivitySpec spec = workspace.Order.Spec;
        canMove &= !spec.StartsOnce;
        long MicrosOf(ActivitySpec one) => LeaseRule.Micros(one, (long)lost.TotalMicroseconds, canMove);
        TimeSpan lease = TimeSpan.FromMicroseconds(
            Math.Min(MicrosOf(spec), hasBegun ? LinkCodec.MaxMicros : MicrosOf(spec with { Lease = null })));
        _movableSince = canMove && spec.Lease is null ? _movableSince ?? pool.Time.GetUtcNow() : null;
        DateTimeOffset[] ends =
        [
            _since + lease,
            pool.Stalls.LastEnd + RedialTime,
            run.Session is null or { IsReplaced: true } ? _since + RedialTime : _since,

            // When a network comes back, the first worker that returns must not take the work of the others.
            _movableSince is { } movable && (lost + (movable - _since)).TotalMicroseconds >= LeaseRule.MinMicros
                ? movable + RedialTime : _since,

            // A suspended worker is not lost, so the wait for it has no ceiling.
            spec.Lease is null && pool.Uses.GetValueOrDefault(run.Place.Grant) is { } use
                ? new[] { _since + lost, use.BackBy }.Min() : _since,
        ];

        return canMove ? new[] { ends.Max(), Exit }.Min() : ends.Max();
    }
}
