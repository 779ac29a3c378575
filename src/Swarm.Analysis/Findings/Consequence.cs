namespace Swarm.Analysis.Findings;

/// <summary>An effect of a finding, which is shown under it and not as a cause of its own.</summary>
/// <param name="Text">The effect, such as "7 activities were skipped: merge, plot-* (6)".</param>
/// <param name="Activities">The indexes of the affected activities.</param>
public sealed record Consequence(string Text, IReadOnlyList<int> Activities);
