using Swarm.Core.Authorisation;
using Swarm.Core.Consensus;
using Swarm.Core.Fabric;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Overlay;
using Swarm.Core.Runs;
using Swarm.Core.Scheduling;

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
    private readonly AgentId _agent;
    private readonly FoldNews _news = new();
    private readonly LogFold _fold;
    private readonly AppendTable _appends;
    private readonly OwnProcess _own;
    private readonly FailureDetector _detector;
    private readonly ViewChanger _views;
    private readonly ConsensusReplica _consensus;
    private readonly LinkTable _links;
    private readonly HeldOutputs _held = new();
    private readonly RunBook _runs;
    private readonly EarlierRuns _earlier = new();
    private readonly Marketplace _market;
    private readonly NeedTable _needs;
    private readonly Heartbeats _heartbeats;
    private readonly OverlayPart _overlay;
    private readonly RunNews _runNews;
    private readonly EarlyWords _early = new();
    private readonly LifeSigns _signs;
    private readonly ProtocolUpgrader _upgrader;
    private readonly Preemption _preemption = new();

    private Instant _now;
    private bool _isCaughtUp;
    private bool _isDraining;
    private bool _wasMember;

    /// <summary>Creates a core that has not read any log entry.</summary>
    /// <param name="settings">The tuning parameters.</param>
    /// <param name="self">The agent's name.</param>
    /// <param name="seed">The random seed, which differs for each process.</param>
    public AgentCore(CoreSettings settings, AgentId self, ulong seed)
    {
        _agent = self;
        _fold = new LogFold(settings);
        _appends = new AppendTable(settings);
        _own = new OwnProcess(settings, self, new Rng(seed), _fold, _appends);
        _detector = new FailureDetector(settings);
        _views = new ViewChanger(settings, _fold, _detector, _appends);
        _consensus = new ConsensusReplica(
            _fold, new Patience(settings, _detector), new ProofBook(settings, _fold, _appends));
        _links = new LinkTable(settings.UnknownBytesPerSecond);
        WorkPermit permit = new(settings, _fold);
        _runs = new RunBook(settings, _fold, _appends, permit);
        CostModel costs = new(settings, _fold, _links, _held);
        BidMaker bids = new(settings, permit, _fold, costs, _runs);
        _market = new Marketplace(settings, _fold, bids, _consensus, _appends);
        _runNews = new RunNews(_runs, _earlier, _held, _market);
        _overlay = new OverlayPart(settings, _fold, _appends, new Rng(~seed));
        _needs = new NeedTable(settings, _fold, _detector, _links, _overlay.Gossip);
        _heartbeats = new Heartbeats(settings, _detector, _overlay.Survey);
        _signs = new LifeSigns(settings, _fold, _appends);
        _upgrader = new ProtocolUpgrader(settings, _fold, _appends);
        Reading = new CoreReading(_fold, _detector, _runs, _consensus, costs, _market, permit);
    }

    /// <summary>Read-only queries on the core's state. Use them only between two steps.</summary>
    public CoreReading Reading { get; }

    /// <summary>The number of messages about a future view that were dropped instead of buffered.</summary>
    public long EarlyMessagesDropped => _early.Dropped;

    /// <summary>This process's member key; default until it has read its own join entry.</summary>
    public MemberKey Self => _own.Key;

    /// <summary>Whether decisions are pending, so that the host should tick more often.</summary>
    public bool IsDeciding =>
        _needs.IsWaiting || _fold.Ledger.Ready.Count > 0
        || _consensus.Open.Any(round => round.WaitingSince is not null);

    /// <summary>Whether the agent has finished leaving and the log records it.</summary>
    public bool HasLeft =>
        _own.IsLeaving && _runs.IsIdle && (_own.Key == default || _fold.Views.Roster.IsLeaving(_agent));

    /// <summary>Whether the agent accepts no new work.</summary>
    public bool IsDraining => _isDraining || _own.IsLeaving;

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
        outbox.IsMute = input is not AgentInput.Peer && _detector.IsAlone(now);
        switch (input)
        {
            case AgentInput.Tick:
                OnTick(outbox);
                break;
            case AgentInput.Pause:
                Settle(outbox);
                break;
            case AgentInput.Peer peer:
                OnPeer(peer, outbox);
                break;
            case AgentInput.Signed signed:
                OnSigned(signed.Message, outbox);
                break;
            case AgentInput.PoolEntry entry:
                OnPoolEntry(entry, outbox);
                break;
            case AgentInput.CaughtUp:
                _isCaughtUp = true;
                _earlier.OnCaughtUp(outbox);
                break;
            case AgentInput.AppendAnswered answer:
                OnAppendAnswered(answer, outbox);
                break;
            case AgentInput.RunAdvanced run:
                _runs.OnAdvanced(run.Report);
                break;
            case AgentInput.RunEnded run:
                _runs.OnEnded(run.Result, outbox);
                _market.Touch();
                break;
            case AgentInput.Operator command:
                OnOperator(command.Command);
                break;
            default:
                OnData(input, outbox);
                break;
        }
    }

    private bool IsMember => _own.IsMember;

    private bool TakesWork => IsMember && !_isDraining && !_own.IsLeaving;

    private void OnData(AgentInput input, Outbox outbox)
    {
        switch (input)
        {
            case AgentInput.DataWanted want:
                _needs.Want(want.Need, _agent, _now, outbox);
                break;
            case AgentInput.DataLooked looked:
                _needs.Answer(looked, outbox);
                break;
            case AgentInput.RingsArranged arranged:
                _overlay.OnArranged(arranged.Finding, _now, outbox);
                break;
            case AgentInput.TransferMeasured transfer:
                _links.Add(transfer, _agent);
                break;
            case AgentInput.OutputsHeld outputs:
                _held.Add(outputs.Activity);
                break;
            default:
                throw Invariant.Unreachable(input);
        }
    }

    private void OnTick(Outbox outbox)
    {
        if (IsMember)
        {
            _consensus.OnTick(agent => _detector.IsLost(agent, _now), _now, outbox);
            _runs.Tell(_own.Key, _now, outbox);
            _signs.Give(_own.Key, _now, outbox);
        }

        if (_own.Key != default)
        {
            _heartbeats.OnTick(_fold, _own.Key, _now, outbox);
            _needs.OnTick(_agent, _now, outbox);
        }

        _market.Touch();
        Settle(outbox);
    }

    // Work that is done once per batch of inputs: membership, starting runs, reporting and scheduling.
    private void Settle(Outbox outbox)
    {
        if (!_isCaughtUp)
        {
            return;
        }

        _own.HeedEviction(outbox);
        if (_own.Key == default || (_own.IsLeaving && _runs.IsIdle))
        {
            _own.JoinOrLeave(_now, outbox);
            return;
        }

        _views.Work(_now, outbox);
        _own.AnswerClaims(_now, outbox);
        if (!IsMember)
        {
            return;
        }

        _upgrader.Work(_own.Key, _now, outbox);
        _overlay.Work(_now, outbox);
        _runs.StartWhatFits(_own.Key, _now, outbox);
        if (IsDraining)
        {
            _preemption.Work(_runs, _fold.Ledger, outbox);
        }

        _runs.Tell(_own.Key, _now, outbox);
        _market.Trade(_own.Key, TakesWork, agent => _detector.IsLost(agent, _now), _now, outbox);
    }

    private void OnPeer(AgentInput.Peer peer, Outbox outbox)
    {
        if (_own.Key == default || !_fold.Views.Roster.IsNewest(peer.From))
        {
            return;
        }

        _detector.OnHeard(peer.From, _now);
        switch (peer.Message)
        {
            case PeerMessage.Heartbeat or PeerMessage.Suspected:
                _heartbeats.OnHeard(peer, _fold, _now, outbox);
                break;
            case PeerMessage.CutProposed proposed:
                _views.OnProposed(peer.From, proposed, _now, outbox);
                break;
            case PeerMessage.Needed needed:
                outbox.Add(new Effect.Look(peer.From, needed.Need));
                break;
            case PeerMessage.Passed passed when _overlay.Gossip.OnHeard(peer.From, passed, outbox):
                outbox.Add(new Effect.Look(passed.Origin, passed.Word.Need));
                break;
            case PeerMessage.Passed:
                break;
            case PeerMessage.Offered offered:
                _needs.OnOffered(peer.From.Agent, offered, _agent, _now, outbox);
                _market.OnOffered(peer.From.Agent, offered, _now);
                break;
            default:
                OnMember(peer, outbox);
                break;
        }
    }

    // A message for a view that has not been applied yet is buffered until it is.
    private void OnMember(AgentInput.Peer peer, Outbox outbox)
    {
        long epoch = EarlyWords.EpochOf(peer.Message);
        if (epoch > _fold.View.Epoch)
        {
            _early.Keep(peer, _fold.View.Epoch);
            return;
        }

        if (epoch < _fold.View.Epoch || !IsMember || !_fold.View.Has(peer.From))
        {
            return;
        }

        if (peer.Message is PeerMessage.BidMade made)
        {
            _market.OnBid(peer.From, made, _now, outbox);
        }
        else if (!_overlay.OnHeard(peer, _now, outbox))
        {
            _consensus.OnHeard(peer.From, peer.Message, _now, outbox);
        }
    }

    private void OnSigned(PeerMessage message, Outbox outbox)
    {
        if (message is PeerMessage.CutProposed cut)
        {
            _views.OnSigned(cut, _now, outbox);
        }
        else if (message is PeerMessage.RingsVoted voted)
        {
            _overlay.OnSigned(voted, outbox);
        }
        else if (IsMember)
        {
            _consensus.OnSigned(message, _now, outbox);
        }
    }

    private void OnPoolEntry(AgentInput.PoolEntry entry, Outbox outbox)
    {
        _fold.Apply(entry, _news);
        _appends.OnFolded(entry.Sequence);
        _fold.Clock.OnFolded(_fold.BrokerMicros, _now);
        if (_news.Ignored is { } why)
        {
            outbox.Observe(new AgentEvent.EntryIgnored(entry.Sequence, entry.Author, why));
        }

        _upgrader.OnFolded(entry, _news, outbox);
        if (entry.Author == _agent && _news.Ignored is null && _own.OnEntry(entry, outbox))
        {
            _detector.Listen(_now);
            BeginView();
        }

        Follow(outbox);
        _news.Tell(outbox);
        _market.OnFolded(_news, _own.Key);
    }

    // Reacts to an applied entry: a new view cancels rounds, opened attempts start and closed attempts stop.
    private void Follow(Outbox outbox)
    {
        if (_news.Joining is { } joining)
        {
            if (joining.Agent != _agent)
            {
                _detector.Watch(joining.Key, _now);
            }

            outbox.Observe(new AgentEvent.MemberJoining(joining));
            _heartbeats.Hurry();
        }

        if (_news.IsViewNew)
        {
            FollowView(outbox);
        }

        if (_news.Rings is not null)
        {
            _overlay.OnInstalled(_now);
        }

        _runNews.Follow(_news, _agent, _own.Key, _now, outbox);
        _consensus.Settle(_news.Decided, _now, outbox);
        _consensus.JudgeHeld(_now, outbox);
        _views.OnFolded(_now);
    }

    private void FollowView(Outbox outbox)
    {
        outbox.Observe(new AgentEvent.ViewChanged(_fold.View));
        bool wasDropped = _own.Key != default && !_fold.View.Has(_own.Key) && _fold.View.Epoch > 1
            && _fold.Views.Roster.IsNewest(_own.Key) && !_own.IsLeaving && _wasMember;
        _wasMember = IsMember;
        if (wasDropped)
        {
            // This process was removed from the view. It rejoins as a new incarnation and discards its old state.
            _runs.Clear("this agent was removed from the view", outbox);
            _appends.Clear();
            _own.BeginAnew(_now);
        }

        BeginView();
        foreach (AgentInput.Peer early in _early.TakeFrom(_fold.View.Epoch))
        {
            OnMember(early, outbox);
        }
    }

    // Leaving members are monitored too: if all members left and some return, those must detect that the others are
    // gone.
    private void BeginView()
    {
        _detector.Watch(
            _fold.View.Members.Concat(_fold.Views.Roster.Candidates).Where(member => member.Agent != _agent),
            _fold.View, _own.Key, _now);
        _consensus.Reset(_own.Key);
        _views.Reset(_own.Key);
        _market.Reset();
        _overlay.Begin(_own.Key, _now);
    }

    private void OnAppendAnswered(AgentInput.AppendAnswered answer, Outbox outbox)
    {
        _appends.OnAnswer(answer.Number, answer.Outcome, _now);
        _runs.OnAnswer(answer.Number, answer.Outcome);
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
                _own.Leave();
                _runs.ReleaseQueued("the agent is stopping");
                break;
            default:
                throw Invariant.Unreachable(command);
        }

        _market.Touch();
    }
}
