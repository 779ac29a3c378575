namespace Swarm.Analysis.Findings;

/// <summary>The rule that explains a failed attempt, and the line that shows it.</summary>
/// <param name="Status">The exit code or signal, such as "exit code 2"; empty if there is none.</param>
internal sealed record Diagnosis(FailureRule Rule, string Evidence, string Status = "");
