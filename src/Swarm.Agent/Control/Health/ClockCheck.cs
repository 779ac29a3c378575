using Swarm.Agent.EventLog;
using Swarm.Agent.Platform;
using Swarm.Protocol;
using HealthFinding = Swarm.Protocol.V1.HealthFinding;

namespace Swarm.Agent.Control.Health;

/// <summary>Names the members whose clocks differ from the median one, which is most likely right.</summary>
internal static class ClockCheck
{
    // Certificates and signed calls fail at five minutes.
    private static readonly TimeSpan s_problem = TimeSpan.FromMinutes(1);

    /// <param name="offsets">How far each member's clock is ahead of the asking agent's, including its own.</param>
    internal static IEnumerable<HealthFinding> Of(IReadOnlyDictionary<string, TimeSpan> offsets)
    {
        KeyValuePair<string, TimeSpan>[] sorted =
            [.. offsets.OrderBy(one => one.Value).ThenBy(one => one.Key, StringComparer.Ordinal)];
        (string usual, TimeSpan median) =
            new[] { sorted[(sorted.Length - 1) / 2], sorted[sorted.Length / 2] }.MinBy(one => one.Value.Duration());
        return from one in sorted
               let ahead = one.Value - median
               where BrokerClock.IsSkewed(ahead)
               select HealthFindings.Problem(
                   HealthFindings.Clock,
                   one.Key,
                   $"the clock of {one.Key} is {ClockOffset.Describe(ahead)} that of {usual}",
                   $"{ClockOffset.Remedy} on both hosts").AsNote(ahead.Duration() < s_problem);
    }
}
