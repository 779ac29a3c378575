using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Core.Messages;

namespace Swarm.Agent.Workers.Pool;

/// <summary>This agent's connected workers. It tells the core of them, and dismisses those that are idle.</summary>
internal sealed class WorkerPool(
    AgentOptions options,
    WorkerGrants grants,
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

    internal DataFabric Fabric => fabric;

    internal TimeProvider Time => time;

    internal IEnumerable<WorkerSession> Sessions => _sessions.Select(one => one.Value);

    /// <summary>The attempts that wait for their worker's call, by ticket.</summary>
    internal ConcurrentDictionary<string, AttemptCall> Calls { get; } = [];

    /// <summary>What the workers of each allocation have done, by its name.</summary>
    internal ConcurrentDictionary<string, AllocationUse> Uses { get; } = [];

    internal CoreHourMeter Meter { get; } = new(Path.Combine(options.State, "workers", "core-hours.json"), time);

    /// <summary>The agent's own variables, which no worker gets. An older worker needs to be told the locale.</summary>
    internal IReadOnlyDictionary<string, string> InheritedVariables =>
        field ??= RunEnvironment.Read(options.Execution, [])
            .Where(one => one is not { Key: "LANG", Value: RunEnvironment.Locale }).ToDictionary();

    /// <returns>Null if the worker has left.</returns>
    internal IWorkerLease? Lease(RunOrder order)
    {
        // The core may have placed it just before another worker took the name.
        if (_sessions.GetValueOrDefault(order.Worker!) is not { } session || session.Shape != order.WorkerShape)
        {
            return null;
        }

        session.Count(1, order.Spec.Resources.MilliCores);
        Meter.CountBusy(session.Shape.Group, order.Spec.Resources.MilliCores);
        Uses.GetValueOrDefault(session.Grant.Id)?.HasWorked = true;
        return new RemoteAttempt(this, session, order);
    }

    internal void OnEnded(WorkerSession session, RunOrder order)
    {
        session.Count(-1, order.Spec.Resources.MilliCores);
        Meter.CountBusy(session.Shape.Group, -order.Spec.Resources.MilliCores);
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
                _ = old.Grant.Id == session.Grant.Id && old.Ending.TrySetResult(null);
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
            session.Ending.TrySetResult(
                session.Grant.IsAllocation ? "its allocation has ended" : "its token was revoked");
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
                if (_sessions.IsEmpty || tick % TicksPerSave == 0)
                {
                    Meter.Save();
                }

                await (_sessions.IsEmpty ? joined.WaitAsync(cancellationToken) : Task.CompletedTask);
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

    private async Task DismissIdleAsync(CancellationToken cancellationToken)
    {
        // The core may place a last run on a worker until it has heard of the retirement.
        if (Sessions.Where(one => one.Retirement is not null).ToArray() is [_, ..] retired)
        {
            retired = await reader.QueryAsync(
                (core, _) => Array.FindAll(retired, one => !core.Queries.Workers.Has(one.Name)), cancellationToken);
            Array.ForEach([.. retired.Where(one => one.Attempts == 0)], one => one.Ending.TrySetResult(one.Retirement));
        }

        foreach (IGrouping<string, WorkerSession> kept in
            Sessions.Where(one => one.Grant.IsPermanent).GroupBy(one => one.Grant.Id))
        {
            Uses.GetValueOrDefault(kept.Key)?.IsIdle = kept.All(one => one.IsIdleTooLong);
        }

        // An allocation is charged for all its nodes until it ends, so its workers leave together.
        foreach (WorkerSession idle in Sessions.Where(one => !one.Grant.IsPermanent)
            .GroupBy(one => one.Grant.IsAllocation ? one.Grant.Id : $"/{one.Name}")
            .Where(together => together.All(one => one.IsIdleTooLong)).SelectMany(together => together))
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
        internal bool HasWorked { get; set; }

        /// <summary>Whether they stay only because the allocation is permanent.</summary>
        internal bool IsIdle { get; set; }

        /// <summary>Whether one has left in order, so that the others are not expected back.</summary>
        internal bool IsEnding { get; set; }
    }
}
