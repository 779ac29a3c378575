using Swarm.Core.Authorisation;

namespace Swarm.Core.Views;

/// <summary>
/// What an agent offers. It is published once per incarnation, so that all members use the same values.
/// </summary>
/// <param name="Plugins">The names of its plugins, and its offers of URL schemes, such as <c>root://</c>.</param>
/// <param name="Tags">The tags that placements can select.</param>
/// <param name="Aliases">Other names for it in references and placements.</param>
/// <param name="Resources">The total resources available to runs.</param>
/// <param name="SpeedPermille">Its relative speed: 1000 is the reference, and 2000 is twice as fast.</param>
public sealed record Capabilities(
    IReadOnlyList<string> Plugins,
    IReadOnlyList<string> Tags,
    IReadOnlyList<string> Aliases,
    Resources Resources,
    int SpeedPermille)
{
    /// <summary>The alias that matches every name and tag. The private agent of <c>--local</c> has it.</summary>
    public const string AnyPlace = "(any)";

    /// <summary>The most jobs of <see cref="ClusterPlugins"/> that an agent keeps queued or running.</summary>
    public const int MaxClusterJobs = 200;

    private static readonly Resources s_nothing = new(0);

    /// <summary>
    /// The batch plugins whose jobs only the batch system limits. Such a job may exceed <see cref="Resources"/>, and
    /// holds none of them.
    /// </summary>
    public IReadOnlyList<string> ClusterPlugins { get; init; } = [];

    /// <summary>Its authorisation policy.</summary>
    public AllowPolicy Allow { get; init; } = AllowPolicy.AllUsers;

    /// <summary>For a pilot in a log of 0.5.0 or earlier, the end of its job in broker time; else 0.</summary>
    public long EndsMicros { get; init; }

    /// <summary>The pilots that it could launch, in a log of 0.5.0 or earlier; else null.</summary>
    public PilotOffer? Pilots { get; init; }

    /// <summary>Its workers; null if it has none. The state adds them to the view, whose digest omits them.</summary>
    public WorkerOffer? Workers { get; init; }

    /// <summary>Its own resources and those of its connected workers. No single activity can use them all.</summary>
    public Resources Total => Workers is null ? Resources : Resources.Plus(Workers.Total);

    /// <summary>The same with the shapes of workers that it has withdrawn, which an earlier proposal may use.</summary>
    internal Capabilities WithWithdrawn => Workers is not { Withdrawn.Count: > 0 } ? this
        : this with { Workers = Workers with { Shapes = [.. Workers.Shapes, .. Workers.Withdrawn] } };

    /// <summary>Set by replay for an agent that joined before <see cref="AnyPlace"/> had a meaning.</summary>
    internal bool IgnoresAnyPlace { get; init; }

    internal bool MatchesEveryPlacement => !IgnoresAnyPlace && Aliases.Contains(AnyPlace, StringComparer.Ordinal);

    /// <summary>Whether an activity is a job of one of the <see cref="ClusterPlugins"/>.</summary>
    internal bool Submits(ActivitySpec activity) =>
        ClusterPlugins.Count > 0 && ClusterPlugins.Contains(activity.Plugin, StringComparer.Ordinal);

    internal bool Has(InstrumentUse instrument) =>
        MatchesEveryPlacement || Tags.Contains(instrument.Tag, StringComparer.Ordinal);

    /// <summary>What an open attempt of an activity keeps from the agent's other work.</summary>
    internal Resources HeldBy(ActivitySpec activity) => Submits(activity) ? s_nothing : activity.HeldResources;

    /// <summary>Whether the agent can run an activity, ignoring ownership.</summary>
    public bool CanRun(AgentId self, ActivitySpec activity) => GetRefusalReason(self, activity) is null;

    /// <summary>Whether the agent can run an owner's activity and its policy allows it.</summary>
    public bool CanRun(AgentId self, CampaignOwner owner, ActivitySpec activity) =>
        FindObstacle(self, owner, activity) is null && Allow.Allows(owner, activity);

    /// <summary>Why the agent cannot or may not run an owner's activity; null if it can.</summary>
    public string? GetRefusalReason(AgentId self, CampaignOwner owner, ActivitySpec activity) =>
        FindObstacle(self, owner, activity) ?? Allow.GetRefusalReason(self, owner, activity);

    /// <summary>Why the agent cannot run an activity; null if it can.</summary>
    public string? GetRefusalReason(AgentId self, ActivitySpec activity) => FindObstacle(self, null, activity);

    /// <summary>Why an agent that leaves programs to its workers refuses one; otherwise null.</summary>
    internal string? GetExclusionReason(CampaignOwner owner, ActivitySpec activity) =>
        Workers is { IsExclusive: true } && Workers.Takes(activity)
        && Workers.GetRefusalReason(owner, activity) is { } why ? $"it runs programs only on workers, and {why}" : null;

    private string? FindObstacle(AgentId self, CampaignOwner? owner, ActivitySpec activity)
    {
        if (activity.Instrument is { } use && !Has(use))
        {
            return $"it has no instrument '{use.Name}' in its setting 'instruments'";
        }

        if (!MatchesPlacement(self, activity.Placement))
        {
            return $"the activity is placed on '{activity.Placement}'";
        }

        if (activity.IsGenerated && !Plugins.Contains(Expansion.Plugin, StringComparer.Ordinal))
        {
            return "it refuses generated work";
        }

        if (!Plugins.Contains(activity.Plugin, StringComparer.Ordinal))
        {
            return $"it has no plugin '{activity.Plugin}'";
        }

        if (EnvironmentOptions.FindMissingPlugin(activity, Plugins) is { } provider)
        {
            return $"it has no plugin '{provider}' for the activity's environment ('swarm plugin list' says why)";
        }

        if (StorageSchemes.FindObstacle(activity, Plugins) is { } noCommand)
        {
            return noCommand;
        }

        if (activity.Placement.Group is not null && Workers is not null)
        {
            return Workers.GetRefusalReason(owner, activity);
        }

        return activity.Resources.FitsIn(Resources) || Submits(activity) || Workers?.CanRun(owner, activity) == true
            ? null
            : $"it offers {Describe(Resources)}, the activity needs {Describe(activity.Resources)}"
                + (Workers is null ? "" : $" on one node, and {Workers.GetRefusalReason(owner, activity)}");
    }

    /// <summary>Describes why an activity would not finish before the agent leaves; null if it would.</summary>
    /// <param name="runMicros">The activity's maximum run time.</param>
    /// <param name="brokerMicros">The current broker time.</param>
    public string? GetLifetimeRefusalReason(long runMicros, long brokerMicros) =>
        EndsMicros == 0 || brokerMicros + runMicros <= EndsMicros ? null
            : $"it leaves in {Math.Max(0, EndsMicros - brokerMicros) / 1_000_000} s, and the activity may take "
                + $"{runMicros / 1_000_000} s";

    /// <summary>Whether a placement selects the agent.</summary>
    public bool MatchesPlacement(AgentId self, Placement placement) =>
        (placement.Site is null
            && (placement.Group is { } group ? Workers?.Shapes.Any(shape => shape.Group == group) == true
                : placement.Tag is { } tag ? Tags.Contains(tag, StringComparer.Ordinal)
                : placement.Agent is not { } name
                    || name == self.Text
                    || Aliases.Contains(name, StringComparer.Ordinal)))
        || MatchesEveryPlacement;

    internal static string Describe(Resources resources) =>
        $"{resources.Cores} cores, {resources.MemoryBytes >> 20} MiB and {resources.Gpus} GPUs";
}
