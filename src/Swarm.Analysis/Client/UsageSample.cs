using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Analysis.Client;

/// <summary>The CPU and memory that a host or an attempt used during a period.</summary>
/// <param name="AgeMicros">The time since the period's end.</param>
/// <param name="Cpu">The mean: for an attempt in cores, and for a host as a share of all its CPUs.</param>
/// <param name="MemoryBytes">The highest reading.</param>
public sealed record UsageSample(long AgeMicros, long LengthMicros, double Cpu, long MemoryBytes)
{
    private const int MaxSamples = 120;

    /// <summary>The automatic memory of the attempt; 0 if it has none.</summary>
    internal long GrantedMemoryBytes { get; init; }

    /// <summary>Reads the samples of an attempt, oldest first; none unless it runs on its agent's host.</summary>
    public static async Task<IReadOnlyList<UsageSample>> ReadAsync(
        SwarmClient client, string campaign, int activity, int attempt, CancellationToken cancellationToken)
    {
        V1.AttemptUsageReply reply = await client.Connection.CallAsync(
            (control, request, options) => control.ReadAttemptUsageAsync(request, options),
            new V1.AttemptUsageRequest { Campaign = campaign, Activity = activity, Attempt = attempt },
            cancellationToken);
        return Array.ConvertAll(Of(reply.Samples), one => one with { GrantedMemoryBytes = reply.GrantedMemoryBytes });
    }

    internal static UsageSample[] Of(IEnumerable<V1.UsageSample> wire) =>
    [
        .. wire.TakeLast(MaxSamples)
            .Select(one => new UsageSample(one.AgeMicros, one.LengthMicros, one.CpuPermille / 1000.0, one.MemoryBytes)),
    ];
}
