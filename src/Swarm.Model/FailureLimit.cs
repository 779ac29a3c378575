namespace Swarm.Model;

/// <summary>Checks <see cref="CampaignSettings.StopAfterFailures"/> before a campaign enters the log.</summary>
/// <remarks>Older agents skip that setting, so a bad value must not make a campaign in the log invalid.</remarks>
internal static class FailureLimit
{
    /// <summary>Why the setting cannot apply; null if it can.</summary>
    internal static CampaignProblem? FindProblem(CampaignSettings settings) => settings switch
    {
        { StopAfterFailures: < 0 } => new(
            null, $"StopAfterFailures is {settings.StopAfterFailures}", "use a number from 1, or 0 for no limit"),
        { StopAfterFailures: > 0, IsOpen: true } => new(
            null,
            "StopAfterFailures does not apply while the program awaits steps, since it handles their failures",
            "remove it, and count the failures in the program"),
        _ => null,
    };
}
