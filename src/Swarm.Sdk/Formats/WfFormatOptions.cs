namespace Swarm.Sdk.Formats;

/// <summary>Options for replaying a recorded workflow.</summary>
public sealed record WfFormatOptions
{
    /// <summary>A fixed campaign id, which makes dispatch idempotent; null for a new id.</summary>
    public string? Id { get; init; }

    /// <summary>
    /// Multiplies the recorded times. Default 1; 0.01 replays an hour in 36 s, which makes scheduling and transfers a
    /// hundred times as significant relative to the tasks.
    /// </summary>
    public double TimeScale { get; init; } = 1;

    /// <summary>Multiplies the recorded file sizes. Default 1; 0 makes all files empty.</summary>
    public double SizeScale { get; init; } = 1;

    /// <summary>
    /// Whether activities request the recorded cores and memory. Default true. If false, each takes one core, so a
    /// small swarm can replay a workflow from large machines.
    /// </summary>
    public bool KeepNeeds { get; init; } = true;
}
