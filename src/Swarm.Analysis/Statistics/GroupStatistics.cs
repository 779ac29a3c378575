namespace Swarm.Analysis.Statistics;

/// <summary>The figures of a kind of activity, of an agent, or of a whole campaign.</summary>
/// <param name="Name">The name of the kind, the agent or the campaign.</param>
/// <param name="Plugin">The plugin of a kind; otherwise empty.</param>
public sealed record GroupStatistics(string Name, string Plugin)
{
    /// <summary>For an agent, the activities whose latest attempt it had.</summary>
    public ActivityCounts Activities { get; init; }

    public AttemptCounts Attempts { get; init; }

    /// <summary>The run time of the attempts that succeeded.</summary>
    public Distribution RunMicros { get; init; }

    /// <summary>The time from ready to start of the attempts that have started or ended.</summary>
    public Distribution WaitMicros { get; init; }

    /// <summary>The peak memory of the attempts for which it was measured.</summary>
    public Distribution PeakMemoryBytes { get; init; }

    /// <summary>The time for which all attempts used their agents: staging, running and storing outputs.</summary>
    public long CumulativeMicros { get; init; }

    /// <summary>
    /// The part of <see cref="CumulativeMicros"/> that went into attempts of which no result is kept.
    /// </summary>
    public long BadputMicros { get; init; }

    /// <summary>The part of <see cref="CumulativeMicros"/> that went into staging.</summary>
    public long StagingMicros { get; init; }

    public long CpuMicros { get; init; }

    /// <summary>CPU time divided by run time and requested cores; null if no CPU time was measured.</summary>
    public double? CpuEfficiency { get; init; }

    /// <summary>The bytes transferred for inputs.</summary>
    public long StagedBytes { get; init; }

    public long OutputBytes { get; init; }

    public long ReadBytes { get; init; }

    public long WrittenBytes { get; init; }
}
