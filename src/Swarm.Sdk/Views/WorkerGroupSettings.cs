namespace Swarm.Sdk.Views;

/// <summary>The settings of a worker group. In a change, null keeps a value.</summary>
internal sealed record WorkerGroupSettings(
    string Name, string? By, int? Cores, long? MemoryMib, int? Gpus, int? Nodes, int? Min, int? Max, TimeSpan? Walltime,
    TimeSpan? Idle, IReadOnlyList<string> With, string? Launcher, string? Owner, bool? Secrets, bool? KeptData,
    string? Exclude);
