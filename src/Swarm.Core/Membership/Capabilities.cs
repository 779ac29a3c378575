using Swarm.Core.Authorisation;

namespace Swarm.Core.Membership;

/// <summary>What an agent offers, told once in each incarnation so that everybody judges by the same facts.</summary>
/// <param name="Plugins">The names of its plugins.</param>
/// <param name="Tags">Words that placements may ask for.</param>
/// <param name="Aliases">Other names by which references and placements may call it.</param>
/// <param name="Resources">What runs may use together.</param>
/// <param name="SpeedPermille">How fast it works: 1000 is the reference, 2000 twice as fast.</param>
public sealed record Capabilities(
    IReadOnlyList<string> Plugins,
    IReadOnlyList<string> Tags,
    IReadOnlyList<string> Aliases,
    Resources Resources,
    int SpeedPermille)
{
    /// <summary>The alias of an agent that stands in for every name and tag: the private agent of <c>--local</c>.</summary>
    public const string AnyPlace = "(any)";

    /// <summary>What it does for whom.</summary>
    public Allowance Allow { get; init; } = Allowance.Everybody;

    /// <summary>
    /// When it leaves by itself, by the broker's clock in microseconds since 1970; 0 for an agent that stays.
    /// </summary>
    public long EndsMicros { get; init; }

    /// <summary>What each pilot offers that the agent may send for; null when there are none.</summary>
    public PilotOffer? Pilots { get; init; }

    /// <summary>Set by replay for an agent that joined before <see cref="AnyPlace"/> had a meaning.</summary>
    internal bool IgnoresAnyPlace { get; init; }

    /// <summary>Whether every placement means this agent.</summary>
    internal bool IsEverywhere => !IgnoresAnyPlace && Aliases.Contains(AnyPlace, StringComparer.Ordinal);

    /// <summary>Whether an agent of this name can run an activity, whoever owns it.</summary>
    public bool CanRun(AgentId self, ActivitySpec activity) => WhyNot(self, activity) is null;

    /// <summary>Whether an agent of this name can and may run an owner's activity.</summary>
    public bool CanRun(AgentId self, CampaignOwner owner, ActivitySpec activity) =>
        CanRun(self, activity) && Allow.Allows(owner, activity);

    /// <summary>Why an agent of this name cannot or may not run an owner's activity, for people; null when it can.
    /// </summary>
    public string? WhyNot(AgentId self, CampaignOwner owner, ActivitySpec activity) =>
        WhyNot(self, activity) ?? Allow.WhyNot(self, owner, activity);

    /// <summary>Why an agent of this name cannot run an activity, for people; null when it can.</summary>
    public string? WhyNot(AgentId self, ActivitySpec activity)
    {
        if (!IsAt(self, activity.Placement))
        {
            return $"it is to run on '{activity.Placement}'";
        }

        if (!Plugins.Contains(activity.Plugin, StringComparer.Ordinal))
        {
            return $"it has no plugin '{activity.Plugin}'";
        }

        return activity.Resources.FitsIn(Resources)
            ? null
            : $"it offers {Describe(Resources)}, the activity needs {Describe(activity.Resources)}";
    }

    /// <summary>Why an activity would not end before the agent does, for people; null when it would.</summary>
    /// <param name="runMicros">How long it may take.</param>
    /// <param name="brokerMicros">The broker's time.</param>
    public string? WhyNotInTime(long runMicros, long brokerMicros) =>
        EndsMicros == 0 || brokerMicros + runMicros <= EndsMicros ? null
            : $"it leaves in {Math.Max(0, EndsMicros - brokerMicros) / 1_000_000} s, and the activity may take "
                + $"{runMicros / 1_000_000} s";

    /// <summary>Whether an agent of this name is one that a placement means.</summary>
    public bool IsAt(AgentId self, Placement placement) =>
        (placement.Tag is { } tag
            ? Tags.Contains(tag, StringComparer.Ordinal)
            : placement.Agent is not { } name
                || name == self.Text
                || Aliases.Contains(name, StringComparer.Ordinal))
        || IsEverywhere;

    private static string Describe(Resources resources) =>
        $"{resources.Cores} cores, {resources.MemoryBytes >> 20} MiB and {resources.Gpus} GPUs";
}
