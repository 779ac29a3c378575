using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>What the programs of the campaigns that one resumes have seen, and in which order.</summary>
/// <remarks>
/// It is the same for each run of the resuming program: those campaigns stay in memory while its own is unfinished, and
/// what ends in them after they were resumed does not count.
/// </remarks>
internal sealed class EarlierEnds
{
    private const int MaxResumed = 64;
    private const int PageSize = 4096;
    private const int FailuresPerPage = 64;

    // Oldest first, each with the time at which it was resumed.
    private readonly (CampaignGraph Graph, long UntilMicros)[] _resumed;

    // The campaign that it continues, the one which that continues, and so on; and the decisions of the first.
    private readonly List<CampaignGraph> _pasts = [];
    private readonly long[] _decisions = [];

    internal EarlierEnds(CoreQueries queries, CampaignQueries campaign)
    {
        List<CampaignQueries> chain = ChainOf(queries, campaign);
        _resumed = [.. chain.Skip(1).Zip(chain, (earlier, later) => (earlier.Graph, later.AcceptedMicros)).Reverse()];
        foreach (CampaignQueries earlier in chain.Skip(1)
            .Where(one => one.Graph.Id == (_pasts.LastOrDefault() ?? campaign.Graph).Settings.Continues))
        {
            _decisions = _pasts.Count == 0 ? KindsIn(earlier) : _decisions;
            _pasts.Add(earlier.Graph);
        }
    }

    /// <summary>For each activity, a constant of <see cref="StepDecision"/>, or 1 if it stands.</summary>
    internal static long[] KindsIn(CampaignQueries past) =>
    [
        .. past.Graph.Activities.Select((step, index) => past.Stands(index) ? 1
            : step.RunsEachTime && past.Activity(index).State == ActivityState.Completed ? StepDecision.Repeated
            : past.HasStarted(index) ? StepDecision.Spent : StepDecision.None),
    ];

    /// <summary>
    /// The resumed campaign with the most at-most-once results, if one lacks some of those and has made none itself.
    /// </summary>
    internal static CampaignId? FindFuller(CoreQueries queries, CampaignQueries campaign)
    {
        List<CampaignQueries> chain = ChainOf(queries, campaign);
        int maker = chain.FindIndex(one => ResultsOf(one).Any(index => one.OriginOf(index) is null));
        CampaignId? fullest = chain.Take(maker + 1).MaxBy(one => ResultsOf(one).Count())?.Graph.Id;
        return fullest == campaign.Graph.Id ? null : fullest;

        static IEnumerable<int> ResultsOf(CampaignQueries one) => Enumerable.Range(0, one.Graph.Activities.Count).Where(
            index => one.Graph.Activities[index].StartsOnce && one.Activity(index).State == ActivityState.Completed);
    }

    internal IEnumerable<V1.ProgramPage> ToPages(CampaignWatch watch)
    {
        // A step that was canceled may never end by itself, and must not hold others back.
        if (_pasts is not [var past, ..])
        {
            return EndsIn(watch).Where(end => end.Change.State is ActivityState.Completed or ActivityState.Failed)
                .Select(end => end.Step.Declaration).Distinct().Chunk(PageSize)
                .Select(some => new V1.ProgramPage { EarlierEnds = { some } });
        }

        ActivitySpec[] standing =
            [.. past.Activities.Where((step, index) => _decisions[index] == 1 && step.Declaration != 0)];
        IEnumerable<string> ends = EndsIn(watch)
            .Where(end => past.TryFind(end.Step.Name, out int index) && _decisions[index] is 1 or StepDecision.Repeated
                && HasCounted(end.Graph, end.Change, past.Activities[index]))
            .Select(end => end.Step.Name).Distinct();
        IEnumerable<V1.CampaignChange> failures = _pasts.SelectMany(graph => watch.ChangesOf(graph.Id)
                .Where(change => change is { Activity: >= 0, State: ActivityState.Failed, Facts.IsRetried: false }
                    && past.TryFind(graph.Activities[change.Activity].Name, out int index) && _decisions[index] == 1)
                .Select(change => ControlMapping.Write(change, graph)))
            .DistinctBy(change => change.ActivityName);
        return
        [
            .. standing.Select(step => step.Name).Chunk(PageSize)
                .Select(some => new V1.ProgramPage { Past = { some } }),
            .. ends.Chunk(PageSize).Select(some => new V1.ProgramPage { PastEnds = { some } }),
            .. failures.Chunk(FailuresPerPage).Select(some => new V1.ProgramPage { PastFailures = { some } }),
        ];
    }

    // The campaign and those that it resumes, nearest first. Once it has ended, they may be in the archive.
    private static List<CampaignQueries> ChainOf(CoreQueries queries, CampaignQueries campaign)
    {
        List<CampaignQueries> chain = [campaign];
        while (chain.Count <= MaxResumed && chain[^1].Graph.Settings.ResumeFrom is { } id
            && queries.Find(id) is { } earlier && earlier.Owner.Name == campaign.Owner.Name
            && earlier.Header.Accepted < chain[^1].Header.Accepted)
        {
            chain.Add(earlier);
        }

        return chain;
    }

    // Whether an end has decided the place of a step for the program of the past, which may have been a resume itself.
    private bool HasCounted(CampaignGraph graph, CampaignChange end, ActivitySpec step) => graph.Id == _pasts[0].Id
        || (end.State is ActivityState.Completed or ActivityState.Failed
            && (_pasts.Exists(one => one.Id == graph.Id)
                || graph.Activities[end.Activity].Declaration == step.Declaration));

    private IEnumerable<(CampaignGraph Graph, ActivitySpec Step, CampaignChange Change)> EndsIn(CampaignWatch watch) =>
        from one in _resumed
        from change in watch.ChangesOf(one.Graph.Id).TakeWhile(change => change.BrokerMicros < one.UntilMicros)
        where change is { Activity: >= 0, Facts.IsRetried: false } && change.State.IsFinal()
            && one.Graph.Activities[change.Activity].Declaration != 0
        select (one.Graph, one.Graph.Activities[change.Activity], change);
}
