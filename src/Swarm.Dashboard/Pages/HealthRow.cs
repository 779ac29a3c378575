using Swarm.Sdk;

namespace Swarm.Dashboard.Pages;

/// <summary>A finding of the health checks.</summary>
public sealed record HealthRow(string Check, string What, string Remedy, bool IsNote)
{
    /// <summary>The id of the campaign that a finding about work names; null for other findings.</summary>
    public string? Campaign { get; init; }

    internal static async Task<HealthRow[]> ReadAsync(SwarmClient client, CancellationToken cancellationToken) =>
    [
        .. ((await client.Health.RecentAsync(cancellationToken))?.Findings ?? [])
            .Select(one => new HealthRow(one.Check, one.What, one.Remedy, one.IsNote) { Campaign = one.Campaign }),
    ];
}
