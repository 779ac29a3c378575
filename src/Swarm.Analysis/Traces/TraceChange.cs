namespace Swarm.Analysis.Traces;

/// <summary>One change of an activity, or of the campaign if <paramref name="Activity"/> is -1.</summary>
public readonly record struct TraceChange(
    long Micros, int Activity, ActivityState State, int Attempt = 1, string Agent = "")
{
    public ErrorCode Code { get; init; }

    public string? Message { get; init; }

    /// <summary>What the message says, as data; null if an agent before 0.5.0 has sent only the message.</summary>
    public StatusFacts? Facts { get; init; }

    public RunFigures? Figures { get; init; }

    /// <summary>The size of the activity's inputs; 0 if it is unknown.</summary>
    public long InputBytes { get; init; }

    public long OutputBytes { get; init; }
}
