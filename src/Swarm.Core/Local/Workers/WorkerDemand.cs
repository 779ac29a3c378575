using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Workers;

/// <summary>What an activity asks of the node that runs it.</summary>
/// <param name="Owner">Its owner.</param>
/// <param name="Spec">The activity. It stays at the site if any of its data does.</param>
/// <param name="ExpectedMicros">Its expected run time.</param>
/// <param name="SuitsAgent">Whether the agent could run it on its own cores.</param>
internal readonly record struct WorkerDemand(
    CampaignOwner Owner, ActivitySpec Spec, long ExpectedMicros, bool SuitsAgent)
{
    /// <summary>The workers on which it has failed, and when; null if there are none, or no others.</summary>
    internal IReadOnlyDictionary<WorkerNode, Instant>? FailedOn { get; init; }

    /// <summary>The hosts on which its step keeps failing; null if there are none, or no others.</summary>
    internal IReadOnlySet<string>? Avoided { get; init; }

    /// <summary>The factor on the cores that it reserves on a worker, to have fewer neighbours.</summary>
    internal int Spread { get; init; } = 1;

    internal Resources Needs => Spec.Resources;

    /// <summary>Demands with equal keys fit the same nodes.</summary>
    internal (object?, (string, string?), (Resources, int), long, long, (bool, bool, bool, bool)) Key => (
        (object?)FailedOn ?? Avoided,
        (Owner.Name, Spec.Placement.Tag),
        (Needs, Spread),
        ExpectedMicros,
        WorkerShape.DeclaredMicros(Spec),
        (WorkerShape.IsProgram(Spec), WorkerShape.NeedsSharing(Spec), Spec.StaysAtSite,
            Spec.Options.ContainsKey(EnvironmentOptions.Secrets)));

    /// <summary>What it reserves on a worker that is large enough for its needs.</summary>
    internal Resources NeedsOn(WorkerShape worker) => Spread <= 1 ? Needs : Needs with
    {
        MilliCores = (int)Math.Max(
            Needs.MilliCores, Math.Min((long)Spread * Needs.MilliCores, worker.Resources.MilliCores)),
    };
}
