using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Workers;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Runs;

/// <summary>
/// This agent's runs: those that are queued, those that are running, and results that are not yet in the log. Resources
/// are reserved before a run starts and freed when it ends.
/// </summary>
internal sealed partial class LocalRunQueue(
    CoreSettings settings, ReplicatedState state, AppendTracker appends, WorkAuthorizer authorizer, WorkerTable workers)
{
    private const int MaxResults = 512;
    private const int MinBacklogShare = 8;

    // Results that nothing waits for are collected this long while brief runs are queued. An entry costs a synchronous
    // write and a wake-up of every agent.
    private const long LingerMicros = 50_000;

    private readonly SortedDictionary<ActivityId, Run> _runs = [];
    private readonly RunBatcher _batcher = new();
    private readonly List<Run> _queue = [];
    private readonly List<RunResult> _results = [];
    private readonly SortedDictionary<long, List<RunResult>> _sent = [];

    // Ended runs whose result may make more urgent work ready, until the log has that result.
    private readonly Dictionary<(ActivityId, Attempt), Resources> _unconfirmed = [];
    private ResourceSum _withheld;
    private Resources _used = new(0);
    private ResourceSum _queued;
    private long _meanMicros = settings.UnknownRunMicros;
    private Resources _reserved = new(0);
    private Instant _lingersUntil;
    private Instant _reportsFrom;
    private (long Number, List<RunReport> Reports)? _lastProgress;

    /// <summary>Whether the moving average of recent run times is within the prefetch time.</summary>
    internal bool AreRunsBrief => _meanMicros <= settings.AheadMicros;

    /// <summary>Whether many brief runs are queued, and no activity waits for a result.</summary>
    internal bool HasBriefBacklog => AreRunsBrief && _queue.Count >= MinBacklogShare && _unconfirmed.Count == 0;

    // The work to prefetch in order to hide decision latency, if runs stay as short as the recent ones. A stalled agent
    // adds nothing to its queue, but still offers the free cores that its queued runs cannot use.
    private long PrefetchMilliCores => _isStalled ? QueuedMilliCores()
        : Math.Min(settings.MaxAhead, Lanes * settings.AheadMicros / Math.Max(1, _meanMicros)) * 1000;

    // The search ends at the last started run, which is usually ahead of a long queue.
    private IEnumerable<Run> OnOwnCores => _runs.Values.Where(run => run.State != ActivityState.Assigned)
        .Take(_runs.Count - _queue.Count).Where(run => run.IsOnOwnCores);

    private int Lanes => Math.Max(1, settings.Capabilities.Resources.MilliCores / 1000);

    internal WorkerTable Workers => workers;

    internal KeptCores Kept { get; } = new(state);

    /// <summary>The number of started runs.</summary>
    internal int Running => _runs.Count - Queued;

    /// <summary>The number of queued runs.</summary>
    internal int Queued => _queue.Count + CountWaitingJobs() + _waitingCalls.Count;

    /// <summary>The resources of the runs on the agent's own cores.</summary>
    internal Resources Used => _used;

    /// <summary>What neither running nor queued activities need; negative where the queue exceeds it.</summary>
    internal ResourceSum Free => new ResourceSum(
            -_queued.MilliCores, -_queued.MemoryBytes - _withheld.MemoryBytes, -_queued.Gpus - _withheld.Gpus)
        .Plus(settings.Capabilities.Resources).Minus(_used);

    /// <summary>Whether the budget differs for long work.</summary>
    internal bool DependsOnLength => PrefetchMilliCores > 0 || _withheld.MilliCores > 0;

    /// <summary>All runs with their state and its start time, for status output.</summary>
    internal IEnumerable<(ActivityId Activity, Attempt Attempt, ActivityState State, Instant Since)> Held =>
        _runs.Values.Select(run => (run.Order.Activity, run.Order.Attempt, run.State, run.Since));

    /// <summary>Whether all runs have ended and their results are in the log.</summary>
    internal bool IsIdle => _runs.Count == 0 && !HasResults;

    /// <summary>Whether some results are not yet in the log.</summary>
    internal bool HasResults => _results.Count > 0 || _sent.Count > 0;

    /// <summary>
    /// How much more work to accept: the free cores, plus enough prefetch to stay busy during the next decision.
    /// </summary>
    /// <param name="isForLongWork">
    /// Whether long activities are next. They are not prefetched, and do not use the cores of a run whose successors
    /// are about to become ready.
    /// </param>
    /// <param name="briefShare">This agent's share of the ready activities that are known to be brief.</param>
    internal int BudgetMilliCores(bool isForLongWork, int briefShare)
    {
        if (_reserved.MilliCores > 0)
        {
            return 0;
        }

        long ahead = isForLongWork ? -_withheld.MilliCores : PrefetchMilliCores;
        if (!isForLongWork && !_isStalled && AreRunsBrief && briefShare >= MinBacklogShare)
        {
            // A backlog is taken in large portions, each when the last is half done. The portions shrink with the
            // backlog, so the agents still finish together.
            long deep = Math.Min(CoreSettings.BacklogFactor * ahead, 1000L * Math.Min(settings.MaxAhead, briefShare));
            ahead = Math.Max(ahead, deep);
            if (2 * QueuedMilliCores() > ahead)
            {
                return 0;
            }
        }

        return (int)(settings.Capabilities.Resources.MilliCores + ahead - _used.MilliCores - QueuedMilliCores());
    }

    /// <summary>Starts a trial placement on this agent and its workers, after the queued runs.</summary>
    internal TrialPlacement BeginTrial(bool isForLongWork, KeptCores.Plan kept, Instant now)
    {
        Resources ahead = new((isForLongWork ? 0 : (int)PrefetchMilliCores) - kept.Idle);
        TrialPlacement trial = workers.BeginTrial(settings.Capabilities.Resources.Plus(ahead).Minus(_used), now);
        Array.ForEach(kept.OnWorkers ?? [], one => trial.Withhold(one.Worker, new Resources(one.MilliCores)));
        foreach (Run run in _queue.Where(run => run.Order.Reuse is null))
        {
            trial.TryPlace(DemandOf(run));
        }

        return trial;
    }

    private WorkerDemand DemandOf(Run run) =>
        workers.DemandOf(state.Ledger.Find(run.Order.Activity.Campaign)!, run.Order.Activity.Index);

    // A run that waits for memory or a GPU does not count against the cores.
    private long QueuedMilliCores() => _used.MemoryBytes == 0 && _used.Gpus == 0 ? _queued.MilliCores
        : _queue.Select(run => run.Order.Spec.Resources).Where(HasRoomFor).Sum(needs => (long)needs.MilliCores);

    /// <summary>When the cores become free, counting the started runs and then the queue in order.</summary>
    internal LaneSchedule LanesAt(Instant now)
    {
        LaneSchedule lanes = new(settings.Capabilities.Resources.MilliCores);
        foreach (Run run in OnOwnCores)
        {
            lanes.Take(run.Order.Spec.Resources.MilliCores, run.RemainingMicros(now));
        }

        foreach (Run run in _queue)
        {
            lanes.Take(run.Order.Spec.Resources.MilliCores, run.ExpectedMicros);
        }

        return lanes;
    }

    /// <summary>When the running and queued activities release their resources.</summary>
    internal ResourceTimeline TimelineAt(Instant now)
    {
        ResourceTimeline timeline = new(settings.Capabilities.Resources);
        foreach (Run run in OnOwnCores)
        {
            timeline.Add(run.Order.Spec.Resources, run.ExpectedMicros, Math.Max(0, now.Since(run.Since)));
        }

        foreach (Run run in _queue)
        {
            Resources needs = run.Order.Spec.Resources;
            timeline.Add(needs, timeline.WindowFor(needs).StartMicros + run.ExpectedMicros, 0);
        }

        return timeline;
    }

    // Whether the running activities leave the memory and accelerators for another.
    private bool HasRoomFor(Resources needs)
    {
        Resources free = settings.Capabilities.Resources.Minus(_used);
        return (needs.MemoryBytes == 0 || (needs.MemoryBytes <= free.MemoryBytes && _reserved.MemoryBytes == 0))
            && (needs.Gpus == 0 || (needs.Gpus <= free.Gpus && _reserved.Gpus == 0));
    }

    private static Resources LackingIn(Resources free, Resources needs) => new(
        needs.MilliCores > free.MilliCores ? 1 : 0,
        needs.MemoryBytes > free.MemoryBytes ? 1 : 0,
        needs.Gpus > free.Gpus ? 1 : 0);

    private bool IsReserved(Resources needs) => _reserved.MilliCores > 0 || !HasRoomFor(needs);

    /// <summary>Queues an assignment.</summary>
    internal void Add(ActivityId activity, Attempt attempt, Instant now, Outbox outbox)
    {
        // A call of a service can lose its turn and get the next in one entry.
        if (_turns.Count > 0 && _runs.TryGetValue(activity, out Run? old) && old.Order.Spec.Service is { IsCall: true })
        {
            OnClosed(activity, old.Order.Attempt, accepted: false, outbox);
        }

        Run run = Create(activity, attempt, now);
        if (run.IsClusterJob)
        {
            return;
        }

        Kept.OnAssigned(run.Order);
        if (JoinTurns(run))
        {
            _waitingCalls.Add(run);
        }
        else
        {
            Enqueue(run);
        }
    }

    private void Enqueue(Run run)
    {
        // A reuse check or a call of a service needs no resources, so it waits for no other run.
        _queue.Insert(run.Order.Spec.Resources.MilliCores > 0 ? _queue.Count : 0, run);
        _queued = _queued.Plus(run.Order.Spec.Resources);
    }

    private Run Create(ActivityId activity, Attempt attempt, Instant now)
    {
        CampaignRecord campaign = state.Ledger.Find(activity.Campaign)!;
        long expected =
            state.History.ExpectedMicros(campaign.Graph, activity.Index, settings.Capabilities.SpeedPermille);
        RunOrder order = campaign.OrderOf(activity.Index, attempt, state.View) with
        {
            MayLogValue = state.Views.Protocol >= ProtocolVersion.LoggedValues && campaign.HasRoomForValues,
            Resumed = state.Ledger.Finder.FindElements(campaign, activity.Index),
            Sizer = state.Ledger.AgentSizerOf(campaign, activity.Index),
            KnownInputBytes = campaign.Sizes.InputBytesOf(activity.Index),
        };
        Run run = _runs[activity] = new Run(order, expected)
        {
            Since = now,
            ReportedAt = now,
            IsClusterJob = campaign.Activities[activity.Index].IsClusterJob,
        };
        if (run.IsClusterJob)
        {
            _jobs.Add(run);
        }

        return run;
    }

    private void Start(Run run, RunOrder order, Instant now, Outbox outbox)
    {
        // A campaign's program only waits for its steps, which may need all cores.
        run.IsParked = order.Spec.Steers is not null;
        _used = run.IsOnOwnCores ? _used.Plus(order.Spec.Resources) : _used;
        run.State = ActivityState.StagingIn;
        run.Since = now;
        if (run.Worker is { } worker)
        {
            workers.OnStarted(worker, order.Activity);
            order = order with { Worker = worker.Name, WorkerShape = worker.Shape };
        }

        outbox.Add(new Effect.Run(order));
    }

    /// <summary>
    /// Starts the queued runs that fit, in FIFO order, and releases those that this agent may not run. Later runs may
    /// backfill past a blocked run for max(its expected run time, 30 s); then the resources that it lacks are reserved.
    /// </summary>
    internal void StartWhatFits(MemberKey self, Instant now, Outbox outbox)
    {
        SubmitJobs(self, now, outbox);
        _reserved = new Resources(0);
        for (int i = 0; i < _queue.Count;)
        {
            Run run = _queue[i];
            if (FindLeavingService(run) is { } service)
            {
                // Until the service has left, the log would only send the call here again.
                if (service.State.IsOpen() && service.Holder == self)
                {
                    i++;
                }
                else
                {
                    Release(run, ErrorCode.Draining, "its service moves");
                }

                continue;
            }

            Resources needs = run.Order.Spec.Resources;
            Resources free = settings.Capabilities.Resources.Minus(_used);
            bool suitsAgent = run.Order.Reuse is not null || workers.SuitsAgent(run.Order.Activity, run.Order.Spec);
            if ((!suitsAgent || !needs.FitsIn(free) || IsReserved(needs)) && !TryTakeWorker(run, now))
            {
                if (!suitsAgent && !workers.CouldRun(DemandOf(run), now))
                {
                    Release(run, ErrorCode.JobLost, "the workers that could run it have left");
                    continue;
                }

                i++;
                if (free.MilliCores <= 0 && !workers.HasFreeCores && suitsAgent)
                {
                    return;
                }

                if (suitsAgent && now.Since(run.Since) > Math.Max(CoreSettings.MaxBackfillMicros, run.ExpectedMicros))
                {
                    _reserved = _reserved.Plus(LackingIn(free, needs));
                }

                continue;
            }

            CampaignRecord campaign = state.Ledger.Find(run.Order.Activity.Campaign)!;
            long brokerMicros = state.Clock.EstimateMicros(now);
            if (authorizer.GetRefusalReason(
                campaign, run.Order.Activity.Index, self.Agent, brokerMicros) is { } refusal)
            {
                Release(run, ErrorCode.NotAllowed, refusal);
                continue;
            }

            if (run.Worker is { } worker && workers.Refuse(worker, campaign, run.Order.Activity.Index) is { } failure)
            {
                End(run, failure);
                continue;
            }

            _queue.RemoveAt(i);
            _queued = _queued.Minus(needs);
            _startedAt = run.Order.Reuse is null ? now : _startedAt;
            Start(run, run.Order, now, outbox);
        }
    }

    private bool TryTakeWorker(Run run, Instant now)
    {
        if (!workers.HasFreeCores || run.Order.Reuse is not null)
        {
            return false;
        }

        WorkerDemand demand = DemandOf(run);
        run.Worker = workers.TryTake(demand, now);
        run.Reserved = run.Worker is { } worker ? demand.NeedsOn(worker.Shape) : null;
        return run.Worker is not null;
    }

    /// <summary>Has the inputs of the next waiting runs fetched, as many as there are cores.</summary>
    internal void PrefetchInputs(MemberKey self, Instant now, Outbox outbox)
    {
        for (int i = 0; i < Math.Min(Lanes, _queue.Count); i++)
        {
            if (_queue[i] is { IsPrefetched: false, Order: { Reuse: null, Spec.Inputs.Count: > 0 } order } run)
            {
                run.IsPrefetched = true;
                CampaignRecord campaign = state.Ledger.Find(order.Activity.Campaign)!;
                long brokerMicros = state.Clock.EstimateMicros(now);
                if (authorizer.GetRefusalReason(campaign, order.Activity.Index, self.Agent, brokerMicros) is null)
                {
                    outbox.Add(new Effect.Prefetch(order));
                }
            }
        }
    }

    /// <summary>Records a run's progress.</summary>
    /// <returns>Whether its inputs were measured, which may free memory.</returns>
    internal bool OnAdvanced(RunReport report)
    {
        if (report.Used is not null)
        {
            OnStopped(report.Activity, report.Attempt, report.Used);
        }
        else if (Find(report.Activity, report.Attempt) is { } run)
        {
            run.State = report.State;
            run.Note = new StatusNote(report.Note, report.Facts);
            run.Checkpoint = report.Checkpoint ?? run.Checkpoint;
            if (report.InputBytes > 0 && run.InputBytes == 0)
            {
                OnMeasured(run, report.InputBytes);
                return true;
            }
        }

        return false;
    }

    // The run has reserved its declared memory so far. Its executor derives the same limits from the order.
    private void OnMeasured(Run run, long inputBytes)
    {
        (RunOrder order, ActivitySpec sized) = (run.Order, run.Order.SizedFor(inputBytes));
        Resources spare = order.Spec.Resources.Minus(sized.Resources);
        run.InputBytes = inputBytes;
        run.ExpectedMicros = state.History.ExpectedMicros(
            order.Graph, order.Activity.Index, settings.Capabilities.SpeedPermille, measuredBytes: inputBytes);
        if (order.Sizer is null || run.IsParked || run.IsClusterJob)
        {
            return;
        }

        run.Order = order with { Adjusted = sized };
        run.Reserved = run.Reserved?.Minus(spare);
        if (run.Worker is { } worker)
        {
            workers.Release(worker, spare);
        }
        else
        {
            _used = _used.Minus(spare);
        }
    }

    /// <summary>Records that a run's programs have ended.</summary>
    internal void OnStoring(ActivityId activity, Attempt attempt) => Find(activity, attempt)?.IsStoring = true;

    /// <summary>Frees the resources of a run that only waits.</summary>
    internal void OnParked(ActivityId activity, Attempt attempt)
    {
        if (Find(activity, attempt) is { IsParked: false, State: not ActivityState.Assigned } run)
        {
            FreeResources(run);
            (run.IsParked, run.IsStoring) = (true, true);
        }
    }

    /// <summary>Records a run's result, unless its attempt is no longer assigned to this agent.</summary>
    internal void OnEnded(RunResult result, Instant now, Outbox outbox)
    {
        if (Find(result.Activity, result.Attempt) is not { } run)
        {
            OnStopped(result);
            outbox.Observe(new AgentEvent.ResultRefused(result.Activity, result.Attempt));
            outbox.Add(new Effect.Discard(result.Activity, result.Attempt));
            return;
        }

        Remove(run);
        if (result.Outcome is ActivityOutcome.Succeeded)
        {
            PassTurn(result.Activity);
        }

        _results.Add(run.Order.Reuse is null ? workers.Review(run.Worker, result, run.Since, now) : result);
        if (run.Worker is { } worker)
        {
            workers.OnEnded(worker, result, now);
        }

        if (!run.IsClusterJob)
        {
            Kept.OnEnded(run.Order, run.Worker?.Name, now);
        }

        if (run.Worker is not null || run.IsClusterJob)
        {
            return;
        }

        if (run.Order.Spec.Limits.Count > 0 || MayMakeWorkReady(run.Order))
        {
            _unconfirmed[(result.Activity, result.Attempt)] = run.Order.Spec.Resources;
            _withheld = _withheld.Plus(run.Order.Spec.Resources);
        }

        if (result.Outcome is ActivityOutcome.Succeeded { Figures.IsReused: false } succeeded
            && run.Order.Spec.Service is null)
        {
            _meanMicros += (succeeded.Figures.RunMicros - _meanMicros) / 8;
        }
    }

    /// <summary>Handles an attempt of this agent that the log closed.</summary>
    internal void OnClosed(ActivityId activity, Attempt attempt, bool accepted, Outbox outbox, bool wasAbsent = false)
    {
        if (Find(activity, attempt) is { } run)
        {
            if (run.State != ActivityState.Assigned)
            {
                string reason = wasAbsent && run.Worker is null
                    ? Removed : "the attempt is no longer assigned to this agent";
                outbox.Add(new Effect.Cancel(activity, attempt, reason) { LeavesJobs = wasAbsent });
            }

            Remove(run);
        }

        if (_unconfirmed.Remove((activity, attempt), out Resources? withheld))
        {
            _withheld = _withheld.Minus(withheld);
        }

        Forget(activity, attempt);
        if (!_runs.ContainsKey(activity))
        {
            PassTurn(activity);
        }

        outbox.Add(accepted ? new Effect.Publish(activity, attempt) : new Effect.Discard(activity, attempt));
    }

    /// <summary>Appends pending results and progress reports.</summary>
    internal void Report(MemberKey self, Instant now, Outbox outbox)
    {
        if (_results.Count > 0 && !MayLinger(now) && !appends.IsInFlight(new AppendKey(AppendPurpose.Results), now))
        {
            _lingersUntil = now.Plus(LingerMicros);
            List<RunResult> batch = _batcher.Take(_results.Take(MaxResults));
            LogEntry.Finished entry = new(self, [.. batch.Select(ForLog)]);
            long number = appends.TryAppend(new AppendKey(AppendPurpose.Results), entry, now, outbox);
            if (number > 0)
            {
                _results.RemoveRange(0, batch.Count);
                _sent[number] = batch;
            }
        }

        ReportProgress(self, now, outbox);
        ReportUsage(self, now, outbox);
    }

    /// <summary>Handles the broker's response. Results that were not stored are sent again.</summary>
    internal void OnAppendCompleted(long number, AppendOutcome outcome)
    {
        OnUsageAnswered(number, outcome);
        bool isTooLarge = outcome is AppendOutcome.Refused { IsTooLarge: true };
        if (isTooLarge && _lastProgress is var (last, reports) && last == number)
        {
            OnProgressTooLarge(reports);
        }

        if (outcome is not AppendOutcome.Stored && _sent.Remove(number, out List<RunResult>? results))
        {
            results = isTooLarge ? [.. _batcher.OnTooLarge(results, [])] : results;
            _results.InsertRange(0, results);
        }
    }

    /// <summary>Releases the runs that have not started.</summary>
    internal void ReleaseQueued(string reason)
    {
        foreach (Run run in _queue.Concat(WaitingJobs).ToArray())
        {
            Release(run, ErrorCode.Draining, reason);
        }
    }

    // The readers of a fan-in also wait for the last queued run, so its other results can share log entries.
    private bool MayMakeWorkReady(RunOrder ended) => ended.Graph.Children(ended.Activity.Index) is [_, ..] children
        && !(AreRunsBrief && _queue is [.., { Order: var last }] && last.Activity.Campaign == ended.Activity.Campaign
            && children.SequenceEqual(last.Graph.Children(last.Activity.Index)));

    private bool MayLinger(Instant now) =>
        now < _lingersUntil && ((AreRunsBrief && _queue.Count > 0) || HasCallBacklog) && _unconfirmed.Count == 0
        && _results.TrueForAll(result => result.Outcome is ActivityOutcome.Succeeded);

    private void Release(Run run, ErrorCode code, string reason) =>
        End(run, new ActivityOutcome.Released(code, reason));

    private void End(Run run, ActivityOutcome outcome)
    {
        Remove(run);
        _results.Add(new RunResult(run.Order.Activity, run.Order.Attempt, outcome));
    }

    private void ReportProgress(MemberKey self, Instant now, Outbox outbox)
    {
        if (now < _reportsFrom || appends.IsInFlight(new AppendKey(AppendPurpose.Progress), now))
        {
            return;
        }

        // Workers may have thousands of runs, which are too many to look at after each input.
        _reportsFrom = workers.IsEmpty ? default : now.Plus(4 * LingerMicros);
        List<RunReport> due = [];
        foreach (Run run in _runs.Values)
        {
            bool hasChanged = run.Reported < run.State && now.Since(run.Since) >= settings.ReportAfterMicros;
            long silent = now.Since(run.ReportedAt);
            hasChanged |= run.ReportedNote != run.Note && silent >= settings.NoteMicros;
            hasChanged |= !ReferenceEquals(run.Checkpoint, run.ReportedCheckpoint);
            bool isDue = run.IsReportDue || (silent >= settings.ProgressMicros && !MayStaySilent(run));
            if (due.Count < MaxResults && (hasChanged || isDue))
            {
                ActivityState shown = run is { IsStoring: true, Reported: ActivityState.Running }
                    ? ActivityState.StagingIn : run.State;
                due.Add(new RunReport(run.Order.Activity, run.Order.Attempt, shown, run.Note)
                {
                    Checkpoint = run.Checkpoint,
                    InputBytes = run.InputBytes,
                }.For(state.Views.Protocol));
            }
        }

        if (due.Count == 0)
        {
            return;
        }

        List<RunReport> reports = _batcher.Take(due, []);
        foreach (Run run in reports.Select(report => _runs[report.Activity]))
        {
            run.Reported = run.State;
            run.ReportedNote = run.Note;
            run.ReportedAt = now;
            run.IsReportDue = false;
            run.ReportedCheckpoint = run.Checkpoint;
        }

        LogEntry.Running entry = new(self, [.. reports.Select(ForLog)]);
        _lastProgress = (appends.TryAppend(new AppendKey(AppendPurpose.Progress), entry, now, outbox), reports);
    }

    // Thousands of parked runs may wait for a weekend.
    private bool MayStaySilent(Run run) => run is { IsParked: true, Order.Activity: var activity }
        && state.Ledger.Find(activity.Campaign)!.Activities[activity.Index].DeadlineMicros - state.WorkMicros
            > 2 * state.Limits.ProgressWaitMicros;

    // The reports are sent again in smaller entries. A single one is sent without its checkpoint.
    private void OnProgressTooLarge(List<RunReport> reports)
    {
        _batcher.OnTooLarge([], reports);
        foreach (Run run in reports.Select(report => Find(report.Activity, report.Attempt)).OfType<Run>())
        {
            run.ReportedAt = default;
            run.ReportedCheckpoint = null;
            run.Checkpoint = reports.Count > 1 ? run.Checkpoint : null;
        }
    }

    private Run? Find(ActivityId activity, Attempt attempt) =>
        _runs.TryGetValue(activity, out Run? run) && run.Order.Attempt == attempt ? run : null;

    private void Forget(ActivityId activity, Attempt attempt)
    {
        _results.RemoveAll(result => result.Activity == activity && result.Attempt == attempt);
        foreach ((long number, List<RunResult> results) in _sent.ToArray())
        {
            results.RemoveAll(result => result.Activity == activity && result.Attempt == attempt);
            if (results.Count == 0)
            {
                _sent.Remove(number);
            }
        }
    }

    private void Remove(Run run)
    {
        _runs.Remove(run.Order.Activity);
        _waitingCalls.Remove(run);
        if (run.IsClusterJob)
        {
            _jobs.Remove(run);
        }

        if (run.State == ActivityState.Assigned && _queue.Remove(run))
        {
            _queued = _queued.Minus(run.Order.Spec.Resources);
        }

        if (!run.IsParked)
        {
            FreeResources(run);
        }
    }

    private void FreeResources(Run run)
    {
        if (run.Worker is { } worker)
        {
            workers.Release(worker, run.Reserved ?? run.Order.Spec.Resources);
        }
        else if (run.State != ActivityState.Assigned && !run.IsClusterJob)
        {
            _used = _used.Minus(run.Order.Spec.Resources);
        }
    }

    /// <summary>One run.</summary>
    private sealed class Run(RunOrder order, long expectedMicros)
    {
        internal RunOrder Order { get; set; } = order;

        /// <summary>The attempt that it serves: its order's, or a later one that has continued it.</summary>
        internal Attempt Attempt { get; set; } = order.Attempt;

        internal long ExpectedMicros { get; set; } = expectedMicros;

        internal ActivityState State { get; set; } = ActivityState.Assigned;

        internal Instant Since { get; set; }

        internal WorkerNode? Worker { get; set; }

        /// <summary>What it has taken of that worker; null if it was adopted with its own needs.</summary>
        internal Resources? Reserved { get; set; }

        internal bool IsClusterJob { get; init; }

        internal bool IsOnOwnCores => Worker is null && !IsParked && !IsClusterJob;

        internal bool IsPrefetched { get; set; }

        internal bool IsStoring { get; set; }

        internal bool IsParked { get; set; }

        internal bool IsReportDue { get; set; }

        internal StatusNote Note { get; set; } = StatusNote.None;

        internal StatusNote ReportedNote { get; set; } = StatusNote.None;

        internal ActivityState Reported { get; set; } = ActivityState.Assigned;

        internal Instant ReportedAt { get; set; }

        internal SavedCheckpoint? Checkpoint { get; set; }

        internal SavedCheckpoint? ReportedCheckpoint { get; set; }

        /// <inheritdoc cref="RunReport.InputBytes"/>
        internal long InputBytes { get; set; }

        /// <summary>
        /// The expected remaining run time. It is at least a quarter of the elapsed time, so that the scheduler does
        /// not wait for a hung run.
        /// </summary>
        internal long RemainingMicros(Instant now)
        {
            long ran = Math.Max(0, now.Since(Since));
            return Math.Max(ExpectedMicros - ran, ran / 4);
        }
    }
}
