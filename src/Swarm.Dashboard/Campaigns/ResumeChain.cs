using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Campaigns;

/// <summary>Runs that resume one another, newest first. A run that stands alone is a chain of one.</summary>
public sealed record ResumeChain(IReadOnlyList<CampaignSummary> Runs)
{
    public CampaignSummary Last => Runs[0];

    /// <summary>The chain of each campaign, by id. Runs that resume the same unlisted one share a chain.</summary>
    /// <param name="campaigns">The campaigns, newest first.</param>
    public static IReadOnlyDictionary<string, ResumeChain> Of(IReadOnlyList<CampaignSummary> campaigns)
    {
        Dictionary<string, string> origins = [];
        foreach (CampaignSummary run in campaigns.Reverse())
        {
            origins[run.Id] =
                run.ResumedFrom.Length == 0 ? run.Id : origins.GetValueOrDefault(run.ResumedFrom, run.ResumedFrom);
        }

        return campaigns.GroupBy(run => origins[run.Id]).Select(runs => new ResumeChain([.. runs]))
            .SelectMany(chain => chain.Runs, (chain, run) => (run.Id, chain)).ToDictionary();
    }

    /// <summary>The wall time of a run, so far if it has not ended.</summary>
    public static TimeSpan TimeOf(CampaignSummary run, DateTimeOffset now) => (run.Ended ?? now) - run.Submitted;

    /// <summary>The sum of the runs' wall times, which leaves out the pauses between them.</summary>
    public TimeSpan TotalTime(DateTimeOffset now) => TimeSpan.FromTicks(Runs.Sum(run => TimeOf(run, now).Ticks));

    /// <summary>The position of a run; 1 for the oldest.</summary>
    public int NumberOf(CampaignSummary run) => Runs.SkipWhile(one => one.Id != run.Id).Count();
}
