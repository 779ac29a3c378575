namespace Swarm.Analysis.Findings;

/// <summary>A root cause or an anomaly. Its texts are single lines without control characters.</summary>
/// <param name="Rule">The stable id of the rule, such as <c>out-of-memory</c>.</param>
/// <param name="Title">What happened, without a full stop.</param>
public sealed record Finding(string Rule, Severity Severity, string Title)
{
    /// <summary><c>F1</c>, <c>F2</c> and so on, in the order of the analysis.</summary>
    public string Id { get; init; } = "";

    public FaultOrigin Origin { get; init; }

    /// <summary>The line of output, the message or the measurement on which the finding rests.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>Further sentences, such as why the activity and not its agent is at fault.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The indexes of the activities that it concerns. The evidence is from the first.</summary>
    public IReadOnlyList<int> Activities { get; init; } = [];

    /// <summary>The attempt from which the evidence is; 0 for none.</summary>
    public int Attempt { get; init; }

    /// <summary>The agent that it concerns, or from which the evidence is; empty for none.</summary>
    public string Agent { get; init; } = "";

    /// <summary>The arguments of the first activity; empty if they were not read.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The same as one line for a shell.</summary>
    public string Command => AnalysisScope.Line(Sdk.ShellWords.Join(Arguments));

    /// <summary>When it first showed, in broker time.</summary>
    public long Micros { get; init; }

    /// <summary>The number of other activities that were skipped or cannot start because of it.</summary>
    public int Blocked { get; init; }

    /// <summary>The number of attempts that it wasted.</summary>
    public int WastedAttempts { get; init; }

    /// <summary>The time for which those attempts used their agents.</summary>
    public long BadputMicros { get; init; }

    public IReadOnlyList<Consequence> Consequences { get; init; } = [];

    public IReadOnlyList<NextStep> NextSteps { get; init; } = [];
}
