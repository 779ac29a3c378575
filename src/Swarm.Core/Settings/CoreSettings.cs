using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Settings;

/// <summary>
/// The local settings of an agent's core. None may affect whether a log entry is valid: such limits belong in
/// <see cref="ReplayLimits"/>. Durations are in microseconds.
/// </summary>
public sealed record CoreSettings
{
    /// <summary>The default of <see cref="DeadAfterMicros"/>.</summary>
    public const long DefaultDeadAfterMicros = 2_500_000;

    /// <summary>The approximate number of members that bid for an activity at first.</summary>
    public const int BidderSampleSize = 24;

    private const long DefaultBidWaitMicros = 20_000;
    private const long DefaultEarlyBindingWaitMicros = 400_000;

    /// <summary>The capabilities that this agent offers.</summary>
    public required Capabilities Capabilities { get; init; }

    /// <summary>The public key that verifies its signatures.</summary>
    public required PublicKey PublicKey { get; init; }

    /// <summary>Its peer endpoint, as <c>host:port</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>Whether it may found a swarm when the log is empty. A joiner may not.</summary>
    public bool MayFound { get; init; }

    /// <summary>The swarm-wide rules, used if this agent founds the swarm.</summary>
    public SwarmRules Rules { get; init; } = SwarmRules.Default;

    /// <summary>The highest protocol version that this agent supports. A swarm that it founds starts with it.</summary>
    public int Protocol { get; init; } = ProtocolVersion.Latest;

    /// <summary>
    /// The policy that this agent uses to order ready work and, as proposer, to assign it. Default
    /// <see cref="PolicyKind.Swarm"/>. Agents of one swarm may use different policies: their decisions remain valid but
    /// are not coordinated.
    /// </summary>
    public PolicyKind Policy { get; init; } = PolicyKind.Swarm;

    /// <summary>
    /// Whether the host has a custom policy that advises <see cref="Policy"/>, until an operator sets a policy for the
    /// swarm. Default false.
    /// </summary>
    public bool HasCustomPolicy { get; init; }

    /// <summary>
    /// The heartbeat interval. Default 0.5 s. A lower value detects failures sooner; halving it doubles the idle
    /// traffic.
    /// </summary>
    public long HeartbeatMicros { get; init; } = 500_000;

    /// <summary>
    /// How long a member may be silent before it is suspected. Default 2.5 s, or five heartbeats. A lower value reruns
    /// its work sooner; too low a value mistakes slow members for failed ones.
    /// </summary>
    public long DeadAfterMicros { get; init; } = DefaultDeadAfterMicros;

    /// <summary>
    /// A gap between inputs longer than this means that this process was paused, so no peer is suspected for it.
    /// Default 1 s; keep it below <see cref="DeadAfterMicros"/>.
    /// </summary>
    public long PausedAfterMicros { get; init; } = 1_000_000;

    /// <summary>The interval between resends of messages that may have been lost. Default 0.5 s.</summary>
    public long RepeatMicros { get; init; } = 500_000;

    /// <summary>
    /// How long a proposer waits for bids from eligible members. Default 20 ms. The full time elapses only if a member
    /// is slow. A higher value improves placement; a lower one decides sooner.
    /// </summary>
    public long BidWaitMicros { get; init; } = DefaultBidWaitMicros;

    /// <summary>
    /// How much longer it waits under a policy that assigns at once, which would otherwise queue all work at the
    /// nearest agents. It also bounds the wait for a clearly faster member. Default 0.4 s, which covers an
    /// intercontinental round trip.
    /// </summary>
    public long EarlyBindingWaitMicros { get; init; } = DefaultEarlyBindingWaitMicros;

    /// <summary>
    /// The maximum number of activities in one proposal. Default 512, the limit of a batch. Larger batches need fewer
    /// signatures per activity; 1 decides each activity separately.
    /// </summary>
    public int MaxBatch { get; init; } = Batch.MaxItems;

    /// <summary>
    /// The minimum time after a proposal before the next slot is opened while it is still undecided. Default 20 ms. If
    /// decisions are faster than that, batches run in sequence and work that becomes ready meanwhile shares one batch.
    /// </summary>
    public long SlotPaceMicros { get; init; } = 20_000;

    /// <summary>
    /// The timeout of ballot 0 until round-trip times are known, doubled for each ballot. Default 0.5 s. Once they are
    /// known, the timeout is the bid wait plus three round trips, within the two limits below.
    /// </summary>
    public long BallotMicros { get; init; } = 500_000;

    /// <summary>
    /// The minimum ballot timeout. Default 0.15 s, which exceeds the pauses of a busy host and its disk. A lower value
    /// replaces failed proposers sooner; too low a value replaces slow ones, which costs a round.
    /// </summary>
    public long MinBallotMicros { get; init; } = 150_000;

    /// <summary>The maximum timeout of ballot 0. Default 2 s.</summary>
    public long MaxBallotMicros { get; init; } = 2_000_000;

    /// <summary>
    /// The delay per rank before a member appends a decision in place of the proposer. Default 0.3 s.
    /// </summary>
    public long AppendRankMicros { get; init; } = 300_000;

    /// <summary>How long an unacknowledged append counts as in flight. Default 3 s.</summary>
    public long AppendUnknownMicros { get; init; } = 3_000_000;

    /// <summary>
    /// How much work an agent prefetches beyond what it can run at once, as time. Default 30 ms, a few decision
    /// latencies. A higher value hides slow decisions; a lower one leaves more work to be placed better.
    /// </summary>
    public long AheadMicros { get; init; } = 30_000;

    /// <summary>How many times more is prefetched from a backlog of activities known to be brief.</summary>
    internal const int BacklogFactor = 8;

    /// <summary>Longer activities are not prefetched, and prefetched ones do not wait behind them.</summary>
    internal const long LongMicros = 300_000;

    /// <summary>How long later activities may pass a blocked one. Without a limit, they would starve it.</summary>
    internal const long MaxBackfillMicros = 30_000_000;

    /// <summary>The maximum number of activities that an agent queues beyond those it runs. Default 256.</summary>
    public int MaxAhead { get; init; } = 256;

    /// <summary>
    /// How long a run must last before it is reported as running. Default 0.1 s. Shorter runs report only their result.
    /// </summary>
    public long ReportAfterMicros { get; init; } = 100_000;

    /// <summary>The interval between progress reports of a queued or running attempt. Default 15 s.</summary>
    public long ProgressMicros { get; init; } = 15_000_000;

    /// <summary>The minimum time between reports when a run's progress note changes. Default 2 s.</summary>
    public long NoteMicros { get; init; } = 2_000_000;

    /// <summary>
    /// How long the log must be idle before a member appends a no-op entry to advance log time. Default 1 s, so there
    /// is at most one such entry per second whatever the broker's clock does.
    /// </summary>
    public long ClockQuietMicros { get; init; } = 1_000_000;

    /// <summary>How long to wait for offers before a data request is repeated. Default 0.3 s.</summary>
    public long OfferWaitMicros { get; init; } = 300_000;

    /// <summary>How many times a data request is sent before the content counts as missing. Default 4.</summary>
    public int OfferRounds { get; init; } = 4;

    /// <summary>
    /// How long after a view change an agent waits for missing latency measurements before it publishes its row.
    /// Default 5 s. A lower value finds good rings sooner when members do not reply; a higher one gathers more data.
    /// </summary>
    public long RowsWaitMicros { get; init; } = 5_000_000;

    /// <summary>
    /// The interval between searches for better rings within a view. Default 5 min. A lower value adapts to network
    /// changes sooner; each search occupies three members.
    /// </summary>
    public long RingsAgainMicros { get; init; } = 300_000_000;

    /// <summary>
    /// The number of moves in a ring search for 100 or more members; smaller swarms use fewer. Default 10,000, which
    /// takes a third of a second for 100 members and a second for 500. More steps gain only the last percent.
    /// </summary>
    public int RingSteps { get; init; } = 10_000;

    /// <summary>
    /// Whether suspicions and view votes use the rings of a large swarm. Default true; experiments compare with false.
    /// </summary>
    public bool GossipsMembership { get; init; } = true;

    /// <summary>
    /// The CA-signed trust list, used if this agent founds the swarm. Default none, in which case user requests need no
    /// signature.
    /// </summary>
    public string Trust { get; init; } = "";

    /// <summary>
    /// How much work in the log makes this agent request a snapshot; see <c>SnapshotState.Work</c>. Default 0,
    /// which means never.
    /// </summary>
    public long SnapshotWork { get; init; }

    /// <summary>How long the log must be idle before a tenth of that work is enough. Default 20 s.</summary>
    public long SnapshotIdleMicros { get; init; } = 20_000_000;

    /// <summary>The run time assumed for an activity without an estimate, in microseconds. Default 1 s.</summary>
    public long UnknownRunMicros { get; init; } = 1_000_000;

    /// <summary>The bandwidth assumed until one is measured. Default 100 MB/s.</summary>
    public long UnknownBytesPerSecond { get; init; } = 100_000_000;

    /// <summary>The size assumed for an input at another agent until that agent reports it. Default 64 MiB.</summary>
    public long UnknownSizeBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The output size assumed until an activity of the campaign has completed, in bytes. Default 8 MB, which is enough
    /// to prefer the agent with the faster link when two are otherwise equal.
    /// </summary>
    public long UnknownOutputBytes { get; init; } = 8_000_000;

    /// <summary>How long a proposer with the default settings waits for any missing bid under a policy.</summary>
    public static long DefaultBidWindowMicros(PolicyKind policy) =>
        DefaultBidWaitMicros + (SchedulingPolicies.BindsEarly(policy) ? DefaultEarlyBindingWaitMicros : 0);
}
