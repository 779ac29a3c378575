using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Workers.Pool;

/// <summary>One run's wait for its unreachable worker, which lasts as long as <see cref="LeaseRule"/> says.</summary>
/// <param name="hasBegun">Whether the worker has answered. Until then a longer lease protects nothing.</param>
internal sealed class WorkerWait(
    WorkerPool pool, WorkerRun run, Workspace workspace, IWorkerLease.IHolder holder, bool hasBegun)
{
    /// <summary>The time that a healthy worker needs to dial again.</summary>
    internal static readonly TimeSpan RedialTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(2);

    private readonly DateTimeOffset _since = pool.Time.GetUtcNow();
    private DateTimeOffset? _movableSince;

    /// <returns>The worker's new connection.</returns>
    /// <exception cref="SwarmException">The worker is gone, or the lease has ended.</exception>
    internal async Task<WorkerSession> RunAsync(CancellationToken cancellationToken)
    {
        TimeSpan lost = GetUnsavedTime();
        for (Task changed = run.Changed.Next; !run.IsConnected; changed = run.Changed.Next)
        {
            DateTimeOffset until = pool.GetLossReason(run) is { } why ? throw Lost(why)
                : run.Shape.IsShared && new ExitFile(workspace, run.Place.Run).Exists ? throw Lost("it has exited")
                : EndOf(lost, await pool.CanMoveAsync(run, cancellationToken));
            if (until <= pool.Time.GetUtcNow() && !run.IsConnected)
            {
                throw Lost((run.Session?.Retirement ?? "its connection has ended")
                    + (run.AwaitedUntil is null ? "" : ", and it did not return in time"));
            }

            run.WasAwaited = true;
            await holder.ReportAsync(run.AwaitedUntil = until);
            await Signal.WaitAsync([changed], s_poll, pool.Time, cancellationToken);
        }

        await (run.AwaitedUntil is null ? default : holder.ReportAsync(null));
        run.AwaitedUntil = null;
        return run.Session!;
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

        // A suspension may be moving the worker's end. So a job's listing decides, and no work is dropped for nothing.
        bool isListed = pool.Uses.ContainsKey(run.Place.Grant) && pool.Groups.Find(run.Shape.Group)?.IsBatch == true;
        DateTimeOffset exit = DateTimeOffset.FromUnixTimeMilliseconds(run.Place.EndsMillis) + run.Suspended
            + (run.Shape.IsShared ? LinkCodec.LeavingTime : TimeSpan.Zero);
        return run.Place.EndsMillis == 0 || isListed || !canMove ? ends.Max() : new[] { ends.Max(), exit }.Min();
    }
}
