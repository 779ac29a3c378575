using Swarm.Agent.Platform;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes samples of CPU and memory.</summary>
internal static class UsageCodec
{
    internal static IEnumerable<V1.UsageSample> Encode(IEnumerable<UsageSample> samples) =>
        samples.Select(sample => new V1.UsageSample
        {
            AgeMicros = sample.AgeMicros,
            LengthMicros = sample.LengthMicros,
            CpuPermille = sample.CpuPermille,
            MemoryBytes = sample.MemoryBytes,
        });
}
