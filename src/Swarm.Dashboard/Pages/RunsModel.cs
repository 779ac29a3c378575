using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Sdk.Views;
using StepCounts = System.Collections.Generic.IReadOnlyDictionary<string, Swarm.Dashboard.Display.StateCounts>;

namespace Swarm.Dashboard.Pages;

/// <summary>The grid of runs by steps: the latest runs with a campaign's name and owner, and its chain.</summary>
public sealed record RunsModel
{
    public const int MaxRuns = 20;
    public const int MaxChain = 64;
    public const int MaxSteps = 50;

    // More than the rows, because another run may have its steps in another order.
    private const int MaxCountedSteps = 1000;

    /// <param name="latest">The latest campaigns of the swarm, newest first.</param>
    public RunsModel(CampaignView view, IReadOnlyList<CampaignSummary> latest, DateTimeOffset now)
    {
        (View, Now) = (view, now);
        CampaignTrace trace = view.Trace;
        IReadOnlyList<CampaignSummary> all = latest.Any(run => run.Id == trace.Id) ? latest : [.. latest, Of(trace)];
        IReadOnlyDictionary<string, ResumeChain> chains = ResumeChain.Of(all);
        string[] named =
            [.. all.Where(run => run.Name == trace.Name && run.Owner == trace.Owner).Select(run => run.Id)];
        string[] chained = [.. chains[trace.Id].Runs.Select(run => run.Id)];
        HashSet<string> shown = [trace.Id, .. named.Take(MaxRuns), .. chained.Take(MaxChain)];
        Omitted = named.Union(chained).Count() - shown.Count;
        Groups =
        [
            .. all.Where(run => shown.Contains(run.Id)).GroupBy(run => chains[run.Id])
                .Select(group => (group.Key, (IReadOnlyList<CampaignSummary>)[.. group])),
        ];
    }

    public CampaignView View { get; }

    public DateTimeOffset Now { get; }

    /// <summary>The chains with those of their runs that have a column, newest first.</summary>
    public IReadOnlyList<(ResumeChain Chain, IReadOnlyList<CampaignSummary> Runs)> Groups { get; }

    public IEnumerable<CampaignSummary> Runs => Groups.SelectMany(group => group.Runs);

    /// <summary>The number of older runs that have no column.</summary>
    public int Omitted { get; }

    /// <summary>The counts of the other runs by id. A run that has not been read yet is missing.</summary>
    public IReadOnlyDictionary<string, Fetched<StepCounts>> Others { get; init; } =
        new Dictionary<string, Fetched<StepCounts>>();

    /// <summary>The counts of a campaign's first steps, in their order.</summary>
    public static StepCounts CountsOf(CampaignView view) => new OrderedDictionary<string, StateCounts>(
        view.Steps.Take(MaxCountedSteps).Select(step => KeyValuePair.Create(step.Name, step.Counts)));

    /// <summary>The steps of the campaign, and then those that only other runs have.</summary>
    public IReadOnlyList<string> Steps() =>
    [
        .. View.Steps.Select(step => step.Name)
            .Union(Runs.SelectMany(run => Others.GetValueOrDefault(run.Id)?.Value?.Keys ?? [])),
    ];

    /// <summary>The counts of a run by step; null if it has not been read yet.</summary>
    public Fetched<StepCounts>? CountsOf(CampaignSummary run) =>
        run.Id == View.Trace.Id ? new(CountsOf(View), null) : Others.GetValueOrDefault(run.Id);

    // For a campaign that is too old to be listed. Its counts come from the trace.
    private static CampaignSummary Of(CampaignTrace trace) => new(
        trace.Id, trace.Name, trace.State, trace.Activities.Count, 0, 0, 0, 0, 0, Format.At(trace.SubmittedMicros),
        trace.EndedMicros > 0 ? Format.At(trace.EndedMicros) : null, trace.LastChange)
    {
        Owner = trace.Owner,
        ResumedFrom = trace.ResumedFrom,
    };
}
