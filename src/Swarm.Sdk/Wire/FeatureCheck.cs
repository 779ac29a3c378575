using Swarm.Protocol;

namespace Swarm.Sdk.Wire;

/// <summary>Works out which features a campaign or request uses, and compares them with those of an agent.</summary>
/// <param name="known">The features of this SDK.</param>
internal sealed class FeatureCheck(IReadOnlyList<Feature> known)
{
    /// <summary>The features that a campaign uses.</summary>
    internal Feature[] UsedBy(CampaignGraph campaign) =>
        [.. known.Where(feature => feature.IsUsedByCampaign?.Invoke(campaign) == true)];

    /// <summary>The same for a serialized campaign, which is decoded only if some feature concerns campaigns.</summary>
    internal Feature[] UsedBy(ReadOnlyMemory<byte> campaign) =>
        known.Any(feature => feature.IsUsedByCampaign is not null) ? UsedBy(CampaignCodec.Decode(campaign)) : [];

    /// <summary>The features that a request message uses.</summary>
    internal Feature[] UsedByRequest(object request) =>
        [.. known.Where(feature => feature.IsUsedByRequest?.Invoke(request) == true)];

    /// <summary>Checks that an agent supports the features.</summary>
    /// <exception cref="SwarmException">One is missing (<see cref="ErrorCode.PeerRefused"/>).</exception>
    internal static void Require(IEnumerable<Feature> needed, Protocol.V1.AgentStatusReply agent)
    {
        string[] missing =
        [
            .. needed.Where(feature => !agent.Features.Contains(feature.Name))
                .Select(feature => $"{feature.Description} (feature '{feature.Name}')")
                .Distinct(),
        ];
        if (missing.Length > 0)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"Agent {Printable.Of(agent.Agent)} runs version {Printable.Of(agent.Version)}, which does not support "
                + $"{string.Join(" or ", missing)}. Upgrade the agent to this version, and stop and start it; "
                + "choose a newer agent with --agent or SWARM_AGENT; or do without the feature.");
        }
    }
}
