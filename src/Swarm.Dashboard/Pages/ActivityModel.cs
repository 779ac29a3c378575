using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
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
    Fetched<Assignment?>? Assignment,
    FileCopies Copies)
{
    private const int MaxPatternLength = 200;

    /// <summary>The metadata of its campaign; null while that is being read.</summary>
    public Fetched<CampaignMetadata>? Metadata { get; init; }

    /// <summary>The attempt's CPU and memory over time; null unless it runs.</summary>
    public Fetched<IReadOnlyList<UsageSample>>? Samples { get; init; }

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
            : Read(token => LogTail.ReadAsync(
                client, new LogQuery(campaign, selector, attempt.Number, TailLines: LogTail.Lines), token));
        Task<Fetched<Assignment?>>? assignment = attempt is null ? null
            : Read(token => client.ReadAssignmentAsync(campaign, activity.Index, attempt.Number, token));
        Task<Fetched<IReadOnlyList<UsageSample>>>? samples = attempt is { IsOpen: true, RunningMicros: > 0 }
            ? Read(token => UsageSample.ReadAsync(client, campaign, activity.Index, attempt.Number, token)) : null;
        FileCopies copies = activity.State == ActivityState.Completed && (await details).Value is not null
            ? await ReadCopiesAsync(client, campaign, activity, time, cancellationToken) : FileCopies.Unknown;
        return new ActivityModel(
            view, activity, attempt, await details, await explanation, log is null ? null : await log,
            assignment is null ? null : await assignment, copies)
        {
            Samples = samples is null ? null : await samples,
        };

        Task<Fetched<T>> Read<T>(Func<CancellationToken, Task<T>> read) =>
            Fetched.OfAsync(read, time, cancellationToken);
    }

    private static async Task<FileCopies> ReadCopiesAsync(
        SwarmClient client, string campaign, TracedActivity activity, TimeProvider time,
        CancellationToken cancellationToken)
    {
        FileCopies copies =
            await CopyReader.ReadAsync(client, campaign, [(activity.Index, activity.Name)], time, cancellationToken);
        if (copies.Problems.Count == 0 && copies.Holders.Values.All(holders => holders.Length > 0))
        {
            return copies;
        }

        // Only this filter tells whether an activity has outputs that are meant to be kept.
        ActivityFilter kept = new()
        {
            Name = activity.Name.Length > MaxPatternLength ? activity.Name[..MaxPatternLength] + "*" : activity.Name,
            Outputs = OutputScope.All,
        };
        Fetched<bool> isKept = await Fetched.OfAsync(
            async token => await client.ListActivitiesAsync(campaign, kept, token)
                .AnyAsync(one => one.Index == activity.Index, token),
            time,
            cancellationToken);
        return copies with { AreIntermediate = isKept is { Error: null, Value: false } };
    }
}
