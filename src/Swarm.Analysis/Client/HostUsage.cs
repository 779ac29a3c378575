using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Analysis.Client;

/// <summary>How busy an agent's host is now, including processes that are not Swarm's.</summary>
/// <param name="Cpu">The share of all CPUs that is in use, from 0 to 1; null if it is unknown.</param>
/// <param name="MemoryTotalBytes">0 if the memory is unknown.</param>
/// <param name="DiskFreeBytes">The free space on the disk of the agent's data; null if it is unknown.</param>
public sealed record HostUsage(double? Cpu, long MemoryUsedBytes, long MemoryTotalBytes, long? DiskFreeBytes)
{
    /// <summary>The last hour, as far as the agent had attempts or was asked; oldest first.</summary>
    public IReadOnlyList<UsageSample> Samples { get; init; } = [];

    /// <summary>Reads the usage of the agents that answer, by their names.</summary>
    public static async Task<IReadOnlyDictionary<string, HostUsage>> ReadAsync(
        SwarmClient client, CancellationToken cancellationToken)
    {
        V1.ListAgentsReply reply = await client.Connection.CallAsync(
            (control, request, options) => control.ListAgentsAsync(request, options),
            new V1.ListAgentsRequest { WithUsage = true },
            cancellationToken);
        return reply.Agents.Where(agent => agent.Usage is not null)
            .ToDictionary(agent => agent.Agent, agent => Of(agent.Usage));
    }

    private static HostUsage Of(V1.HostUsage wire) => new(
        wire.HasCpuPermille ? wire.CpuPermille / 1000.0 : null,
        wire.MemoryUsedBytes,
        wire.MemoryTotalBytes,
        wire.HasDiskFreeBytes ? wire.DiskFreeBytes : null)
    {
        Samples = UsageSample.Of(wire.Samples),
    };
}
