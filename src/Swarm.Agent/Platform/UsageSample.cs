namespace Swarm.Agent.Platform;

/// <summary>The CPU and memory in use during a period. It has an age, because the hosts' clocks may differ.</summary>
/// <param name="AgeMicros">The time since the period's end.</param>
/// <param name="CpuPermille">The mean during the period.</param>
/// <param name="MemoryBytes">The highest reading during the period.</param>
internal readonly record struct UsageSample(long AgeMicros, long LengthMicros, int CpuPermille, long MemoryBytes);
