namespace Swarm.Analysis.Findings;

/// <summary>The result of an analysis.</summary>
/// <param name="Summary">The campaign's outcome and the number of findings, in one or two sentences.</param>
/// <param name="Findings">In order of severity, then of blocked activities, then of time.</param>
public sealed record CampaignAnalysis(string Summary, IReadOnlyList<Finding> Findings);
