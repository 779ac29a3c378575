using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>This agent's connected workers. It tells the core of them, and dismisses those that are idle.</summary>
internal sealed class WorkerPool(
    AgentOptions options,
    WorkerGrants grants,
    GroupStore groups,
    DataFabric fabric,
    AgentMailbox mailbox,
    ICoreReader reader,
    TimeProvider time,
    ILogger<WorkerPool> logger)
{
    private const int TicksPerSave = 60;

    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, WorkerSession> _sessions = [];
    private readonly Signal _joined = new();
    private readonly Lock _gate = new();
    private Resources _total = new(0);
    private bool _isClosed;

    internal AgentOptions Options => options;

    internal GroupStore Groups => groups;

    internal DataFabric Fabric => fabric;

    internal TimeProvider Time => time;

    internal IEnumerable<WorkerSession> Sessions => _sessions.Select(one => one.Value);

    internal WorkerRuns Runs => field ??= new WorkerRuns(name => _sessions.GetValueOrDefault(name));

    internal StallWatch Stalls { get; } = new(options.Workers.Timeout / 2, time);

    /// <summary>What the workers of each allocation have done, by its name.</summary>
    internal ConcurrentDictionary<string, AllocationUse> Uses { get; } = [];

    internal CoreHourMeter Meter { get; } = new(Path.Combine(options.State, "workers", "core-hours.json"), time);

    /// <summary>The agent's own variables, which no worker gets. An older worker needs to be told the locale.</summary>
    internal IReadOnlyDictionary<string, string> InheritedVariables =>
        field ??= RunEnvironment.Read(options.Execution, [])
            .Where(one => one is not { Key: "LANG", Value: RunEnvironment.Locale }).ToDictionary();

    /// <summary>Keeps the runs of an earlier process until they are adopted or ended, and tells the core.</summary>
    internal async Task RecoverAsync(IEnumerable<RunRecord> records)
    {
        List<AgentInput> found = [];
        foreach (RunRecord record in records)
        {
            if (record.Worker is { } worker && WorkerRun.ReadPlace(record.Place) is { } place)
            {
                WorkerRun run = new(record.Activity, record.Attempt, worker, place) { AwaitsAdoption = true };
                found.Add(new AgentInput.WorkerRunFound(run.Activity, run.Attempt, worker, run.Shape));
                if (record.End is null)
                {
                    Runs.Add(run);
                }
            }
        }

        foreach (AgentInput input in found)
        {
            await PostAsync(input);
        }
    }

    /// <summary>Ends a run of an earlier process that is not adopted.</summary>
    internal void EndFound(RunRecord record) =>
        _ = Runs.Find(record.Worker!, record.Activity, record.Attempt) is { AwaitsAdoption: true } run
            && Runs.End(run);

    /// <returns>Null if the worker has left, or has no run to adopt.</returns>
    internal IWorkerLease? Lease(RunOrder order)
    {
        WorkerSession? session = order.IsAdopted ? null : _sessions.GetValueOrDefault(order.Worker!);
        WorkerRun? found = order.IsAdopted ? Runs.Find(order.Worker!, order.Activity, order.Attempt) : null;
        if (found is { IsKept: false })
        {
            // Its worker has ended the programs, and cannot connect to this agent.
            Runs.End(found);
            return null;
        }

        // The core may have placed it just before another worker took the name.
        if ((session is { IsGreeted: true } && session.Shape == order.WorkerShape ? NewPlace(session) : found?.Place)
            is not { } place)
        {
            return null;
        }

        WorkerRun run = new(order.Activity, order.Attempt, order.Worker!, place)
        {
            MilliCores = order.Spec.Resources.MilliCores,
            Session = session ?? found?.Session,
            LossReason = found?.LossReason,
        };
        Uses.GetValueOrDefault(place.Grant)?.AddAdopted(order.IsAdopted ? run.MilliCores : 0);
        Runs.Add(run, found);
        Meter.CountBusy(run.Shape.Group, run.MilliCores);
        Uses.GetValueOrDefault(place.Grant)?.HasWorked = true;
        return new RemoteAttempt(this, run, order);
    }

    /// <summary>Why a run's unreachable worker cannot bring it back; null if it may.</summary>
    internal string? GetLossReason(WorkerRun run) => run.LossReason ?? run.Session?.ExitReason
        ?? (grants.Find(run.Place.Grant) is null ? "its token or its allocation has ended"
            : groups.Find(run.Shape.Group) is null ? "its group was removed" : null);

    internal Task<bool> CanMoveAsync(WorkerRun run, CancellationToken cancellationToken) => reader.QueryAsync(
        (core, now) => core.Queries.Workers.CanMove(run.Activity, options.Id, run.Worker, now), cancellationToken);

    /// <summary>Declares a worker gone: its attempts run elsewhere, and it exits if it is connected.</summary>
    /// <returns>False if the name is unknown.</returns>
    internal bool TryGiveUp(string worker)
    {
        const string Why = "an operator has revoked it";
        (WorkerSession? session, WorkerRun[] runs) = (_sessions.GetValueOrDefault(worker), Runs.On(worker));
        session?.Dismiss(Why);
        Array.ForEach(runs, run => run.GiveUp(Why));
        return session is not null || runs.Length > 0;
    }

    /// <summary>Registers a worker. If that succeeds, <see cref="RemoveAsync"/> has to follow.</summary>
    /// <returns>Why it has to try again later, or null.</returns>
    internal string? TryAdd(WorkerSession session)
    {
        lock (_gate)
        {
            if (_isClosed || !_total.Plus(session.Shape.Resources).FitsIn(Core.Views.WorkerOffer.MaxTotal))
            {
                return _isClosed ? "the agent is stopping" : "the agent has a million cores of workers already";
            }

            if (_sessions.GetOrAdd(session.Name, session) is var old && old != session)
            {
                old.IsReplaced |= old.Grant.Id == session.Grant.Id;
                _ = old.IsReplaced && old.Ending.TrySetResult(null);
                return "its last connection is still open";
            }

            _total = _total.Plus(session.Shape.Resources);
        }

        Meter.CountWorker(session.Shape.Group, 1, session.Shape.Resources.MilliCores);
        Log.Connected(logger, session.Name, session.Shape.Group, session.Shape.Resources.Cores);
        _joined.Raise();
        return null;
    }

    /// <summary>Lets the core place work on a worker.</summary>
    internal Task OfferAsync(WorkerSession session) => PostAsync(session.Joined);

    /// <summary>Tells the core of the groups.</summary>
    internal Task OfferAsync(Core.Views.WorkerOffer offer) => PostAsync(new AgentInput.WorkersConfigured(offer));

    /// <summary>Gives a worker no more work.</summary>
    internal Task RetireAsync(WorkerSession session, string why)
    {
        if (session.Retirement is not null)
        {
            return Task.CompletedTask;
        }

        session.Retirement = why;
        Uses.GetValueOrDefault(session.Grant.Id)?.IsEnding = true;
        return PostAsync(new AgentInput.WorkerLeft(session.Name));
    }

    internal async Task RemoveAsync(WorkerSession session, string why)
    {
        session.Retirement ??= why;
        await PostAsync(new AgentInput.WorkerLeft(session.Name));
        lock (_gate)
        {
            _sessions.TryRemove(session.Name, out _);
            _total = _total.Minus(session.Shape.Resources);
        }

        Meter.CountWorker(session.Shape.Group, -1, session.Shape.Resources.MilliCores);
        Log.Left(logger, session.Name, session.Retirement);
    }

    /// <summary>Dismisses the workers whose token has been removed, whatever they run.</summary>
    internal void DismissRevoked()
    {
        foreach (WorkerSession session in Sessions.Where(one => grants.Find(one.Grant.Id) is null))
        {
            session.Dismiss(session.Grant.IsAllocation ? "its allocation has ended" : "its token was revoked");
        }
    }

    /// <summary>Watches for idle workers. When it is canceled it closes all connections.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (int tick = 1; ; tick++)
            {
                Task joined = _joined.Next;
                bool isEmpty = _sessions.IsEmpty && Runs.GetAbsent().Length == 0;
                Stalls.Tick(isLast: isEmpty);
                if (isEmpty || tick % TicksPerSave == 0)
                {
                    Meter.Save();
                }

                await (isEmpty ? joined.WaitAsync(cancellationToken) : Task.CompletedTask);
                Stalls.Tick(isLast: false);
                await Task.Delay(s_tick, time, cancellationToken);
                DismissRevoked();
                await DismissIdleAsync(cancellationToken);
            }
        }
        finally
        {
            lock (_gate)
            {
                _isClosed = true;
            }

            Array.ForEach([.. Sessions], session => session.Ending.TrySetResult(null));
            Meter.Save();
        }
    }

    private RunPlace NewPlace(WorkerSession session)
    {
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        return new RunPlace
        {
            Run = Guid.NewGuid().ToString("N"),
            Grant = session.Grant.Id,
            Process = session.Hello.Process,
            Shape = WorkerCodec.Write(session.Shape),
            BeganMillis = now,
            SuspendedMicros = session.SuspendedMicros,
            EndsMillis = session.RemainingMicros is > 0 and long left ? now + (left / 1000) : 0,
        };
    }

    private async Task DismissIdleAsync(CancellationToken cancellationToken)
    {
        // The core may place a last run on a worker until it has heard of the retirement.
        if (Sessions.Where(one => one.Retirement is not null).ToArray() is [_, ..] retired)
        {
            retired = await reader.QueryAsync(
                (core, _) => Array.FindAll(retired, one => !core.Queries.Workers.Has(one.Name)), cancellationToken);
            Array.ForEach([.. retired.Where(one => one.Attempts == 0)], one => one.Dismiss(one.Retirement!));
        }

        HashSet<string> awaited = [.. Runs.GetAwaited().Select(run => run.Place.Grant)];
        bool IsPermanent(WorkerSession one) => Uses.GetValueOrDefault(one.Grant.Id) is { IsPermanent: true };
        foreach (IGrouping<string, WorkerSession> kept in Sessions.Where(IsPermanent).GroupBy(one => one.Grant.Id))
        {
            Uses.GetValueOrDefault(kept.Key)?.IsIdle =
                !awaited.Contains(kept.Key) && kept.All(one => one.IsIdleTooLong);
        }

        // An allocation is charged for all its nodes until it ends, so its workers leave together.
        foreach (WorkerSession idle in Sessions.Where(one => !IsPermanent(one))
            .GroupBy(one => one.Grant.IsAllocation ? one.Grant.Id : $"/{one.Name}")
            .Where(together => !awaited.Contains(together.Key) && together.All(one => one.IsIdleTooLong))
            .SelectMany(together => together))
        {
            await RetireAsync(idle, "it was idle");
        }
    }

    // A closed mailbox means that the agent is ending.
    private async Task PostAsync(AgentInput input) => await mailbox.PostAsync(input, CancellationToken.None).AsTask()
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>What the workers of an allocation have done.</summary>
    internal sealed class AllocationUse
    {
        private int _adopted;

        /// <summary>Whether it is now one of its group's minimum, and so stays without work.</summary>
        internal bool IsPermanent { get; set; }

        internal bool HasWorked { get; set; }

        /// <summary>What the runs hold that an earlier process of the agent has left there.</summary>
        internal int AdoptedMilliCores => _adopted;

        /// <summary>Whether they stay only because the allocation is permanent.</summary>
        internal bool IsIdle { get; set; }

        /// <summary>Whether one has left in order, so that the others are not expected back.</summary>
        internal bool IsEnding { get; set; }

        /// <summary>By when they are back from a suspension of their job; the maximum while that lasts.</summary>
        internal DateTimeOffset BackBy { get; private set; }

        internal void OnListed(bool isSuspended, DateTimeOffset now) =>
            BackBy = isSuspended ? DateTimeOffset.MaxValue : new[] { BackBy, now + WorkerWait.RedialTime }.Min();

        internal void AddAdopted(int milliCores) => Interlocked.Add(ref _adopted, milliCores);
    }
}
