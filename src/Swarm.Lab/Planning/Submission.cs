namespace Swarm.Lab.Planning;

/// <summary>A campaign and the time at which it is submitted.</summary>
internal sealed record Submission(TimeSpan At, CampaignGraph Graph);
