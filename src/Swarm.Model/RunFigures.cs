namespace Swarm.Model;

/// <summary>The timings and resource usage of one attempt, measured by the agent that ran it.</summary>
/// <param name="StagedBytes">Bytes transferred to the agent for its inputs.</param>
/// <param name="StagingMicros">Time spent staging inputs, in microseconds.</param>
/// <param name="RunMicros">Time the plugin ran, in microseconds.</param>
/// <param name="KeepMicros">
/// Time spent hashing and storing outputs, in microseconds. For a batch job it counts from the job's end.
/// </param>
public sealed record RunFigures(long StagedBytes = 0, long StagingMicros = 0, long RunMicros = 0, long KeepMicros = 0)
{
    private const int MaxEnvironmentLength = 16_384;
    private const long LateResultMicros = 1_000_000;
    private const string WorkerLabel = "worker: ";

    /// <summary>Nothing was measured.</summary>
    public static RunFigures None { get; } = new();

    /// <summary>The resource usage of its programs.</summary>
    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>Whether the outputs are those of an earlier run, so that no program was started.</summary>
    public bool IsReused { get; init; }

    /// <summary>In a resumed campaign, why the earlier result was not reused; otherwise empty.</summary>
    public string RerunReason { get; init; } = "";

    /// <summary>
    /// The software that the agent resolved for it: a line each that begins with <c>modules:</c>, <c>conda:</c> or
    /// <c>image:</c>. Empty if it asked for none.
    /// </summary>
    public string Environment { get; init => field = Shorten(value); } = "";

    /// <summary>The size of its inputs, if some are from outside the campaign; otherwise 0.</summary>
    internal long InputBytes { get; init; }

    /// <summary>The automatic limits that its program was started with.</summary>
    internal RunLimits Granted { get; init; }

    /// <summary>The worker that ran the attempt, which the first line of the environment names; null if none.</summary>
    internal string? Worker => Environment.StartsWith(WorkerLabel, StringComparison.Ordinal)
        ? Environment[WorkerLabel.Length..].Split('\n')[0] : null;

    /// <summary>
    /// When a program started. Counting back from its result is the more exact, unless that arrived late.
    /// </summary>
    /// <param name="countedBack">The time of the result, less the measured times.</param>
    /// <param name="reported">When the attempt was reported as running; null if it was not.</param>
    internal static long StartOf(long countedBack, long? reported) =>
        reported is { } micros && countedBack - micros >= LateResultMicros ? micros : countedBack;

    internal RunFigures OnWorker(string name) => this with
    {
        Environment = WorkerLabel + name + (Environment.Length > 0 ? "\n" : "") + Environment,
    };

    private static string Shorten(string text) =>
        text.Length <= MaxEnvironmentLength ? text : $"{text.AsSpan(0, MaxEnvironmentLength - 1)}…";
}
