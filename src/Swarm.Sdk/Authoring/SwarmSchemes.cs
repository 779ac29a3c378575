using Grpc.Core;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Finds the words before <c>://</c> that mean external storage: the schemes of the presets and those that an agent
/// offers, unless an agent has that name or alias.
/// </summary>
internal static class SwarmSchemes
{
    /// <summary>The schemes for checking a campaign without a swarm.</summary>
    internal static string[] Default => Of([]);

    internal static string[] Of(IReadOnlyList<AgentEntry> agents) =>
    [
        .. StorageSchemes.Presets.Values.SelectMany(schemes => schemes)
            .Union(agents.SelectMany(one => one.Plugins).Select(StorageSchemes.OfferedBy).OfType<string>())
            .Except(agents.SelectMany(one => one.Aliases.Prepend(one.Agent))).Order(StringComparer.Ordinal),
    ];

    /// <summary>Asks the swarm once for a campaign. A program in the swarm keeps those that its owner saw.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="given">The client of the dispatch; null for the default.</param>
    /// <param name="running">Its id if it is open at the swarm already, so that an outage must not end it.</param>
    /// <param name="cancellationToken">Stops asking.</param>
    /// <exception cref="SwarmException">The swarm does not answer.</exception>
    internal static async Task<string[]> ReadAsync(
        Campaign campaign, SwarmClient? given, CampaignId? running, CancellationToken cancellationToken)
    {
        if (campaign.Launch.Hosted is { } hosted)
        {
            return hosted.Schemes ?? [];
        }

        if (campaign.Schemes is not null || (given is null && CampaignNotice.IsPlanWithoutAgent))
        {
            return campaign.Schemes ?? Default;
        }

        using SwarmClient? own = given is null ? SwarmClient.Connect(AgentLocator.Default.Locate(null)) : null;
        SwarmClient client = given ?? own!;
        try
        {
            AgentRoster roster = await (running is { } id
                ? new ProgramClient(client, id).PersistAsync(AskAsync, cancellationToken)
                : AskAsync(cancellationToken)).ConfigureAwait(false);
            campaign.Agents = roster.Agents;
            return campaign.Schemes = Of(roster.Agents);
        }
        catch (SwarmException) when (CampaignNotice.IsPlanWithoutAgent)
        {
            // The program has a client of its own, but its campaign is only checked.
            return Default;
        }
        catch (SwarmException old) when (old.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            // A stand-in for an agent offers no scheme.
            return campaign.Schemes = [];
        }

        Task<AgentRoster> AskAsync(CancellationToken token) => client.AgentsAsync(all: true, token);
    }
}
