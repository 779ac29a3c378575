namespace Swarm.Core.Pilots;

/// <summary>One autoscaling action.</summary>
/// <param name="Staying">The number of permanent pilots to launch.</param>
/// <param name="Coming">The number of pilots to launch that leave when idle.</param>
/// <param name="Spare">The queued pilots to cancel.</param>
public sealed record FleetStep(int Staying, int Coming, IReadOnlyList<AgentId> Spare)
{
    /// <summary>No action.</summary>
    public static FleetStep None { get; } = new(0, 0, []);
}
