namespace Swarm.Sdk.Authoring;

/// <summary>
/// Numbers the campaigns of a program after its first, once it has opened one. The id of the first then continues all.
/// </summary>
internal static class LaterCampaigns
{
    private const int MaxStemLength = 56;

    private static readonly Lock s_lock = new();
    private static string? s_first;
    private static int s_count = 1;
    private static bool s_hasOpened;

    /// <summary>Gives such a campaign its id, unless it has its own, and the command line that continues it.</summary>
    internal static void Number(Campaign campaign)
    {
        lock (s_lock)
        {
            s_hasOpened |= campaign.IsOpening;
            if (s_hasOpened && s_first is { } first && CampaignNotice.HasParent)
            {
                campaign.LaterId = campaign.Id ?? $"{first[..Math.Min(first.Length, MaxStemLength)]}-{++s_count}";
                campaign.Launch =
                    campaign.Launch with { CommandLine = ResumeCommand.ToContinue(campaign.Launch.CommandLine, first) };
            }
        }
    }

    /// <summary>Takes the id of a campaign that the program is about to submit.</summary>
    internal static void Note(CampaignId id)
    {
        lock (s_lock)
        {
            s_first ??= id.Text;
        }
    }
}
