using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// A capability that older agents lack. An agent lists its features in <c>AgentStatusReply.features</c>, and the SDK
/// refuses to send a campaign or request that uses a feature missing from that list (docs/grpc.md).
/// </summary>
/// <param name="Name">The name on the wire: lower case with hyphens, never changed or reused.</param>
/// <param name="Description">What the user asked for, to complete "does not support …" in the error.</param>
internal sealed record Feature(string Name, string Description)
{
    /// <summary>Every feature of this version. Add one for each addition that an older agent must not ignore.</summary>
    internal static IReadOnlyList<Feature> All { get; } =
    [
        new("strict-campaigns", "refusing campaigns with unknown fields"),
    ];

    /// <summary>Whether a campaign uses it; null if no campaign can.</summary>
    internal Func<CampaignGraph, bool>? IsUsedByCampaign { get; init; }

    /// <summary>Whether a request message of a unary or server-streaming method uses it; null if none can.</summary>
    internal Func<object, bool>? IsUsedByRequest { get; init; }
}
