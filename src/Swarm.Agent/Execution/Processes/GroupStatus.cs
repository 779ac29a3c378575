namespace Swarm.Agent.Execution.Processes;

/// <summary>What the ended programs of one attempt have used and left.</summary>
/// <param name="Killed">The name of a background process that was killed; null for none.</param>
/// <param name="HasUnfinishedOutput">Whether a background process did not finish an output.</param>
/// <param name="WasDiskFull">Whether a successful program has complained of a full disk.</param>
/// <param name="IsEmpty">Whether it is certain that none of their processes is left.</param>
internal sealed record GroupStatus(
    ProgramUsage Usage, string? Killed, bool HasUnfinishedOutput, bool WasDiskFull, bool IsEmpty)
{
    internal static GroupStatus None { get; } = new(ProgramUsage.None, null, false, false, true);
}
