using System.Runtime.InteropServices;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>Where a campaign's time and resources went. The kinds add up to the total, and so do the agents.</summary>
/// <param name="WallMicros">The time from submission to the end, or to the snapshot while it runs.</param>
/// <param name="Total">The figures of the whole campaign.</param>
/// <param name="Kinds">By kind, in descending order of cumulative time.</param>
/// <param name="Agents">By agent, in order of name. Activities that were never assigned are in none.</param>
/// <param name="CriticalPath">The steps in order of execution.</param>
/// <param name="Resources">Requested against used resources, in the order of <paramref name="Kinds"/>.</param>
public sealed record CampaignStatistics(
    long WallMicros,
    GroupStatistics Total,
    IReadOnlyList<GroupStatistics> Kinds,
    IReadOnlyList<GroupStatistics> Agents,
    IReadOnlyList<PathStep> CriticalPath,
    IReadOnlyList<ResourceUse> Resources)
{
    /// <summary>The mean number of attempts that used an agent at the same time.</summary>
    public double Parallelism => WallMicros == 0 ? 0 : (double)Total.CumulativeMicros / WallMicros;

    /// <summary>Computes the statistics.</summary>
    /// <param name="baselines">Informs the suggestions for kinds of which the campaign has few runs.</param>
    public static CampaignStatistics Of(
        CampaignTrace trace, IReadOnlyDictionary<ActivityKind, KindPrediction>? baselines = null)
    {
        long now = trace.UntilMicros;
        GroupAccumulator total = new(trace.Name, "", now);
        Dictionary<string, GroupAccumulator> agents = [];
        List<(GroupStatistics Figures, ResourceUse Use)> kinds = [];
        foreach (IGrouping<ActivityKind, TracedActivity> group in trace.Activities.GroupBy(one => one.Definition.Kind))
        {
            GroupAccumulator kind = new(group.Key.Name, group.Key.Plugin, now);
            TracedActivity[] activities = [.. group];
            foreach (TracedActivity activity in activities)
            {
                GroupAccumulator? agent = null;
                foreach (TracedAttempt attempt in activity.Attempts)
                {
                    agent = CollectionsMarshal.GetValueRefOrAddDefault(agents, attempt.Agent, out _)
                        ??= new GroupAccumulator(attempt.Agent, "", now);
                    agent.Add(activity, attempt);
                    kind.Add(activity, attempt);
                    total.Add(activity, attempt);
                }

                agent?.Add(activity);
                kind.Add(activity);
                total.Add(activity);
            }

            ResourceUse use = ResourceAdvisor.Of(group.Key, activities, baselines?.GetValueOrDefault(group.Key), now);
            use = trace.IsFromPegasus ? use with { Suggestion = PegasusTerms.Translate(use.Suggestion) } : use;
            kinds.Add((kind.Build(), use));
        }

        kinds = [.. kinds.OrderByDescending(kind => kind.Figures.CumulativeMicros)];
        return new CampaignStatistics(
            trace.SubmittedMicros == 0 ? 0 : Math.Max(0, now - trace.SubmittedMicros),
            total.Build(),
            [.. kinds.Select(kind => kind.Figures)],
            [.. agents.Values.Select(agent => agent.Build()).OrderBy(agent => agent.Name, StringComparer.Ordinal)],
            PathStep.Of(trace),
            [.. kinds.Select(kind => kind.Use)]);
    }
}
