namespace Swarm.Analysis.Traces;

/// <summary>How a campaign was started and what its steps run, without secrets.</summary>
/// <param name="Launch">Its command line, parameters and source; null if they were not recorded.</param>
/// <param name="Steps">Its first steps.</param>
public sealed record CampaignDefinition(LaunchRecord? Launch, IReadOnlyList<CampaignDefinition.StepDefinition> Steps)
{
    /// <summary>What a reader gets who does not own the campaign.</summary>
    public static CampaignDefinition Unknown { get; } = new(null, []);

    /// <summary>A step, with the command of its first activity as it was written, and its environments.</summary>
    public sealed record StepDefinition(
        string Name, string Activity, string Command, IReadOnlyList<string> Environments);
}
