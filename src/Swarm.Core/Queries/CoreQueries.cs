using Swarm.Core.Authorisation;
using Swarm.Core.Local.Consensus;
using Swarm.Core.Local.Membership;
using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Overlay;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>Read-only queries on an agent's core, for status, listings and explanations.</summary>
public sealed partial class CoreQueries
{
    private readonly ReplicatedState _state;
    private readonly FailureDetector _detector;
    private readonly LocalRunQueue _runs;
    private readonly ConsensusReplica _consensus;
    private readonly CostModel _costs;
    private readonly AuctionScheduler _scheduler;
    private readonly WorkAuthorizer _authorizer;
    private readonly Func<CampaignHeader, CampaignQueries?>? _findArchived;

    internal CoreQueries(
        ReplicatedState fold,
        FailureDetector detector,
        LocalRunQueue runs,
        ConsensusReplica consensus,
        CostModel costs,
        AuctionScheduler market,
        WorkAuthorizer permit,
        Func<CampaignHeader, CampaignQueries?>? findArchived)
    {
        _findArchived = findArchived;
        _state = fold;
        _detector = detector;
        _runs = runs;
        _consensus = consensus;
        _costs = costs;
        _scheduler = market;
        _authorizer = permit;
    }

    /// <summary>The queries about workers.</summary>
    public WorkerQueries Workers => field ??= new WorkerQueries(_state, _runs.Workers, _authorizer);

    /// <summary>The ledger's rules for reuse.</summary>
    internal ReuseFinder ReuseFinder => _state.Ledger.Finder;

    /// <summary>The swarm's id; zero before it is founded.</summary>
    public Digest Swarm => _state.Views.Swarm;

    /// <summary>The current view.</summary>
    public MemberView View => _state.View;

    /// <summary>The triggers.</summary>
    public TriggerQueries Triggers => new(_state);

    /// <summary>The work that makes no progress.</summary>
    public StallQueries Stalls => new(_state, this);

    /// <summary>The canceled campaigns whose clean-up has not ended.</summary>
    public IReadOnlyList<CampaignId> Stopping =>
        [.. _state.Ledger.Campaigns.Where(one => !one.IsFinal && one.Program?.Stop is not null)
            .Select(one => one.Graph.Id)];

    /// <summary>The services.</summary>
    public ServiceQueries Services => new(_state.Ledger);

    /// <summary>Who has the instruments.</summary>
    public InstrumentQueries Instruments => new(_state.Ledger);

    /// <summary>The retention and the pins.</summary>
    public RetentionQueries Retention => new(_state);

    /// <summary>The linked sites.</summary>
    public SiteQueries Sites => new(_state, _costs.Sites, this);

    /// <summary>The scheduling policy.</summary>
    public required PolicyQueries Policy { get; init; }

    /// <summary>The overlay rings of the current view.</summary>
    public RingMap Rings => _state.Rings.In(_state.View);

    /// <summary>The members that monitor an agent for failure.</summary>
    public IReadOnlySet<AgentId> ObserversOf(AgentId agent) => new ObserverRings(_state.View).ObserversOf(agent);

    /// <summary>On how many agents results are kept, unless their activity names a count.</summary>
    public int Copies => _state.Copies.Count;

    /// <summary>The swarm's active protocol version.</summary>
    public int Protocol => _state.Views.Protocol;

    /// <summary>The highest protocol version that an agent supports; 0 until the log shows it joining.</summary>
    public int ProtocolOf(AgentId agent) => HasJoined(agent) ? _state.Views.Roster.ProtocolOf(agent) : 0;

    /// <summary>The sequence number of the last applied entry.</summary>
    public ulong AppliedSequence => _state.AppliedSequence;

    /// <summary>The latest broker time of an entry, in microseconds since 1970.</summary>
    public long BrokerMicros => _state.BrokerMicros;

    /// <summary>Estimates the broker's time at a local instant, in microseconds since 1970.</summary>
    public long EstimateBrokerMicros(Instant now) => _state.Clock.EstimateMicros(now);

    /// <summary>The number of rounds that this agent saw decide.</summary>
    public long Decisions => _consensus.DecidedCount;

    /// <summary>The number of ballots that timed out.</summary>
    public long RoundTimeouts => _consensus.TimedOut;

    /// <summary>The number of local runs in progress.</summary>
    public int Running => _runs.Running;

    /// <summary>Whether all local runs have ended and their results are in the log.</summary>
    public bool IsIdle => _runs.IsIdle && !OwesUsage;

    /// <inheritdoc cref="LocalRunQueue.OwesUsage"/>
    internal bool OwesUsage => _runs.OwesUsage;

    /// <summary>The number of local runs that are queued.</summary>
    public int Queued => _runs.Queued;

    /// <summary>The resources that the local runs use together.</summary>
    public Resources Used => _runs.Used;

    /// <summary>The runs assigned to this agent.</summary>
    public IEnumerable<(ActivityId Activity, Attempt Attempt, ActivityState State, Instant Since)> Runs => _runs.Held;

    /// <summary>The attempts that wait for an unreachable agent.</summary>
    public IEnumerable<LeaseSnapshot> Leases =>
        _state.Ledger.Awaited.Select(one => new LeaseSnapshot(one.Activity, one.Holder, one.UntilMicros));

    /// <summary>Whether a member holds an attempt, and has reported it in time.</summary>
    public bool IsHeldBy(MemberKey member, ActivityId activity, Attempt attempt) =>
        _state.Ledger.IsSecure(activity, attempt, member);

    /// <summary>Whether the result of the run that an attempt has started can still count.</summary>
    public bool MayGoOn(ActivityId activity, Attempt run) => _state.Ledger.MayGoOn(activity, run);

    /// <summary>The members and joiners.</summary>
    public IEnumerable<Member> Candidates => _state.Views.Roster.Candidates;

    /// <summary>The former members and joiners that have left or were removed.</summary>
    public IEnumerable<Departure> Departures => _state.Views.Roster.Departures;

    /// <summary>
    /// Whether the members that stay are too few to remove a leaving one. Without its vote they would have to wait for
    /// a loss claim.
    /// </summary>
    public bool NeedsVoteOf(MemberKey leaving) => View.Has(leaving)
        && View.Members.Count(member => !_state.Views.Roster.IsLeaving(member.Agent)) is > 0 and int staying
        && staying < new Quorum(View.Members.Count).Size;

    /// <summary>The ids of the campaigns in memory, the newest first.</summary>
    public IReadOnlyList<CampaignId> Campaigns =>
        [
            .. _state.Ledger.Campaigns
                .OrderByDescending(campaign => campaign.Accepted)
                .Select(campaign => campaign.Graph.Id),
        ];

    /// <summary>
    /// The time since a member's last message and its smoothed round-trip time, in microseconds; 0 if unknown.
    /// </summary>
    public (long SilentMicros, long RoundTripMicros) Liveness(AgentId agent, Instant now) =>
        (_detector.SilentMicros(agent, now), _detector.RoundTripMicros(agent));

    /// <summary>The equivocation proof against an agent; null if there is none or it was cleared.</summary>
    public EquivocationProof? ProofAgainst(AgentId agent) => _state.Views.Bans.ProofAgainst(agent);

    /// <summary>The proposers that exceeded their allowance within the last day.</summary>
    public IEnumerable<ShareViolation> ShareViolations(Instant now) =>
        _state.ProposerShares.ReportsAt(EstimateBrokerMicros(now));

    /// <summary>The first proposer of a bucket's next slot.</summary>
    public MemberKey NextProposer(int bucket) => _state.CommitteeOf(_state.NextSlot(bucket)).Proposer(0);

    /// <summary>The operator's reason for evicting an agent; null if it is not evicted.</summary>
    public string? GetEvictionReason(AgentId agent) => _state.Views.Bans.GetEvictionReason(agent);

    /// <summary>Whether an agent ever requested to join.</summary>
    public bool HasJoined(AgentId agent) => _state.Views.Roster.Find(agent) is not null;

    /// <summary>Whether the failure detector suspects a member.</summary>
    public bool IsSuspected(AgentId agent, Instant now) => _detector.IsSuspected(agent, now);

    /// <summary>The number of open attempts assigned to a member.</summary>
    public int HeldBy(MemberKey member) => _state.Ledger.Campaigns
        .Where(campaign => !campaign.IsFinal)
        .Sum(campaign => Enumerable.Range(0, campaign.Activities.Length)
            .Count(i => campaign.Activities[i].State.IsOpen() && campaign.Activities[i].Holder == member));

    /// <summary>The bids that this agent had as the proposer of a recent assignment.</summary>
    public IReadOnlyList<RecordedBid> BidsFor(ActivityId activity, Attempt attempt) =>
        _scheduler.Recent.Of(activity, attempt);

    /// <summary>The cores of all members, and their mean speed, weighted by cores.</summary>
    public (long MilliCores, int SpeedPermille) Capacity
    {
        get
        {
            (long cores, Int128 weighted) = (0, 0);
            foreach (Member member in _state.View.Members)
            {
                cores += member.Capabilities.Total.MilliCores;
                weighted += (long)member.Capabilities.Total.MilliCores * _state.Performance.SpeedOf(member);
            }

            return (cores, cores > 0 ? (int)(weighted / cores) : 1000);
        }
    }

    /// <summary>What the owner's runs show of one of a campaign's named kinds; null if it has not run.</summary>
    public KindSnapshot? Predict(CampaignQueries campaign, int kind) =>
        _state.Kinds.OfKind(campaign.Owner.Name, campaign.Graph, kind) is { } runs
            ? new KindSnapshot(runs.Time, runs.Memory) : null;

    /// <summary>The sequence number of the last snapshot; 0 if there is none.</summary>
    public ulong LastSnapshot => _state.Snapshots.Last;

    /// <summary>The headers of all campaigns, in memory or archived.</summary>
    public HeaderList Headers => _state.Ledger.Archive.Headers;

    /// <summary>The header of a campaign, even of a deleted one; null if the id is free.</summary>
    public CampaignHeader? HeaderOf(CampaignId id) => _state.Ledger.Archive.HeaderOf(id);

    /// <summary>Why a campaign's latest steps would repeat another's that start at most once; else null.</summary>
    public string? GetRepetitionReason(CampaignGraph graph, CampaignOwner owner) =>
        RepeatedRuns.GetRefusalReason(_state.Ledger, graph, owner.Name, graph.Latest);

    /// <summary>The archived campaigns that the host must pass with the next entry.</summary>
    public IReadOnlyList<CampaignHeader> ArchivedNeededBy(LogEntry entry) => [.. _state.Ledger.Archive.NeededBy(entry)];

    /// <summary>Why a campaign cannot be deleted now; null if it can.</summary>
    public string? GetDeletionRefusalReason(CampaignHeader header) =>
        _state.Ledger.Archive.GetDeletionRefusalReason(header);

    /// <summary>A campaign; null if it is unknown or deleted.</summary>
    /// <exception cref="CampaignArchivedException">The host has to open it first.</exception>
    public CampaignQueries? Find(CampaignId id) =>
        _state.Ledger.Find(id) is { } campaign ? new CampaignQueries(campaign)
        : HeaderOf(id) is not { IsDeleted: false } header ? null
        : _findArchived?.Invoke(header) ?? throw new CampaignArchivedException(header);

    /// <summary>
    /// Estimates the cost of an activity at each member, best first. The campaign need not have been submitted.
    /// </summary>
    public IReadOnlyList<CandidateSnapshot> EstimateCandidates(
        CampaignGraph graph, int index, CampaignOwner owner, AgentId self, Instant now)
    {
        CampaignRecord? campaign = _state.Ledger.Find(graph.Id);
        ActivitySpec spec = campaign?.Spec(index) ?? graph.Activities[index];
        ActivityId id = new(graph.Id, index);
        int bucket = RendezvousHash.Bucket(id, _state.View);
        long brokerMicros = EstimateBrokerMicros(now);
        long? planned = campaign is null && spec.ExpectedTime is null && Protocol >= ProtocolVersion.CampaignControls
            ? _state.Kinds.Of(owner.Name, graph, index)?.Time?.ExpectedAt(0) : null;
        List<CandidateSnapshot> candidates = [];
        foreach (Member member in _state.View.Members)
        {
            bool own = member.Agent == self && campaign is not null;
            string refusal = (own
                ? _authorizer.GetRefusalReason(campaign!, index, self, brokerMicros)
                : _authorizer.GetRefusalReason(member, owner, spec)
                    ?? _authorizer.GetLifetimeRefusalReason(member.Capabilities, graph, index, brokerMicros)) ?? "";
            Bid? bid = _scheduler.BidsIn(bucket).FirstOrDefault(known => known.Bidder == member.Key).Bid;
            Resources offered = member.Capabilities.Total;
            BidItem? item = bid?.Items.Where(line => line.Activity == id).Cast<BidItem?>().FirstOrDefault();
            int speed = _state.Performance.SpeedOf(member);
            long run = (planned * 1000 / speed) ?? _state.Performance.Corrected(
                _state.History.ExpectedMicros(graph, index, speed), member.Agent, graph, index);
            LaneSchedule lanes = member.Capabilities.Workers is not null
                ? _state.Performance.LanesOf(member, brokerMicros) : member.Agent == self
                ? _runs.LanesAt(now) : new LaneSchedule(offered.MilliCores, bid?.BusyMicros ?? []);
            long wait = lanes.WaitMicros(spec.Resources.MilliCores);
            long bytes = own ? _costs.MoveBytes(campaign!, index, member.Key) : 0;
            long move = own ? _costs.Terms(campaign!, index, member.Key).MoveMicros : item?.MoveMicros ?? 0;
            candidates.Add(new CandidateSnapshot(member.Agent, refusal, wait, bytes, move, run));
        }

        return
        [
            .. candidates.Concat(Sites.Candidates(graph, index, owner))
                .OrderBy(candidate => candidate.Refusal.Length > 0)
                .ThenBy(candidate => candidate.TotalMicros),
        ];
    }

    /// <summary>Whether a member other than this one could run an activity and has not failed at it.</summary>
    public bool HasUntriedMember(ActivityId activity, AgentId self) =>
        _state.Ledger.Find(activity.Campaign) is { } campaign
        && EligibleMembers.Others(campaign, activity.Index, View, _state.Ledger.Silent)
            .Any(member => member.Agent != self);

    /// <summary>Why a member would not run an owner's activity; null if it would.</summary>
    public string? GetRefusalReason(Member member, CampaignOwner owner, ActivitySpec activity) =>
        _authorizer.GetRefusalReason(member, owner, activity);

    /// <summary>Why an agent with these capabilities denies a user a path; null if it is allowed.</summary>
    public string? GetReadRefusalReason(AgentId self, Capabilities own, DataRef.At at, CampaignOwner reader) =>
        _authorizer.Data.GetReadRefusalReason(self, own, at, reader);
}
