namespace Swarm.Sdk.Authoring;

/// <summary>How a program was running when it was handed to the swarm. Campaigns store it.</summary>
/// <param name="Assembly">The name of its assembly.</param>
/// <param name="Folder">The folder of its campaign file. Each path is a full one of the submitting machine.</param>
/// <param name="CurrentFolder">Its current folder.</param>
/// <param name="Home">The user's home folder.</param>
/// <param name="StateHome">The folder that has <see cref="AgentLocator.StateRoot"/>.</param>
/// <param name="MapActivities">See <see cref="Campaign.MapActivities"/>.</param>
/// <param name="IsFresh">See <see cref="CampaignFreezer.IsFresh"/>.</param>
internal sealed record HostedLaunch(
    string Assembly,
    string Folder,
    string CurrentFolder,
    string Home,
    string StateHome,
    int MapActivities,
    bool IsFresh);
