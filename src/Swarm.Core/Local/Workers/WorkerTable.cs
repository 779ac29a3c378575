using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Workers;

/// <summary>This agent's workers. It places runs on them, and keeps the log's offer up to date.</summary>
/// <param name="markKept">Marks an activity as staying at the site if it may handle data that does.</param>
internal sealed class WorkerTable(
    CoreSettings settings,
    ReplicatedState state,
    AppendTracker appends,
    Func<CampaignGraph, ActivitySpec, ActivitySpec> markKept)
{
    // The workers of one job connect within moments, and share an entry.
    private const long OfferPaceMicros = 200_000;

    // A broken node is free again at once, and would otherwise draw all the waiting work.
    private const long PauseMicros = 30_000_000;
    private const int MaxMoves = 3;
    private const int MaxFailed = 1 << 16;

    private readonly Dictionary<string, WorkerNode> _nodes = [];
    private readonly Dictionary<ActivityId, Dictionary<WorkerNode, Instant>> _failed = [];
    private readonly SortedSet<WorkerNode> _open = new(Comparer<WorkerNode>.Create((a, b) => a.Rank.CompareTo(b.Rank)));
    private readonly Dictionary<(ActivityId, Attempt), WorkerNode> _found = [];
    private readonly LongRuns _long = new();
    private readonly CrowdedRuns _crowded = new();

    // By name, because runs outlive the connection that a node stands for.
    private readonly Dictionary<string, Resources> _taken = [];
    private IReadOnlyList<WorkerShape> _configured = [];
    private WorkerOffer? _offer;
    private TrialPlacement? _lastTrial;
    private Instant _offersFrom;
    private long _joined;

    /// <summary>Whether all work goes to the agent's own cores for now.</summary>
    internal bool IsEmpty => _nodes.Count == 0;

    internal bool HasFreeCores => _open.Count > 0;

    internal int FreeMilliCores => _open.Sum(node => node.Free.MilliCores);

    private BadHosts Bad => field ??= new BadHosts(state.Ledger, _nodes.Values);

    private LongSteps Steps => field ??= new LongSteps(state.Ledger);

    internal bool Has(string name) => _nodes.ContainsKey(name);

    internal bool HasSuspects(CampaignId campaign) => Bad.HasSuspects(campaign);

    /// <summary>Takes the current groups. The shapes of the workers that were started by hand stay.</summary>
    internal void OnConfigured(WorkerOffer offer)
    {
        WorkerShape[] joined = [.. _offer?.Shapes.Except(_configured) ?? []];
        _configured = [.. offer.Shapes.Where(shape => !joined.Any(other => other.Covers(shape)))];
        _offer = offer with
        {
            Shapes = [.. _configured.Concat(joined).Take(WorkerOffer.MaxShapes)],
            Total = _offer?.Total ?? offer.Total,
        };
    }

    internal void OnJoined(AgentInput.WorkerJoined joined, Instant now)
    {
        OnLeft(joined.Name);
        Bad.OnJoined(_nodes[joined.Name] = new WorkerNode(joined, ++_joined, now));
        SetTaken(joined.Name, TakenOn(joined.Name));
        _offer ??= new WorkerOffer([], new Resources(0), IsExclusive: false);
        _offer = _offer with { Total = _offer.Total.Plus(joined.Shape.Resources) };

        // A group with a lifetime starts workers only for what its own shape fits, so it must promise no more.
        if (joined.Shape.LifetimeMicros == 0 && !_offer.Shapes.Any(shape => shape.Covers(joined.Shape)))
        {
            WorkerShape[] shapes = [.. _offer.Shapes.Where(shape => !joined.Shape.Covers(shape)), joined.Shape];
            _offer = shapes.Length <= WorkerOffer.MaxShapes ? _offer with { Shapes = shapes } : _offer;
        }
    }

    internal void OnLeft(string name)
    {
        if (_nodes.Remove(name, out WorkerNode? node))
        {
            _open.Remove(node);
            _offer = _offer! with { Total = _offer.Total.Minus(node.Shape.Resources) };
        }
    }

    /// <summary>Notes a run that an earlier process left on a worker, which need not be connected.</summary>
    internal void OnRunFound(AgentInput.WorkerRunFound found, Instant now) => _found[(found.Activity, found.Attempt)] =
        new WorkerNode(new AgentInput.WorkerJoined(found.Name, found.Shape, 0), ++_joined, now);

    /// <summary>Takes the resources of a run that was found on a worker; null if it was not.</summary>
    internal WorkerNode? Adopt(ActivityId activity, Attempt attempt, Resources needs)
    {
        if (_found.Remove((activity, attempt), out WorkerNode? node))
        {
            SetTaken(node.Name, TakenOn(node.Name).Plus(needs));
        }

        return node;
    }

    /// <summary>Whether this agent could run an activity without a worker: itself, on another or a new one.</summary>
    internal bool CouldRunWithout(string worker, WorkerDemand demand, Instant now) =>
        (demand.SuitsAgent && demand.Needs.FitsIn(settings.Capabilities.Resources))
        || _offer?.Shapes.Any(shape => shape.LifetimeMicros > 0 && shape.CanRun(demand.Owner, demand.Spec)) == true
        || _nodes.Values.Any(node => node.Name != worker && node.CouldRun(demand with { FailedOn = null }, now));

    /// <summary>Appends the offer if the log has another.</summary>
    internal void Offer(MemberKey self, Instant now, Outbox outbox)
    {
        Bad.Now = now;
        if (_offer is not null && now >= _offersFrom && state.Views.Protocol >= ProtocolVersion.Workers
            && _offer.AsKnownIn(state.Views.Protocol)
                is var sent && !sent.IsSameAs(state.View.Find(self.Agent)?.Capabilities.Workers))
        {
            _offersFrom = now.Plus(OfferPaceMicros);
            LogEntry.WorkersOffered entry = new(self.Incarnation, sent with { Pending = [] });
            appends.TryAppend(new AppendKey(AppendPurpose.Workers), entry, now, outbox);
        }
    }

    /// <summary>Whether the agent could run an activity on its own cores.</summary>
    internal bool SuitsAgent(ActivitySpec spec) => _offer?.LeavesToAgent(spec, settings.Capabilities.Resources) ?? true;

    /// <summary>The same, unless its step keeps failing there but not on a worker.</summary>
    internal bool SuitsAgent(ActivityId activity, ActivitySpec spec) => !Bad.HasSuspects(activity.Campaign)
        ? SuitsAgent(spec) : DemandOf(state.Ledger.Find(activity.Campaign)!, activity.Index).SuitsAgent;

    internal WorkerDemand DemandOf(CampaignRecord campaign, int index)
    {
        WorkerDemand demand = new(
            campaign.Owner,
            markKept(campaign.Graph, campaign.Spec(index)),
            state.History.ExpectedMicros(campaign.Graph, index, settings.Capabilities.SpeedPermille),
            SuitsAgent(campaign.Spec(index)));
        ActivityId activity = new(campaign.Graph.Id, index);
        demand = demand with { Spread = _crowded.SpreadOf(activity) };
        demand = Bad.Restrict(_long.Lengthen(demand, activity, _offer), campaign, index, _offer);
        return _failed.GetValueOrDefault(activity) is { } tried
            && (demand.SuitsAgent
                || _nodes.Values.Any(node => !tried.ContainsKey(node) && node.Shape.CanRun(demand.Owner, demand.Spec)
                    && demand.Avoided?.Contains(node.Host) != true))
            ? demand with { FailedOn = tried } : demand;
    }

    /// <summary>Whether a connected worker could run an activity once it has room.</summary>
    internal bool CouldRun(WorkerDemand demand, Instant now) =>
        _nodes.Values.Any(node => node.CouldRun(demand with { FailedOn = null }, now));

    /// <summary>Takes <see cref="WorkerDemand.NeedsOn"/> of one worker; null if none has that free.</summary>
    internal WorkerNode? TryTake(WorkerDemand demand, Instant now)
    {
        IEnumerable<WorkerNode> fitting = !WorkerShape.IsProgram(demand.Spec) ? []
            : Available(now).Where(node => demand.NeedsOn(node.Shape).FitsIn(node.Free) && node.CouldRun(demand, now));
        if ((fitting.FirstOrDefault(node => _lastTrial?.HasReserved(node) != true)
            ?? fitting.FirstOrDefault()) is not { } chosen)
        {
            return null;
        }

        chosen.SharedAt = _taken.ContainsKey(chosen.Name) ? now : chosen.SharedAt;
        SetTaken(chosen.Name, TakenOn(chosen.Name).Plus(demand.NeedsOn(chosen.Shape)));
        return chosen;
    }

    /// <summary>Returns what <see cref="TryTake"/> or <see cref="Adopt"/> took.</summary>
    internal void Release(WorkerNode node, Resources needs) => SetTaken(node.Name, TakenOn(node.Name).Minus(needs));

    /// <inheritdoc cref="LongSteps.Refuse"/>
    internal ActivityOutcome.Failed? Refuse(WorkerNode node, CampaignRecord campaign, int index) =>
        Steps.IsEmpty ? null : Steps.Refuse(campaign, index, node, DemandOf(campaign, index), _offer);

    internal void OnStarted(WorkerNode node, ActivityId activity) =>
        Bad.OnStarted(node, state.Ledger.Find(activity.Campaign)!, activity.Index);

    /// <summary>Learns from a run on a worker or, for null, on the agent's cores, and returns what to report.</summary>
    internal RunResult Review(WorkerNode? node, RunResult result, Instant began, Instant now)
    {
        if (_offer is null || state.Views.Protocol < ProtocolVersion.BadNodes)
        {
            return result;
        }

        (CampaignRecord campaign, int index) = (state.Ledger.Find(result.Activity.Campaign)!, result.Activity.Index);
        if (node is not null && state.Views.Protocol >= ProtocolVersion.TypedStatus)
        {
            result = result with { Outcome = _crowded.OnEnded(node, campaign, index, result.Outcome, began) };
        }

        bool mayMove = Bad.Add(node, campaign, index, result.Outcome);
        WorkerDemand next = DemandOf(campaign, index);
        long ranMicros = node?.WorkedMicros(began, now) ?? 0;
        ActivityOutcome outcome = node is null ? result.Outcome : _long.OnEnded(node, result, ranMicros, next, _offer);
        if (result.Outcome is ActivityOutcome.Released && outcome is ActivityOutcome.Failed)
        {
            Steps.OnOutlasted(campaign, index, ranMicros, began, now);
        }

        if (outcome is ActivityOutcome.Failed failed && next.Avoided?.Contains(node?.Host ?? BadHosts.Own) == true)
        {
            string place = node is null ? "the agent's own cores" : $"node {node.Host}";
            mayMove &= campaign.Activities[index].Releases < MaxMoves;
            string message = FailureMessage.AfterCause(
                failed.Message, $"; its step now avoids {place}{(mayMove ? "" : ", also in 'swarm campaign retry'")}");
            outcome = !mayMove ? failed with { Message = message }
                : new ActivityOutcome.Released(failed.Code, node is null ? message : $"worker {node.Name}: {message}")
                {
                    Facts = failed.Facts with { Worker = node?.Name },
                };
        }
        else if (outcome is ActivityOutcome.Failed last && node is { Shape: { LifetimeMicros: > 0, IsShared: true } }
            && last.Facts.MayBeOfNode(last.Code) && Bad.IsOnlySuspect(node, campaign, index))
        {
            // Another node would cost a wait in the queue, which a mistake in the script does not deserve.
            outcome = last with
            {
                Message = $"{last.Message}\n{MessageLayout.NodeHint(node.Shape.Group, node.Host)}",
                Facts = last.Facts with { Worker = node.Name, SuspectGroup = node.Shape.Group },
            };
        }

        return result with { Outcome = outcome };
    }

    /// <summary>Remembers where a run has failed, so that its retry goes elsewhere.</summary>
    internal void OnEnded(WorkerNode node, RunResult result, Instant now)
    {
        PauseIfBroken(node, result, now);
        if (_failed.Count == MaxFailed)
        {
            _failed.Clear();
        }

        if (result.Outcome is ActivityOutcome.Failed)
        {
            node.Failures++;
            _failed.TryAdd(result.Activity, []);
            _failed[result.Activity][node] = now;
        }
        else if (result.Outcome is ActivityOutcome.Succeeded)
        {
            node.Failures = 0;
            _failed.Remove(result.Activity);
        }
    }

    /// <summary>Pauses a worker at which a run has ended through a fault of the node.</summary>
    internal static void PauseIfBroken(WorkerNode node, RunResult result, Instant now)
    {
        // One activity that is too large for the disk must not keep the others away.
        ActivityId? before = node.TooLarge;
        node.TooLarge = result.Outcome is ActivityOutcome.Failed { Code: ErrorCode.DiskFull } ? result.Activity : null;

        // A worker goes on after a warning signal, and leaves by itself when its time is over.
        if (result.Outcome is ActivityOutcome.Released
            { Code: ErrorCode.JobLost, Facts.Cause: not StatusCause.WallTimeEnded }
            || (before is not null && node.TooLarge is not null && before != node.TooLarge))
        {
            node.PausedUntil = now.Plus(PauseMicros);
        }
    }

    /// <summary>Starts to place work on a copy of the free resources.</summary>
    internal TrialPlacement BeginTrial(Resources freeAtAgent, Instant now) =>
        _lastTrial = new TrialPlacement(freeAtAgent, Available(now), now);

    internal IEnumerable<WorkerNode> Available(Instant now) => _open.Where(node => now >= node.PausedUntil);

    private Resources TakenOn(string name) => _taken.GetValueOrDefault(name) ?? new Resources(0);

    private void SetTaken(string name, Resources taken)
    {
        _taken[name] = taken;
        if (taken == new Resources(0))
        {
            _taken.Remove(name);
        }

        if (_nodes.TryGetValue(name, out WorkerNode? node))
        {
            node.Free = node.Shape.Resources.Minus(taken);
            _ = node.Free.MilliCores > 0 ? _open.Add(node) : _open.Remove(node);
        }
    }
}
