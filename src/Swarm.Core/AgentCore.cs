using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Consensus;
using Swarm.Core.Local.DataLocation;
using Swarm.Core.Local.Membership;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Scheduling;
using Swarm.Core.Local.Sites;
using Swarm.Core.Local.Snapshots;
using Swarm.Core.Local.Workers;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;

namespace Swarm.Core;

/// <summary>
/// The deterministic core of one agent. The host feeds it one input at a time and executes the effects that it adds to
/// the outbox. The same settings, seed and inputs always produce the same effects.
/// </summary>
/// <remarks>
/// This class only routes inputs to its components. State changes come from the log alone; peer messages only lead to
/// proposals.
/// </remarks>
public sealed class AgentCore
{
    // Thousands of brief runs end in a second, and reporting and bidding after each would cost more than the runs.
    private const long OnlyStartsMicros = 5_000;

    private readonly AgentId _agent;
    private readonly ApplyResult _applied = new();
    private readonly ReplicatedState _state;
    private readonly AppendTracker _appends;
    private readonly LocalMembership _membership;
    private readonly FailureDetector _detector;
    private readonly ViewChanger _views;
    private readonly Takeover _takeover;
    private readonly ConsensusReplica _consensus;
    private readonly LinkTable _links;
    private readonly UnreachableHolders _unreachable;
    private readonly HeldOutputs _held = new();
    private readonly WorkerTable _workers;
    private readonly LocalRunQueue _runs;
    private readonly OrphanedRuns _orphans = new();
    private readonly QueuePlanner _planner;
    private readonly PolicyQuestions? _questions;
    private readonly AuctionScheduler _scheduler;
    private readonly DataRequestTracker _dataRequests;
    private readonly HeartbeatSender _heartbeats;
    private readonly OverlayManager _overlay;
    private readonly RunUpdater _runUpdater;
    private readonly FutureEpochBuffer _futureMessages = new();
    private readonly NoOpEntryWriter _noOps;
    private readonly ProtocolUpgrader _upgrader;
    private readonly SnapshotRequester _snapshots;
    private readonly DelegationPlanner _delegations;
    private readonly InputSizeTable _sizes;
    private readonly Preemption _preemption = new();

    private Instant _now;
    private Instant _onlyStartsUntil;
    private bool _isCaughtUp;
    private bool _isDraining;
    private bool _wasMember;

    /// <summary>Creates a core that has not read any log entry.</summary>
    /// <param name="settings">The tuning parameters.</param>
    /// <param name="self">The agent's name.</param>
    /// <param name="seed">The random seed, which differs for each process.</param>
    /// <param name="findArchived">
    /// Gives queries an archived campaign, or null if the host has not opened it. Without it, a query that needs such a
    /// campaign fails.
    /// </param>
    public AgentCore(
        CoreSettings settings, AgentId self, ulong seed, Func<CampaignHeader, CampaignQueries?>? findArchived = null)
    {
        _agent = self;
        _state = new ReplicatedState(settings, Rng.Mix(seed));
        _appends = new AppendTracker(settings);
        _membership = new LocalMembership(settings, self, new Rng(seed), _state, _appends);
        _detector = new FailureDetector(settings);
        _overlay = new OverlayManager(settings, _state, _appends, new Rng(~seed));
        _views = new ViewChanger(settings, _state, _detector, _appends, _overlay.Membership);
        _takeover = new Takeover(settings, _state, _detector, _appends);
        _consensus = new ConsensusReplica(
            _state, new BallotTimeout(settings, _state, _detector), new EvidencePool(settings, _state, _appends));
        _links = new LinkTable(settings.UnknownBytesPerSecond);
        _unreachable = new UnreachableHolders(_state);
        WorkAuthorizer permit = new(settings, _state);
        _workers = new WorkerTable(settings, _state, _appends, KeptData.Marked);
        _runs = new LocalRunQueue(settings, _state, _appends, permit, _workers);
        CostModel costs = new(settings, _state, _links, _held);
        _planner = new QueuePlanner(_state, self);
        BidBuilder bids = new(settings, permit, _state, costs, _runs, _planner);
        _questions = settings.HasCustomPolicy ? new PolicyQuestions(_state) : null;
        _scheduler = new AuctionScheduler(settings, _state, bids, _consensus, _appends, _questions);
        _runUpdater = new RunUpdater(_runs, _orphans, _held, _scheduler);
        _dataRequests = new DataRequestTracker(settings, _state, _detector, _links, _overlay.Gossip);
        _heartbeats = new HeartbeatSender(settings, _detector, _overlay.Survey, _overlay.Membership);
        _noOps = new NoOpEntryWriter(settings, _state, _appends);
        _upgrader = new ProtocolUpgrader(settings, _state, _appends);
        _snapshots = new SnapshotRequester(settings, _state, _appends);
        _sizes = costs.Sizes;
        _delegations = new DelegationPlanner(settings, _state, costs.Sites, permit, _appends, _sizes.Want);
        Queries = new CoreQueries(_state, _detector, _runs, _consensus, costs, _scheduler, permit, findArchived)
        {
            Policy = new PolicyQueries(_state, _planner, settings.Policy),
        };
    }

    /// <summary>Read-only queries on the core's state. Use them only between two steps.</summary>
    public CoreQueries Queries { get; }

    /// <summary>The number of messages about a future view that were dropped instead of buffered.</summary>
    public long EarlyMessagesDropped => _futureMessages.Dropped;

    /// <summary>This process's member key; default until it has read its own join entry.</summary>
    public MemberKey Self => _membership.Key;

    /// <summary>Whether it has replayed the entries that the log had when this process started.</summary>
    public bool IsCaughtUp => _isCaughtUp;

    /// <summary>Whether the log is of an older release, whose rules the swarm has not left yet.</summary>
    public bool AwaitsActivation => _state.Views.IsFounded && _upgrader.AwaitsActivation;

    /// <summary>Whether this process is a member, under rules that it works with.</summary>
    public bool IsWorking => Self != default && _state.View.Has(Self) && !_upgrader.AwaitsActivation;

    /// <summary>Whether decisions are pending, so that the host should tick more often.</summary>
    public bool IsDeciding =>
        _dataRequests.IsWaiting || _scheduler.IsActive(_now) || _overlay.Membership.IsPending
        || _consensus.Open.Any(round => round.WaitingSince is not null);

    /// <summary>Whether it is on no committee and awaits nothing, so that a tick would only renew its bids.</summary>
    public bool IsOnlyBidding =>
        IsMember && _consensus.Buckets.Count == 0 && !_dataRequests.IsWaiting && !_overlay.Membership.IsPending;

    /// <summary>Whether the agent has finished leaving and the log records it.</summary>
    public bool HasLeft => MayLeave && (_membership.Key == default || _state.Views.Roster.IsLeaving(_agent));

    /// <summary>Whether the agent accepts no new work.</summary>
    public bool IsDraining => _isDraining || _membership.IsLeaving;

    /// <summary>Processes one input.</summary>
    public void Step(AgentInput input, Instant now, Outbox outbox)
    {
        Invariant.That(now >= _now, "time runs forward");
        _now = now;
        if (!_upgrader.IsSupported)
        {
            return;
        }

        _detector.OnInput(now);
        outbox.IsMute = input is not AgentInput.Peer && _detector.IsIsolated(now);
        if (input is not (AgentInput.Idle or AgentInput.RunAdvanced or AgentInput.RunStoring
            or AgentInput.RunEnded { Result.Outcome: ActivityOutcome.Succeeded }))
        {
            _onlyStartsUntil = default;
        }

        switch (input)
        {
            case AgentInput.Tick:
                OnTick(outbox);
                break;
            case AgentInput.Idle when now < _onlyStartsUntil && _runs.HasBriefBacklog:
                _runs.StartWhatFits(_membership.Key, now, outbox);
                _runs.PrefetchInputs(_membership.Key, now, outbox);
                break;
            case AgentInput.Idle:
                RunDeferredWork(outbox);
                break;
            case AgentInput.Peer peer:
                OnPeer(peer, outbox);
                break;
            case AgentInput.Signed signed:
                OnSigned(signed.Message, outbox);
                break;
            case AgentInput.LogEntryRead entry:
                OnLogEntry(entry, outbox);
                break;
            case AgentInput.SnapshotLoaded loaded:
                OnSnapshotLoaded(loaded.Image, outbox);
                break;
            case AgentInput.CaughtUp:
                _isCaughtUp = true;
                _planner.OnApplied(_applied);
                _orphans.OnCaughtUp(outbox);
                break;
            case AgentInput.AppendCompleted answer:
                OnAppendAnswered(answer, outbox);
                break;
            case AgentInput.RunAdvanced run:
                if (_runs.OnAdvanced(run.Report))
                {
                    _scheduler.Invalidate();
                }

                break;
            case AgentInput.RunStoring run:
                _runs.OnStoring(run.Activity, run.Attempt);
                break;
            case AgentInput.RunParked run:
                _runs.OnParked(run.Activity, run.Attempt);
                _scheduler.Invalidate();
                break;
            case AgentInput.RunEnded run:
                _runs.OnEnded(_unreachable.Amend(run.Result, _agent, now), now, outbox);
                _scheduler.Invalidate();
                break;
            case AgentInput.PolicyAnswered answer:
                _questions?.OnAnswered(answer, now);
                RunDeferredWork(outbox);
                break;
            case AgentInput.WorkersConfigured configured:
                _workers.OnConfigured(configured.Offer);
                break;
            case AgentInput.WorkerJoined joined:
                _workers.OnJoined(joined, now);
                _scheduler.Invalidate();
                break;
            case AgentInput.WorkerRunFound found:
                _workers.OnRunFound(found, now);
                break;
            case AgentInput.WorkerLeft left:
                _workers.OnLeft(left.Name);
                _scheduler.Invalidate();
                break;
            case AgentInput.Operator command:
                OnOperator(command.Command);
                break;
            default:
                OnData(input, outbox);
                break;
        }
    }

    private bool IsMember => _membership.IsMember;

    // A run that ends after the restart is in the log is left to the next process.
    private bool MayLeave => _membership.IsRestarting
        ? !_runs.HasResults || !IsMember || _state.Views.Roster.IsLeaving(_agent)
        : _membership.IsLeaving && _runs.IsIdle && !(IsMember && _runs.OwesUsage);

    private bool AcceptsWork => IsMember && !_isDraining && !_membership.IsLeaving;

    private void OnData(AgentInput input, Outbox outbox)
    {
        switch (input)
        {
            case AgentInput.DataRequested want:
                _dataRequests.Start(want.Need, _agent, _now, outbox);
                break;
            case AgentInput.DataLookupCompleted { Number: >= InputSizeTable.FirstNumber } own when own.Asker == Self:
                _sizes.OnReply(_agent, new PeerMessage.DataReply(own.Number, own.Offer), _now);
                break;
            case AgentInput.DataLookupCompleted looked:
                _dataRequests.Reply(looked, outbox);
                break;
            case AgentInput.RingsComputed arranged:
                _overlay.OnRingsComputed(arranged.Finding, _now, outbox);
                break;
            case AgentInput.TransferMeasured transfer:
                _links.Add(transfer, _agent);
                break;
            case AgentInput.PathChanged path:
                OnPath(path);
                break;
            case AgentInput.OutputsHeld outputs:
                _held.Add(outputs.Activity);
                break;
            default:
                throw Invariant.Unreachable(input);
        }
    }

    // While a peer has no path, its timeout and its rate remain those of the last one.
    private void OnPath(AgentInput.PathChanged path)
    {
        _overlay.Survey.OnPath(path.To, isLinked: path.Via is [], _now);
        _unreachable.OnPath(path, _now);
        if (path.Via is { } via)
        {
            _detector.OnPath(path.To, via.Count);
            _links.OnPath(path.To, via);
            _scheduler.Invalidate();
        }
    }

    private void OnTick(Outbox outbox)
    {
        _detector.Health.OnTick(_now);
        if (IsMember)
        {
            _consensus.OnTick(agent => _detector.IsLost(agent, _now), _now, outbox);
            _runs.Report(_membership.Key, _now, outbox);
            _noOps.WriteIfDue(_membership.Key, _now, outbox);
            _snapshots.OnTick(_membership.Key, _now, outbox);
        }

        if (_membership.Key != default)
        {
            _heartbeats.OnTick(_state, _membership.Key, _now, outbox);
            _dataRequests.OnTick(_agent, _now, outbox);
        }

        _scheduler.Invalidate();
        RunDeferredWork(outbox);
    }

    // Work that is done once per batch of inputs: membership, starting runs, reporting and scheduling.
    private void RunDeferredWork(Outbox outbox)
    {
        if (!_isCaughtUp)
        {
            return;
        }

        if (_overlay.Membership.IsPending)
        {
            _overlay.Membership.Forward(_detector.Reported(_now), _now, outbox);
        }

        _membership.StopIfEvicted(outbox);
        if (_membership.IsRestarting)
        {
            _runs.ReleaseQueued("the agent is restarting");
        }

        if (_membership.Key == default || MayLeave)
        {
            _membership.JoinOrLeave(MayLeave, _now, outbox);
            return;
        }

        _views.Work(_now, outbox);
        _membership.RefuteLossClaims(_detector, _now, outbox);
        if (!IsMember)
        {
            _takeover.Work(_membership.Key, _now, outbox);
            return;
        }

        _upgrader.Work(_membership.Key, _now, outbox);
        if (_upgrader.AwaitsActivation)
        {
            return;
        }

        _overlay.Work(_now, outbox);
        _workers.Offer(_membership.Key, _now, outbox);
        _runs.AreServicesLeaving = IsDraining && !_membership.IsRestarting;
        _runs.StartWhatFits(_membership.Key, _now, outbox);
        _runs.GiveBackIfStalled(_agent, _now);
        _runs.PrefetchInputs(_membership.Key, _now, outbox);
        if (IsDraining && !_membership.IsRestarting)
        {
            _preemption.Work(_runs, _state.Ledger, outbox);
        }

        _runs.Report(_membership.Key, _now, outbox);
        _planner.FollowAdvice(_state.Clock.EstimateMicros(_now));
        _scheduler.Work(_membership.Key, AcceptsWork, agent => _detector.IsLost(agent, _now), _now, outbox);
        _delegations.Work(_membership.Key, _now, outbox);
        _sizes.Send(_membership.Key, outbox);
        _onlyStartsUntil = _now.Plus(OnlyStartsMicros);
    }

    private void OnPeer(AgentInput.Peer peer, Outbox outbox)
    {
        if (_membership.Key == default || !_state.Views.Roster.IsNewest(peer.From))
        {
            return;
        }

        _detector.OnMessage(peer.From, _now);
        switch (peer.Message)
        {
            case PeerMessage.Heartbeat or PeerMessage.Suspected:
                _heartbeats.OnMessage(peer, _state, _now, outbox);
                break;
            case PeerMessage.ViewProposed proposed:
                _views.OnProposed(peer.From, proposed, _now, outbox);
                break;
            case PeerMessage.MembershipNews news:
                PeerMessage.MembershipNews fresh = _overlay.Membership.Accept(peer.From.Agent, news, _now);
                _heartbeats.OnForwarded(fresh.Reports, _state, _now);
                _views.OnForwarded(fresh.Votes, _now);
                break;
            case PeerMessage.DataQuery needed:
                outbox.Add(new Effect.LookUpData(peer.From, needed.Request));
                break;
            case PeerMessage.Gossiped passed when _overlay.Gossip.OnMessage(peer.From, passed, outbox):
                outbox.Add(new Effect.LookUpData(passed.Origin, passed.Payload.Request));
                break;
            case PeerMessage.Gossiped:
                break;
            case PeerMessage.DataReply offered:
                _dataRequests.OnOffered(peer.From.Agent, offered, _agent, _now, outbox);
                _scheduler.OnDataReply(peer.From.Agent, offered, _now);
                break;
            default:
                OnMemberMessage(peer, outbox);
                break;
        }
    }

    // A message for a view that has not been applied yet is buffered until it is.
    private void OnMemberMessage(AgentInput.Peer peer, Outbox outbox)
    {
        long epoch = FutureEpochBuffer.EpochOf(peer.Message);
        if (epoch > _state.View.Epoch)
        {
            _futureMessages.Add(peer, _state.View.Epoch);
            return;
        }

        if (epoch < _state.View.Epoch || !IsMember || !_state.View.Has(peer.From))
        {
            return;
        }

        if (peer.Message is PeerMessage.BidSubmitted made)
        {
            _scheduler.OnBid(peer.From, made, _now, outbox);
        }
        else if (!_overlay.OnMessage(peer, _now, outbox))
        {
            _consensus.OnMessage(peer.From, peer.Message, _now, outbox);
        }
    }

    private void OnSigned(PeerMessage message, Outbox outbox)
    {
        if (message is PeerMessage.ViewProposed cut)
        {
            _views.OnSigned(cut, _now, outbox);
        }
        else if (message is PeerMessage.MembershipNews own)
        {
            _overlay.Membership.Accept(_agent, own, _now);
        }
        else if (message is PeerMessage.RingsVoted voted)
        {
            _overlay.OnSigned(voted, outbox);
        }
        else if (IsMember)
        {
            _consensus.OnSigned(message, _now, outbox);
            _scheduler.OnSigned(message);
        }
    }

    private void OnSnapshotLoaded(StateImage image, Outbox outbox)
    {
        _state.Load(image);
        _appends.OnApplied(image.Sequence);
        _state.Clock.OnApplied(_state.BrokerMicros, _now);
        _upgrader.Report(outbox);
        OnViewChanged(outbox);
    }

    private void OnLogEntry(AgentInput.LogEntryRead entry, Outbox outbox)
    {
        _state.Apply(entry, _applied);
        _appends.OnApplied(entry.Sequence);
        _state.Clock.OnApplied(_state.BrokerMicros, _now);
        if (_applied.IgnoreReason is { } why)
        {
            outbox.Observe(new AgentEvent.EntryIgnored(entry.Sequence, entry.Author, why));
        }

        _upgrader.OnApplied(entry, _applied, outbox);
        if (entry.Author == _agent && _applied.IgnoreReason is null && _membership.OnEntry(entry, outbox))
        {
            _detector.ResetTimers(_now);
            BeginView();
        }

        OnApplied(outbox);
        _applied.EmitEvents(outbox);
        if (_isCaughtUp)
        {
            _planner.OnApplied(_applied);
        }

        _scheduler.OnApplied(_applied, _membership.Key);
    }

    // Reacts to an applied entry: a new view cancels rounds, opened attempts start and closed attempts stop.
    private void OnApplied(Outbox outbox)
    {
        if (_applied.Joining is { } joining)
        {
            if (joining.Agent != _agent)
            {
                _detector.Watch(joining.Key, _now);
            }

            outbox.Observe(new AgentEvent.MemberJoining(joining));
            _heartbeats.SendSoon();
        }

        if (_applied.IsViewNew)
        {
            OnViewChanged(outbox);
        }

        if (_applied.Rings is not null)
        {
            _overlay.OnInstalled(_now);
        }

        _runUpdater.OnApplied(_applied, _agent, _membership.Key, _now, outbox);
        _consensus.OnApplied(_applied.Decided, _now, outbox);
        _consensus.ValidateDeferred(_now, outbox);
        _views.OnApplied(_now);
    }

    private void OnViewChanged(Outbox outbox)
    {
        outbox.Observe(new AgentEvent.ViewChanged(_state.View));
        bool hasLeases = _state.Views.Protocol >= ProtocolVersion.Leases;

        // One that is stopping rejoins to deliver its results.
        bool staysOut = _membership.IsLeaving && (!hasLeases || MayLeave || _state.Views.Roster.IsLeaving(_agent));
        bool wasDropped = _membership.Key != default && !_state.View.Has(_membership.Key) && _state.View.Epoch > 1
            && _state.Views.Roster.IsNewest(_membership.Key) && !staysOut && _wasMember;
        _wasMember = IsMember;
        if (wasDropped)
        {
            // This process was removed from the view. It rejoins as a new incarnation.
            if (hasLeases)
            {
                _runs.ResendResults();
            }
            else
            {
                _runs.Clear(LocalRunQueue.Removed, outbox);
            }

            _appends.Clear();
            _membership.Rejoin(_now);
        }

        BeginView();
        foreach (AgentInput.Peer early in _futureMessages.TakeFrom(_state.View.Epoch))
        {
            OnMemberMessage(early, outbox);
        }
    }

    // Leaving members are monitored too: if all members left and some return, those must detect that the others are
    // gone.
    private void BeginView()
    {
        _detector.Watch(
            _state.View.Members.Concat(_state.Views.Roster.Candidates).Where(member => member.Agent != _agent),
            _state.View, _membership.Key, _now);
        _consensus.Reset(_membership.Key);
        _views.Reset(_membership.Key);
        _scheduler.Reset();
        _overlay.Begin(_membership.Key, _now);
    }

    private void OnAppendAnswered(AgentInput.AppendCompleted answer, Outbox outbox)
    {
        _appends.OnCompleted(answer.Number, answer.Outcome, _now);
        _runs.OnAppendCompleted(answer.Number, answer.Outcome);
        if (answer.Outcome is AppendOutcome.Refused refused)
        {
            outbox.Observe(new AgentEvent.AppendRefused(refused.Code, refused.Message));
        }
    }

    private void OnOperator(OperatorCommand command)
    {
        switch (command)
        {
            case OperatorCommand.Drain:
                _isDraining = true;
                break;
            case OperatorCommand.Resume:
                _isDraining = false;
                break;
            case OperatorCommand.Leave:
                _membership.Leave();
                _runs.ReleaseQueued("the agent is stopping");
                break;
            case OperatorCommand.Restart:
                _membership.Leave(isRestart: true);
                break;
            default:
                throw Invariant.Unreachable(command);
        }

        _scheduler.Invalidate();
    }
}
