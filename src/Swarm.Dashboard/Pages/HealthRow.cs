using System.Text.RegularExpressions;
using Swarm.Sdk;

namespace Swarm.Dashboard.Pages;

/// <summary>A finding of the health checks.</summary>
public sealed partial record HealthRow(string Check, string What, string Remedy, bool IsNote)
{
    /// <summary>The id of the campaign that a finding about work names; null for other findings.</summary>
    public string? Campaign =>
        Check == "work" && NamedId().Match(What) is { Success: true } match ? match.Groups[1].Value : null;

    internal static async Task<HealthRow[]> ReadAsync(SwarmClient client, CancellationToken cancellationToken) =>
    [
        .. ((await client.Health.RecentAsync(cancellationToken))?.Findings ?? [])
            .Select(one => new HealthRow(one.Check, one.What, one.Remedy, one.IsNote)),
    ];

    [GeneratedRegex(@" \(([\w.-]+)\)(?: and [0-9]+ more)?: ")]
    private static partial Regex NamedId();
}
