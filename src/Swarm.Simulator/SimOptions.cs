using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Views;
using Swarm.Overlay.Builders;
using Swarm.Simulation.Faults;

namespace Swarm.Simulation;

/// <summary>The options of a simulation run. Anything unspecified is drawn from the seed.</summary>
public sealed record SimOptions
{
    /// <summary>The size ranges.</summary>
    public SimScale Scale { get; init; } = SimScale.Small;

    /// <summary>Its faults; null to draw them.</summary>
    public FaultPlan? Plan { get; init; }

    /// <summary>The indexes of the faults to keep from the plan; null for all.</summary>
    public IReadOnlyCollection<int>? Keep { get; init; }

    /// <summary>Whether the user never cancels or retries a campaign.</summary>
    public bool IsUserSteady { get; init; }

    /// <summary>The agreement mode; null to draw it.</summary>
    public AgreementMode? Mode { get; init; }

    /// <summary>The swarm's rules; null to draw them, using <see cref="Mode"/>.</summary>
    public SwarmRules? Rules { get; init; }

    /// <summary>The scheduling policy of all agents.</summary>
    public PolicyKind Policy { get; init; } = PolicyKind.Swarm;

    /// <summary>Answers each process's questions to a custom policy, in no virtual time; null without one.</summary>
    internal Func<World.SimProcess, Effect.AskPolicy, AgentInput.PolicyAnswered>? CustomPolicy { get; init; }

    /// <summary>Draws the virtual time of each such answer instead; may be null.</summary>
    internal Func<long>? CustomPolicyMicros { get; init; }

    /// <summary>Whether the agents are spread evenly over all FABRIC sites instead of at random.</summary>
    public bool IsAtAllSites { get; init; }

    /// <summary>The number of moves in a ring search; real agents use ten times as many.</summary>
    public int RingSteps { get; init; } = 1_000;

    /// <summary>Builds the rings in place of that search; may be null.</summary>
    internal IOverlayBuilder? RingBuilder { get; init; }

    /// <summary>Whether suspicions and view votes use the rings.</summary>
    internal bool GossipsMembership { get; init; } = true;

    /// <summary>Whether single links break and firewalls appear, beside the other faults.</summary>
    public bool BreaksLinks { get; init; }

    /// <summary>A bag of independent activities instead of random campaigns; may be null.</summary>
    public SimBag? Bag { get; init; }

    /// <summary>The tick interval during consensus, in microseconds; null to draw it.</summary>
    public long? BusyTickMicros { get; init; }

    /// <summary>
    /// Whether an agent's appends arrive in order, as on an unbroken connection. Otherwise jitter reorders them, which
    /// tests more but slows a deep pipeline down.
    /// </summary>
    public bool AreAppendsOrdered { get; init; }

    /// <summary>Whether to use real signatures, which dominate the run time.</summary>
    public bool HasRealSignatures { get; init; }

    /// <summary>Receives the transcript; may be null.</summary>
    public Action<string>? Trace { get; init; }

    /// <summary>Whether the transcript includes peer messages.</summary>
    public bool TracesMessages { get; init; }

    /// <summary>Fixed agents and campaigns instead of drawn ones; null to draw them.</summary>
    internal Scenarios.Scenario? Scenario { get; init; }

    /// <summary>The sites of the agents; null to draw them.</summary>
    internal World.SimMap? Map { get; init; }

    /// <summary>
    /// The failure detector's timeout. If it is set, all other timeouts are those of <see cref="Rules"/> and of real
    /// agents. Otherwise they are shortened, so that short runs reach them.
    /// </summary>
    internal long? DeadAfterMicros { get; init; }

    /// <summary>How often an activity may be requeued before it fails.</summary>
    internal int MaxReleases { get; init; } = ReplayLimits.Default.MaxReleases;

    /// <summary>The protocol version that all agents start with.</summary>
    public int Protocol { get; init; } = Core.Primitives.ProtocolVersion.Latest;

    /// <summary>
    /// Whether the swarm's id is derived as a real one, and so changes with each protocol version. A log that is to be
    /// encoded needs this.
    /// </summary>
    public bool HasRealId { get; init; }

    /// <summary>Whether an operator changes the policy while work runs, and agents advise at random.</summary>
    public bool IsChangingPolicy { get; init; }

    /// <summary>Whether retries remake results, with other content, and the count of copies changes.</summary>
    public bool IsRemaking { get; init; }

    /// <summary>Whether campaigns are pinned, and a changing retention deletes others.</summary>
    public bool HasRetention { get; init; }

    /// <summary>Whether activities have leases, programs survive a crash, and agents leave only to restart.</summary>
    public bool HasLeases { get; init; }

    /// <summary>How many workers each agent has.</summary>
    public int Workers { get; init; }

    /// <summary>Whether activities can run without inputs, and others fail, are canceled and are retried.</summary>
    public bool HasSurvivors { get; init; }

    /// <summary>Whether a third of the activities offer their result to the log, in any protocol.</summary>
    public bool HasValues { get; init; }

    /// <summary>Whether campaigns stay open for the steps of a program, which is killed and continues.</summary>
    public bool IsSteered { get; init; }

    /// <summary>Whether those programs also call a service, and hold an instrument.</summary>
    public bool HasServices { get; init; }

    /// <summary>Whether triggers start further campaigns.</summary>
    public bool IsTriggering { get; init; }

    /// <summary>Whether a rolling upgrade to the next protocol version runs beside the faults.</summary>
    public bool IsUpgrading { get; init; }

    /// <summary>Whether campaigns are resumed, and have snapshots, retry policies and canceled activities.</summary>
    public bool IsResuming { get; init; }

    /// <summary>
    /// Whether agents take frequent snapshots and restart from them, and the user deletes campaigns.
    /// </summary>
    public bool HasSnapshots { get; init; }

    /// <summary>Whether campaigns have generators, approvals and hooks. Resumed ones have none.</summary>
    public bool IsDynamic { get; init; }
}
