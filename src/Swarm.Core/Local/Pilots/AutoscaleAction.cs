namespace Swarm.Core.Local.Pilots;

/// <summary>One autoscaling action.</summary>
/// <param name="Permanent">The number of permanent pilots to launch.</param>
/// <param name="Elastic">The number of pilots to launch that leave when idle.</param>
/// <param name="ToCancel">The queued pilots to cancel.</param>
public sealed record AutoscaleAction(int Permanent, int Elastic, IReadOnlyList<AgentId> ToCancel);
