using Swarm.Core.Policies;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;

namespace Swarm.Simulation;

/// <summary>How a run is made from its seed.</summary>
public sealed record SimOptions
{
    /// <summary>How large it is.</summary>
    public SimScale Scale { get; init; } = SimScale.Small;

    /// <summary>Its faults; null to draw them.</summary>
    public FaultPlan? Plan { get; init; }

    /// <summary>The places, in the drawn plan, of the faults that are kept; null for all.</summary>
    public IReadOnlyCollection<int>? Keep { get; init; }

    /// <summary>Whether nobody cancels a campaign, or has one tried again.</summary>
    public bool IsUserSteady { get; init; }

    /// <summary>How committees agree; null to draw it.</summary>
    public AgreementMode? Mode { get; init; }

    /// <summary>What committees do alike; null to draw it, with <see cref="Mode"/>.</summary>
    public SwarmRules? Rules { get; init; }

    /// <summary>By which rule all agents give work away.</summary>
    public PolicyKind Policy { get; init; } = PolicyKind.Swarm;

    /// <summary>Whether the agents stand at all sites of FABRIC alike, instead of where it is drawn.</summary>
    public bool IsAtAllSites { get; init; }

    /// <summary>How hard the agents look for good rings; real ones try ten times as many moves.</summary>
    public int RingSteps { get; init; } = 1_000;

    /// <summary>One campaign of activities that need nothing, instead of drawn ones; null to draw them.</summary>
    public SimBag? Bag { get; init; }

    /// <summary>How often agents look at the time while something is decided, in microseconds; null to draw it.
    /// </summary>
    public long? BusyTickMicros { get; init; }

    /// <summary>Whether agents sign as real ones do, which costs most of the time; else signatures cost nothing.
    /// </summary>
    public bool HasRealSignatures { get; init; }

    /// <summary>Takes the transcript, line by line; null for nobody.</summary>
    public Action<string>? Trace { get; init; }

    /// <summary>Whether the transcript has what agents say to each other.</summary>
    public bool WithWords { get; init; }

    /// <summary>Fixed agents and campaigns instead of drawn ones; null to draw them.</summary>
    internal Scenarios.Scenario? Scenario { get; init; }

    /// <summary>Whether a rolling upgrade to the next protocol version runs beside the faults.</summary>
    public bool IsUpgrading { get; init; }

    /// <summary>Whether campaigns are resumed, and have checkpoints, retry policies and canceled activities.</summary>
    public bool IsResuming { get; init; }
}
