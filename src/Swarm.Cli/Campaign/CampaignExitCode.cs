using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Maps a campaign's outcome to the exit code of the command that waited for it.</summary>
internal static class CampaignExitCode
{
    /// <summary>The exit code. Queries the agent again if the report does not include all failed activities.</summary>
    internal static async Task<int> ResolveAsync(
        CampaignReport report, SwarmClient client, CancellationToken cancellationToken)
    {
        bool isWhole = FailedOf(report).Length >= report.Summary.Failed;
        ActivityPage bad = new(OnlyUnfinishedOrFailed: true) { WithoutLoggedValues = true };
        return CodeOf(
            isWhole ? report : await client.ShowCampaignAsync(report.Summary.Id, bad, cancellationToken));
    }

    /// <summary>0 on success, 5 if canceled, 6 if all failures are timeouts, otherwise 1.</summary>
    internal static int CodeOf(CampaignReport report) => report.Summary.State switch
    {
        ActivityState.Completed => ExitCode.Done,
        ActivityState.Canceled => ExitCode.Canceled,
        _ when OnlyDeadlines(report) => ExitCode.DeadlinePassed,
        _ => ExitCode.Failed,
    };

    private static bool OnlyDeadlines(CampaignReport report)
    {
        ActivitySummary[] failed = FailedOf(report);
        return failed.Length > 0 && failed.Length == report.Summary.Failed
            && failed.Where(activity => !activity.IsExcused).Select(activity => activity.Code).Distinct().ToArray()
                is [ErrorCode.TimedOut];
    }

    private static ActivitySummary[] FailedOf(CampaignReport report) =>
        [.. report.Activities.Where(activity => activity.State == ActivityState.Failed)];
}
