using Swarm.Core.Authorisation;

namespace Swarm.Agent.Storage.Ownership;

/// <summary>Who published a file below an agent's root.</summary>
/// <param name="Name">The owner of the campaign.</param>
/// <param name="IsOperator">Whether that user was an operator.</param>
/// <param name="Campaign">The campaign.</param>
internal sealed record FileOwner(string Name, bool IsOperator, CampaignId Campaign)
{
    /// <summary>Whether colleagues must not read the files even without a record. Unsigned ones are exempt.</summary>
    internal bool IsPrivate => !IsOperator && Name.Length > 0;

    internal static FileOwner Of(CampaignOwner user, CampaignId campaign) =>
        new(user.Name, user.IsInGroup(CampaignOwner.Operators), campaign);
}
