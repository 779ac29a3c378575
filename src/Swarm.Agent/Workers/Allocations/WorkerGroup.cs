using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Workers.Pool;
using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Plugins;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>
/// The allocations of one group. Each is recorded before it is asked for and until it has been stopped, so a restart
/// of the agent forgets none.
/// </summary>
internal sealed class WorkerGroup(
    WorkerGroupOptions options, IAllocator allocator, WorkerGrants grants, WorkerPool pool, ILogger logger)
{
    private const int MaxAtOnce = 8;

    private static readonly TimeSpan s_startLimit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_stopPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_suspensionGrace = TimeSpan.FromSeconds(10);

    // The pause between two steps of a pipeline, or between two campaigns of a script, is shorter.
    private static readonly TimeSpan s_unneededGrace = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Allocation> _allocations = [];
    private NodeExclusions _exclusions = new();
    private PilotAutoscaler? _autoscaler;
    private bool _isRefusal;
    private long? _noWorkSince;
    private (Task<IReadOnlyDictionary<string, PilotJob>?> Jobs, long At)? _listing;

    internal WorkerGroupOptions Options => options;

    internal IEnumerable<Allocation> Allocations => _allocations.Values;

    /// <summary>Why its last allocation failed; null once another has begun.</summary>
    internal string? Problem { get; private set; }

    /// <summary>The failure or suspension that leaves it without a worker of its size; null if there is none.</summary>
    internal string? Blockage => (Problem ?? Allocations.Max(one => one.Suspension)) is { } why && !pool.Sessions.Any(
        one => one.Shape.Group == options.Name && options.Shape.Resources.FitsIn(one.Shape.Resources)
            && _allocations.GetValueOrDefault(one.Grant.Id)?.Suspension is null) ? why : null;

    /// <summary>Whether more workers are on their way.</summary>
    internal bool IsPending => Problem is null
        && Allocations.Any(one => one.Stage != PilotStage.Working && !one.Ending.IsCancellationRequested);

    /// <summary>How many nodes it could add to those that work.</summary>
    internal int RoomNodes =>
        Math.Max(0, options.Max - Allocations.Count(one => one.Stage == PilotStage.Working && !one.Use.IsIdle))
        * options.Nodes;

    private TimeProvider Time => pool.Time;

    private PilotAutoscaler Autoscaler => _autoscaler ??=
        new(new AutoscaleRules(options.Min, options.Max, options.Nodes, (long)options.Idle.TotalMicroseconds));

    /// <summary>Takes other settings, which are tried at once.</summary>
    internal void Change(WorkerGroupOptions settings, IAllocator by)
    {
        _exclusions = (settings.By, settings.Nodes) == (options.By, options.Nodes) ? _exclusions : new();
        _exclusions.ForgetSilent();
        (options, allocator, _autoscaler, Problem) = (settings, by, null, null);
    }

    /// <summary>Takes over the allocations of an earlier process, which may have had another address.</summary>
    internal void Recover()
    {
        foreach (WorkerGrant grant in grants.All.Where(one => one.IsAllocation && one.Group == options.Name))
        {
            Track(grant);
            try
            {
                WorkerToken.Readdress(FileOf(grant.Id, ".token"), grants.Address);
            }
            catch (Exception failure) when (IsExpected(failure))
            {
                Report(failure.Message);
            }
        }
    }

    /// <summary>Follows its allocations, and starts and stops some. It waits for no other program.</summary>
    /// <param name="hasWorkAhead">Whether any activity may still need a worker.</param>
    /// <param name="workers">The number of connected workers, by allocation.</param>
    internal async Task StepAsync(
        int wantedNodes, bool hasWorkAhead, UnfitWorkers unfit, IReadOnlyDictionary<string, int> workers, Instant now,
        CancellationToken cancellationToken)
    {
        // The core has judged by this, and may avoid a node in the hope of the allocation that has just brought it.
        bool wasPending = IsPending;
        try
        {
            await ListAsync(cancellationToken);
            HashSet<string> awaited = [.. pool.Runs.GetAwaited().Select(run => run.Place.Grant)];
            foreach (Allocation one in Allocations.Where(one => one.Work.IsCompleted))
            {
                one.IsAwaited = awaited.Contains(one.Name);
                await FollowAsync(one, workers.GetValueOrDefault(one.Name), now, cancellationToken);
            }

            await RetireUnwantedAsync();
            await RetireUnneededAsync(hasWorkAhead);

            // A permanent allocation makes way when its remaining time is too short for the work that waits.
            if (wantedNodes > 0 && _allocations.Count >= options.Max
                && Allocations.All(one => one.Stage == PilotStage.Working && !one.Ending.IsCancellationRequested)
                && Allocations.FirstOrDefault(one => one.Use.IsIdle) is { } useless)
            {
                await useless.Ending.CancelAsync();
            }

            await (wasPending ? Task.CompletedTask : RetireUnfitAsync(unfit));
            AutoscaleAction action = Autoscaler.Next(
                wantedNodes, [.. Allocations.OrderBy(one => one.SubmittedAt).Select(one => one.Snapshot)], now);
            await Task.WhenAll(action.ToCancel.Select(spare => _allocations[spare.Text].Ending.CancelAsync()));

            // After a failure, one allocation has to begin before more are tried.
            int more = Problem is null ? MaxAtOnce - Allocations.Count(one => !one.Work.IsCompleted)
                : 1 - Allocations.Count(one => one.Stage != PilotStage.Working);
            for (int i = 0; i < Math.Min(more, action.Permanent + action.Elastic); i++)
            {
                (string token, WorkerGrant grant) = grants.Add(new WorkerGrant("", options.Name, "", null)
                {
                    IsPermanent = i < action.Permanent,
                    Terms = options.Terms,
                });
                Allocation added = Track(grant);
                added.Work = SubmitAsync(added, token, _exclusions.For(unfit.Hosts), cancellationToken);
            }
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            Report(failure.Message);
        }
    }

    /// <summary>Waits for what the canceled steps have begun.</summary>
    internal async Task WhenIdleAsync() => await Task.WhenAll(
        Allocations.Select(one => one.Work).Append(_listing?.Jobs ?? Task.CompletedTask))
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>
    /// Stops the allocations that have no worker, or that only a stop command ends. The others wait for this agent.
    /// </summary>
    internal Task StopUnusedAsync(CancellationToken cancellationToken) => Task.WhenAll(
        Allocations.Where(one => grants.Find(one.Name) is { } grant
                && (grant.Began is null || one.Use.IsEnding || options.Stop.Count > 0))
            .Select(one => TryStopAsync(one, cancellationToken)));

    private static bool IsExpected(Exception failure) =>
        failure is SwarmException or IOException or UnauthorizedAccessException;

    private string FileOf(string name, string extension) => Path.Combine(pool.Fabric.Folders.Workers, name + extension);

    private Allocation Track(WorkerGrant grant)
    {
        Allocation allocation = _allocations[grant.Id] = new Allocation(grant, Time.GetTimestamp());
        allocation.Stage = options.IsBatch && grant.Began is null ? PilotStage.Queued : PilotStage.Starting;
        pool.Uses[grant.Id] = allocation.Use;
        return allocation;
    }

    // Allocations with other settings or beyond the maximum take no more work, and end with their last attempts.
    // Of the others, the oldest make up the minimum.
    private async Task RetireUnwantedAsync()
    {
        int rank = 0;
        foreach (Allocation one in Allocations.Where(one => !one.Ending.IsCancellationRequested)
            .OrderByDescending(one => one.Stage).ThenBy(one => one.SubmittedAt))
        {
            if (grants.Find(one.Name) is { } grant && (grant.IsOutdatedBy(options) || ++rank > options.Max))
            {
                await RetireAsync(one, "its group has changed");
            }
            else
            {
                one.Use.IsPermanent = rank <= options.Min;
                one.Use.IsIdle &= one.Use.IsPermanent;
            }
        }

        if (options.IsRemoved && _allocations.IsEmpty)
        {
            pool.Groups.Forget(options.Name);
        }
    }

    // An allocation does not wait out its idle time if its work never came, or if the user's other jobs need its place.
    private async Task RetireUnneededAsync(bool hasWorkAhead)
    {
        _noWorkSince = hasWorkAhead ? null : _noWorkSince ?? Time.GetTimestamp();
        bool isWorkGone = _noWorkSince is { } since && Time.GetElapsedTime(since) >= s_unneededGrace;
        foreach (Allocation one in Allocations.Where(
            one => !one.Use.IsPermanent && !one.IsAwaited && !one.Ending.IsCancellationRequested))
        {
            if (isWorkGone && !one.Use.HasWorked)
            {
                await RetireAsync(one, "its work no longer exists");
            }
            else if (allocator.HasBlockedJobs && IsIdle(one))
            {
                await RetireAsync(one, "it was idle while other jobs waited");
            }
        }

        allocator.SetKeepsIdle(
            Allocations.Any(one => one.Use.IsPermanent && !one.Ending.IsCancellationRequested && IsIdle(one)));

        bool IsIdle(Allocation one) =>
            one.Stage == PilotStage.Working && WorkersOf(one).All(worker => worker.IsIdleFor(s_unneededGrace));
    }

    private IEnumerable<WorkerSession> WorkersOf(Allocation one) =>
        pool.Sessions.Where(worker => worker.Grant.Id == one.Name);

    // One that has begun ends with its last attempts.
    private Task RetireAsync(Allocation one, string why) => grants.Find(one.Name)?.Began is null
        ? one.Ending.CancelAsync() : Task.WhenAll(WorkersOf(one).Select(worker => pool.RetireAsync(worker, why)));

    // At the limit, an idle allocation that is of no use to the waiting work makes way for one that would be.
    private Task RetireUnfitAsync(UnfitWorkers unfit) =>
        _allocations.Count < options.Max || Problem is not null ? Task.CompletedTask : Task.WhenAll(
            from worker in pool.Sessions
            where _allocations.GetValueOrDefault(worker.Grant.Id) is { IsAwaited: false }
            group worker by worker.Grant.Id into together
            where together.All(one => one.Attempts == 0 && (unfit.Workers.Contains(one.Name)
                || (WorkerNames.HostOf(one.Name) is var host && unfit.Hosts.Contains(host) && _exclusions.Knows(host))))
            from worker in together
            select pool.RetireAsync(worker, "the waiting work needs another allocation"));

    private void Refuse(Allocation one, string reason)
    {
        one.IsRefused = true;
        if (grants.Find(one.Name)?.IsOutdatedBy(options) == false && !_exclusions.ForgetSilent())
        {
            bool isConfigured = pool.Groups.IsConfigured(options.Name);
            Report(options.IsBatch ? GroupRemedies.ForRefusal(reason, options.Name, isConfigured) : reason, true);
        }
    }

    private void Delay(Allocation one, string reason)
    {
        one.Note = reason;
        if (Allocations.All(other => grants.Find(other.Name)?.Job is null or ""))
        {
            Report(reason, isRefusal: true);
        }
    }

    private void Report(string problem, bool isRefusal = false)
    {
        _isRefusal = isRefusal;
        if (problem != Problem)
        {
            Log.Failed(logger, options.Name, Problem = problem);
        }
    }

    private async Task SubmitAsync(
        Allocation allocation, string token, string[] excluded, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(allocation.Ending.Token, cancellationToken);
        try
        {
            string file = FileOf(allocation.Name, ".token");
            DurableFile.Replace(file, token + "\n");
            string job = await allocator.StartAsync(
                allocation.Name, file, excluded, why => Delay(allocation, why), either.Token);
            grants.Update(allocation.Name, grant => grant with { Job = job });
            Log.Submitted(logger, allocation.Name, options.Name, job);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            Refuse(allocation, failure.Message);
        }
        catch (OperationCanceledException)
        {
            // It is stopped like any other, because it may have been accepted.
        }

        allocation.SubmittedAt = allocation.SeenAt = Time.GetTimestamp();
    }

    private async Task ListAsync(CancellationToken cancellationToken)
    {
        if (_listing is ({ IsCompleted: true } done, long at))
        {
            _listing = null;
            IReadOnlyDictionary<string, PilotJob>? jobs = await done;
            foreach (Allocation one in Allocations.Where(
                one => jobs != null && one.Work.IsCompleted && one.SubmittedAt < at))
            {
                OnListed(one, jobs!.GetValueOrDefault(one.Name));
            }
        }

        if (_listing is null && !_allocations.IsEmpty)
        {
            long now = Time.GetTimestamp();
            _listing = (allocator.ListAsync(cancellationToken), now);
        }
    }

    private void OnListed(Allocation one, PilotJob? job)
    {
        // One listing may show a reason that is just being replaced.
        if (job?.Obstacle is { } obstacle && obstacle == one.Obstacle)
        {
            Refuse(one, obstacle);
        }
        else if (job is { HasBegun: false } && GroupRemedies.NeedsAdministrator(job.Note))
        {
            Report($"its jobs wait for an administrator ({job.Note}); ask, or use another partition", true);
        }
        else if (_isRefusal && job is { Obstacle: null, Note.Length: > 0 } && one.Stage == PilotStage.Queued)
        {
            Problem = null;
        }

        (one.IsGone, one.Note, one.Obstacle) = (job is null, job?.Note ?? "", job?.Obstacle);
        one.Suspension = job is { IsSuspended: true } ? $"the batch system has suspended job {job.Id}" : null;
        one.Use.OnListed(one.Suspension is not null, Time.GetUtcNow());
        one.Stage = one.Stage == PilotStage.Queued && job is { HasBegun: true } ? PilotStage.Starting : one.Stage;
        if (job is { HasBegun: true } && pool.Sessions.FirstOrDefault(its => its.Grant.Id == one.Name) is { } worker)
        {
            _exclusions.AddWorker(worker.Name, one, options);
        }
    }

    private async Task FollowAsync(Allocation one, int workers, Instant now, CancellationToken cancellationToken)
    {
        await one.Work;
        if (grants.Find(one.Name) is not { } grant)
        {
            _allocations.TryRemove(one.Name, out _);
            pool.Uses.TryRemove(one.Name, out _);
            return;
        }

        AllocationCheck check = new(one, options, pool, grants.Address);
        check.CountMissing(workers, grant);
        check.CountGap(workers, grant);
        TimeSpan timeout = pool.Options.Workers.Timeout;
        if (workers > 0 && one.Stage != PilotStage.Working)
        {
            bool isComplete = workers >= options.Nodes || Time.GetUtcNow() - grant.Began > timeout;
            (one.Stage, Problem) = (isComplete ? PilotStage.Working : PilotStage.Starting, check.Shortfall);
        }

        bool isExcused = one.IsAwaited || Time.GetUtcNow() - pool.Stalls.LastEnd < timeout;
        one.SeenAt = workers > 0 || isExcused || one.Stage == PilotStage.Queued ? Time.GetTimestamp() : one.SeenAt;
        bool isLate = options.IsBatch && grant.Began is null && !one.Ending.IsCancellationRequested
            && Time.GetElapsedTime(one.SeenAt) > AllocationCheck.ConnectLimit;

        // A suspended job will not dial again, but its runs need a moment to count as awaited.
        TimeSpan patience = one.Suspension is null ? 2 * timeout : s_suspensionGrace;
        bool isOver = workers == 0 && (one.IsGone || one.IsRefused || (isLate && check.IsCutOff)
            || (one.Use.IsEnding && !one.IsAwaited)
            || Time.GetElapsedTime(one.SeenAt) > (grant.Began is null ? s_startLimit : patience));
        if (isOver && !one.Ending.IsCancellationRequested)
        {
            await one.Ending.CancelAsync();
            Autoscaler.OnEnded(one.Use.HasWorked || (one.Use.IsPermanent && grant.Began is not null), now);
            if (grant.Began is null && !one.IsRefused)
            {
                _exclusions.AddSilent(one, options);
                check.KeepLog();
                Report(check.DescribeSilence());
            }
        }
        else if (isLate)
        {
            Report(check.DescribeSilence());
        }

        if (one.Ending.IsCancellationRequested && Allocations.Count(IsStopping) < MaxAtOnce)
        {
            one.Work = StopOrPauseAsync(one, cancellationToken);
        }

        static bool IsStopping(Allocation other) => other.Ending.IsCancellationRequested && !other.Work.IsCompleted;
    }

    private async Task StopOrPauseAsync(Allocation one, CancellationToken cancellationToken) =>
        await (await TryStopAsync(one, cancellationToken)
            ? Task.CompletedTask : Task.Delay(s_stopPause, Time, cancellationToken));

    private async Task<bool> TryStopAsync(Allocation one, CancellationToken cancellationToken)
    {
        try
        {
            await (!one.IsGone && grants.Find(one.Name) is { } grant
                ? allocator.StopAsync(grant, cancellationToken) : Task.CompletedTask);
            foreach (WorkerRun run in pool.Runs.GetAbsent().Where(its => its.Place.Grant == one.Name))
            {
                run.WasKilledForMemory |= JobLog.ShowsMemoryKill(pool.Fabric.Folders, one.Name);
            }

            Array.ForEach([".token", ".sh", ".log"], extension => FileCalls.TryDelete(FileOf(one.Name, extension)));
            grants.Remove(one.Name);
            Log.Ended(logger, one.Name, options.Name);
            return true;
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            one.Note = $"it cannot be stopped: {failure.Message}";
            one.IsStuck = true;
            return false;
        }
    }
}
