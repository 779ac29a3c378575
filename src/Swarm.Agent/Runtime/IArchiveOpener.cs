using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>Opens the archived campaigns that queries need.</summary>
internal interface IArchiveOpener
{
    /// <summary>Opens a campaign, so that a query finds it.</summary>
    /// <exception cref="SwarmException">The broker is unreachable, or has lost the campaign.</exception>
    Task OpenAsync(CampaignHeader header, CancellationToken cancellationToken);
}
