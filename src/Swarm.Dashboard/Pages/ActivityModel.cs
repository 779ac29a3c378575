using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>One activity, with the log and the assignment of one of its attempts.</summary>
/// <param name="Attempt">The selected attempt; null if none was assigned.</param>
/// <param name="Details">Available to the campaign's owner and to operators.</param>
public sealed record ActivityModel(
    CampaignView View,
    TracedActivity Activity,
    TracedAttempt? Attempt,
    Fetched<ActivityReport> Details,
    Fetched<Explanation> Explanation,
    Fetched<LogTail>? Log,
    Fetched<Assignment?>? Assignment)
{
    /// <summary>The activities that it depends on, directly or not, nearest first.</summary>
    public IEnumerable<TracedActivity> Ancestors()
    {
        HashSet<int> seen = [];
        for (Queue<TracedActivity> open = new([Activity]); open.TryDequeue(out TracedActivity? next);)
        {
            foreach (int parent in next.Definition.Parents.Where(seen.Add))
            {
                open.Enqueue(View.Trace.Activities[parent]);
                yield return View.Trace.Activities[parent];
            }
        }
    }

    internal static async Task<ActivityModel> ReadAsync(
        SwarmClient client, CampaignView view, TracedActivity activity, int attemptNumber, TimeProvider time,
        CancellationToken cancellationToken)
    {
        (string campaign, string selector) = (view.Trace.Id, $"@{activity.Index}");
        TracedAttempt? attempt = activity.Attempts.LastOrDefault(one => one.Number == attemptNumber) ?? activity.Latest;
        Task<Fetched<ActivityReport>> details = Read(token => client.ShowActivityAsync(campaign, selector, token));
        Task<Fetched<Explanation>> explanation = Read(token => client.ExplainActivityAsync(campaign, selector, token));
        Task<Fetched<LogTail>>? log = attempt is null ? null
            : Read(token => LogTail.ReadAsync(client, new LogQuery(campaign, selector, attempt.Number), token));
        Task<Fetched<Assignment?>>? assignment = attempt is null ? null
            : Read(token => client.ReadAssignmentAsync(campaign, activity.Index, attempt.Number, token));
        return new ActivityModel(
            view, activity, attempt, await details, await explanation, log is null ? null : await log,
            assignment is null ? null : await assignment);

        Task<Fetched<T>> Read<T>(Func<CancellationToken, Task<T>> read) =>
            Fetched.OfAsync(read, time, cancellationToken);
    }
}
