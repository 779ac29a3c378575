namespace Swarm.Analysis.Findings;

/// <summary>The rule that explains a failed attempt, and the line that shows it.</summary>
/// <param name="Status">The exit code or signal, such as "exit code 2"; empty if there is none.</param>
internal sealed record Diagnosis(FailureRule Rule, string Evidence, string Status = "")
{
    /// <summary>Whether the evidence is a line of the program that reads like an error.</summary>
    internal bool IsErrorLine { get; init; }

    /// <summary>Whether the evidence is no output of the program, so that only its step tells causes apart.</summary>
    internal bool IsOfStep { get; init; }
}
