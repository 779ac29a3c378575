namespace Swarm.Sdk.Authoring;

/// <summary>How a program was running when it was handed to the swarm. Campaigns store it.</summary>
/// <param name="Assembly">The name of its assembly.</param>
/// <param name="Folder">The folder of its campaign file. Each path is a full one of the submitting machine.</param>
/// <param name="CurrentFolder">Its current folder.</param>
/// <param name="Home">The user's home folder.</param>
/// <param name="StateHome">The folder that has <see cref="AgentLocator.StateRoot"/>.</param>
/// <param name="MapActivities">See <see cref="Campaign.MapActivities"/>.</param>
/// <param name="IsFresh">See <see cref="CampaignFreezer.IsFresh"/>.</param>
/// <param name="Earlier">The outputs of other campaigns that it has named.</param>
internal sealed record HostedLaunch(
    string Assembly,
    string Folder,
    string CurrentFolder,
    string Home,
    string StateHome,
    int MapActivities,
    bool IsFresh,
    HostedLaunch.EarlierFile[] Earlier)
{
    /// <summary>See <see cref="Campaign.Schemes"/>; null for none.</summary>
    public string[]? Schemes { get; init; }

    /// <summary>A <see cref="CarriedFile"/> with its digest as text.</summary>
    internal sealed record EarlierFile(string Path, long SizeBytes, string Content, bool Executable, string Source)
    {
        internal static EarlierFile Of(CarriedFile file) =>
            new(file.Path, file.SizeBytes, $"{file.Digest}", file.Executable, file.Source);

        internal CarriedFile ToCarried() =>
            new(Path, SizeBytes, Digest.TryParse(Content, out Digest digest) ? digest : default, Executable)
            {
                Source = Source,
            };
    }
}
