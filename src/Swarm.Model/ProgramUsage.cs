namespace Swarm.Model;

/// <summary>The resource usage of an attempt's programs, including the child processes that they waited for.</summary>
/// <param name="CpuMicros">CPU time summed over all cores, in microseconds.</param>
/// <param name="PeakMemoryBytes">The peak memory observed; 0 if the programs exited before they were sampled.</param>
/// <param name="ReadBytes">Bytes read from files and pipes, cached or not; 0 if they were not measured.</param>
/// <param name="WrittenBytes">Bytes written to files and pipes; 0 if they were not measured.</param>
public sealed record ProgramUsage(
    long CpuMicros = 0, long PeakMemoryBytes = 0, long ReadBytes = 0, long WrittenBytes = 0)
{
    /// <summary>Nothing was used, or nothing was measured.</summary>
    public static ProgramUsage None { get; } = new();

    /// <summary>Combines two usages: times and byte counts are added, and the larger memory peak is kept.</summary>
    public ProgramUsage Plus(ProgramUsage other) => new(
        CpuMicros + other.CpuMicros,
        Math.Max(PeakMemoryBytes, other.PeakMemoryBytes),
        ReadBytes + other.ReadBytes,
        WrittenBytes + other.WrittenBytes);
}
