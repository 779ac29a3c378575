using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core;

/// <summary>
/// The local settings of an agent's core. None may affect whether a log entry is valid: such limits belong in
/// <see cref="Membership.ReplayLimits"/>. Times are durations in microseconds (docs/decisions/0002).
/// </summary>
public sealed record CoreSettings
{
    /// <summary>What this agent offers.</summary>
    public required Membership.Capabilities Capabilities { get; init; }

    /// <summary>What its signatures are checked by.</summary>
    public required Membership.PublicKey PublicKey { get; init; }

    /// <summary>Where its peers reach it, as <c>host:port</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>Whether it may found a swarm when the log is empty; a joiner may not.</summary>
    public bool MayFound { get; init; }

    /// <summary>What all agents of the swarm do alike, if this one founds it.</summary>
    public Membership.SwarmRules Rules { get; init; } = Membership.SwarmRules.Default;

    /// <summary>The highest protocol version that this agent supports. A swarm that it founds starts with it.</summary>
    public int Protocol { get; init; } = Membership.ProtocolVersion.Latest;

    /// <summary>
    /// By which rule this agent gives work away when it is the proposer, and orders what is ready. Default
    /// <see cref="PolicyKind.Swarm"/>. Agents of one swarm may differ: what they decide stands all the same, but they
    /// will not pull in one direction.
    /// </summary>
    public PolicyKind Policy { get; init; } = PolicyKind.Swarm;

    /// <summary>
    /// How often members say that they are here. Default 0.5 s. Lower finds the dead sooner; each halving doubles the
    /// messages at rest.
    /// </summary>
    public long HeartbeatMicros { get; init; } = 500_000;

    /// <summary>
    /// How long a member may be silent before it is taken for dead. Default 2.5 s, five heartbeats. Lower re-runs its
    /// work sooner; too low takes the slow for dead.
    /// </summary>
    public long DeadAfterMicros { get; init; } = 2_500_000;

    /// <summary>
    /// A gap between inputs that means this process itself stood still: nobody is blamed for it. Default 1 s, below
    /// <see cref="DeadAfterMicros"/>.
    /// </summary>
    public long PausedAfterMicros { get; init; } = 1_000_000;

    /// <summary>How long to wait before saying again what may have been lost. Default 0.5 s.</summary>
    public long RepeatMicros { get; init; } = 500_000;

    /// <summary>
    /// How long a proposer waits for the bids of members that could run an activity. Default 20 ms. It is only waited
    /// out when a member is slow; higher places better, lower decides sooner.
    /// </summary>
    public long BidWaitMicros { get; init; } = 20_000;

    /// <summary>
    /// The most activities a proposer gives away at once. Default 512, the most a batch may have. Higher costs fewer
    /// signatures for each; 1 decides about each alone.
    /// </summary>
    public int MaxBatch { get; init; } = Consensus.Batch.MaxItems;

    /// <summary>
    /// How long after a proposal a later slot may be opened while it is under way. Default 20 ms: where a decision is
    /// in the log sooner, one batch follows the other, and what becomes ready meanwhile shares its signatures.
    /// </summary>
    public long SlotPaceMicros { get; init; } = 20_000;

    /// <summary>
    /// How long a silent proposer keeps its turn in ballot 0 while round trips are not known; doubled in each ballot.
    /// Default 0.5 s. Afterwards it is the bid wait and three round trips, within the two limits below.
    /// </summary>
    public long BallotMicros { get; init; } = 500_000;

    /// <summary>
    /// The least time that a proposer has, whatever the round trips. Default 0.15 s, above the pauses of a busy host
    /// and of its disk. Lower replaces the dead sooner; too low replaces the slow, which costs a round.
    /// </summary>
    public long MinBallotMicros { get; init; } = 150_000;

    /// <summary>The most time that a proposer has in ballot 0, whatever the round trips. Default 2 s.</summary>
    public long MaxBallotMicros { get; init; } = 2_000_000;

    /// <summary>
    /// How long the second in line waits before it appends a decision itself. Default 0.3 s; the third twice.
    /// </summary>
    public long AppendRankMicros { get; init; } = 300_000;

    /// <summary>How long an append without an answer counts as under way. Default 3 s.</summary>
    public long AppendUnknownMicros { get; init; } = 3_000_000;

    /// <summary>
    /// How much work an agent takes beyond what it can run at once, as time. Default 30 ms, a few times a decision.
    /// Higher hides slow decisions; lower leaves more to be placed better.
    /// </summary>
    public long AheadMicros { get; init; } = 30_000;

    /// <summary>The most activities an agent holds beyond what it runs. Default 256.</summary>
    public int MaxAhead { get; init; } = 256;

    /// <summary>
    /// How old a run is when it is reported as running. Default 0.1 s: shorter ones only report their end.
    /// </summary>
    public long ReportAfterMicros { get; init; } = 100_000;

    /// <summary>How often a run that waits or runs for long is reported anew. Default 15 s.</summary>
    public long ProgressMicros { get; init; } = 15_000_000;

    /// <summary>
    /// How long after its last report a run is reported anew when it says something new about how far it is.
    /// Default 2 s.
    /// </summary>
    public long NoteMicros { get; init; } = 2_000_000;

    /// <summary>
    /// How long the log must have been silent before somebody writes only to move its time on. Default 1 s: whatever
    /// the broker's clock does, no more than one such entry a second.
    /// </summary>
    public long ClockQuietMicros { get; init; } = 1_000_000;

    /// <summary>How long holders may take to answer a need before it is asked again. Default 0.3 s.</summary>
    public long OfferWaitMicros { get; init; } = 300_000;

    /// <summary>How often a need is asked before nobody is taken to have it. Default 4.</summary>
    public int OfferRounds { get; init; } = 4;

    /// <summary>
    /// How long after a view began an agent tells which latencies it knows, if some are missing still. Default 5 s.
    /// Lower finds good rings sooner where members do not answer; higher knows more.
    /// </summary>
    public long RowsWaitMicros { get; init; } = 5_000_000;

    /// <summary>
    /// How long a view uses its rings before better ones are looked for. Default 5 min. Lower follows changes of the
    /// network sooner, for a search by three members each time.
    /// </summary>
    public long RingsAgainMicros { get; init; } = 300_000_000;

    /// <summary>
    /// How many moves a search for rings tries in a swarm of 100 and more, else by its size fewer. Default 10,000: a
    /// third of a second for 100 members, a second for 500. Higher brings the last percent.
    /// </summary>
    public int RingSteps { get; init; } = 10_000;

    /// <summary>
    /// Whom the swarm trusts, as its authority signed it, if this agent founds it. Default none: then an agent's word
    /// is enough for what users order.
    /// </summary>
    public string Trust { get; init; } = "";

    /// <summary>What an unknown activity is expected to run for, in microseconds. Default 1 s.</summary>
    public long UnknownRunMicros { get; init; } = 1_000_000;

    /// <summary>The bandwidth that is assumed before one was measured. Default 100 MB/s.</summary>
    public long UnknownBytesPerSecond { get; init; } = 100_000_000;

    /// <summary>The size assumed for an input at another agent until that agent reports it. Default 64 MiB.</summary>
    public long UnknownSizeBytes { get; init; } = 64L << 20;

    /// <summary>
    /// What an activity is expected to leave before any of its campaign ended, in bytes: enough that of two that are
    /// alike the one that sends faster is chosen. Default 8 MB.
    /// </summary>
    public long UnknownOutputBytes { get; init; } = 8_000_000;
}
