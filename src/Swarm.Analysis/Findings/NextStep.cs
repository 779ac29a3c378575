namespace Swarm.Analysis.Findings;

/// <summary>Something to do about a finding.</summary>
/// <param name="Text">What to do, without a full stop.</param>
/// <param name="Command">A shell command that does it, with names quoted; empty for a manual step.</param>
public sealed record NextStep(string Text, string Command = "");
