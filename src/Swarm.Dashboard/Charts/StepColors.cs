using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Charts;

/// <summary>Gives each step of a campaign one of the style sheet's colours, in the order of their definition.</summary>
public sealed class StepColors(CampaignTrace trace)
{
    /// <summary>The number of colours, after which they repeat.</summary>
    public const int Count = 8;

    private readonly Dictionary<string, int> _numbers = trace.Activities.Select(one => one.Definition.Kind.Name)
        .Distinct().Index().ToDictionary(step => step.Item, step => step.Index % Count);

    /// <summary>The number of a step's colour.</summary>
    public int Of(string step) => _numbers[step];

    /// <summary>The number of the colour of an activity's step.</summary>
    public int Of(TracedActivity activity) => Of(activity.Definition.Kind.Name);
}
