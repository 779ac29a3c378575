using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Plugins;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Converts the core's snapshots to control API summaries.</summary>
internal static class SummaryMapper
{
    private const int MaxWarnings = 10;
    private const int MaxWarningLength = 1000;

    internal static V1.CampaignSummary Of(CampaignHeader campaign, CoreQueries queries, Instant? now = null) => new()
    {
        Id = campaign.Id.Text,
        Name = campaign.Name,
        State = ModelCodec.Encode(campaign.State),
        Activities = campaign.Activities,
        Completed = campaign.Completed,
        Failed = campaign.Failed,
        Canceled = campaign.Canceled,
        Skipped = campaign.Skipped,
        Running = campaign.Running,
        SubmittedMicros = campaign.AcceptedMicros,
        EndedMicros = campaign.EndedMicros,
        LastChange = campaign.LastChange,
        Owner = campaign.Owner,
        Reused = campaign.Reused,
        ResumedFrom = campaign.ResumeFrom.Text,
        SupersededBy = queries.Triggers.SuccessorOf(campaign.Id)?.Text ?? "",
        Pinned = queries.Retention.IsPinned(campaign.Id),
        Program = (V1.ProgramState)campaign.Program.StateAt(
            now is { } at ? queries.EstimateBrokerMicros(at) : queries.BrokerMicros),
        ProgramInSwarm = campaign.Program.IsInSwarm,
    };

    /// <summary>The same with what other sites hold of it.</summary>
    internal static V1.CampaignSummary WithRemote(CampaignHeader campaign, CoreQueries queries, Instant now)
    {
        V1.CampaignSummary summary = Of(campaign, queries, now);
        summary.Remote = queries.Sites.DescribeHolders(campaign.Id, queries.EstimateBrokerMicros(now));
        return summary;
    }

    internal static V1.ActivitySummary Of(CampaignQueries campaign, int index, CampaignWatch watch)
    {
        ActivitySnapshot activity = campaign.Activity(index);
        ActivitySpec spec = campaign.Graph.Activities[index];
        ActivityId id = new(campaign.Graph.Id, index);
        CampaignChange? last = watch.LastOf(id);
        RunFigures figures = last?.Figures ?? RunFigures.None;
        long began = RunFigures.StartOf(activity.BeganMicros, watch.RunningMicrosOf(id));
        bool waited = activity.ReadyMicros > 0 && began > 0;
        StatusFacts facts = StatusFacts.OfActivity(activity.State, last?.Facts ?? StatusFacts.None, activity.Facts);
        V1.ActivitySummary summary = new()
        {
            Index = index,
            Name = spec.Name,
            Plugin = spec.Plugin,
            Step = ActivityKinds.Of(campaign.Graph).NameOf(index),
            State = ModelCodec.Encode(activity.State),
            Attempt = activity.Attempt.Number,
            Agent = activity.Agent?.Text ?? "",
            Code = new V1.ErrorCode { Number = (int)(last?.Code ?? ErrorCode.None) },
            Message = last?.Message ?? "",
            Note = activity.Note,
            Facts = FactsCodec.Encode(facts with { Worker = facts.Worker ?? figures.Worker }),
            WaitedMicros = waited ? Math.Max(0, began - activity.ReadyMicros - figures.StagingMicros) : 0,
            StagingMicros = figures.StagingMicros,
            RanMicros = figures.RunMicros,
            StoringMicros = figures.KeepMicros,
            StagedBytes = figures.StagedBytes,
            Usage = ModelCodec.Encode(figures.Usage),
            Reused = figures.IsReused,
            Excused = campaign.IsExcused(index),
            CannotBeRecreated =
                activity.State == ActivityState.Failed && PlainPrograms.GetRefusalReason(spec) is not null,
        };
        summary.Parents.AddRange(campaign.Graph.Parents(index).ToArray());
        return summary;
    }

    /// <summary>Removes what may have the output of programs, which only the owner and operators may read.</summary>
    internal static void HideMessages(V1.ActivitySummary summary) =>
        (summary.Message, summary.Note, summary.Facts) = ("", "", null);

    /// <summary>
    /// One line for each different warning, the most frequent first. The leftovers of a step have one line, whatever
    /// their names, and come last with the command that fetches them.
    /// </summary>
    /// <returns>The lines, and for how many different warnings there is no room.</returns>
    internal static (IEnumerable<string> Lines, int Unlisted) WarningsOf(CampaignGraph graph, CampaignWatch watch)
    {
        IReadOnlyList<CampaignChange> warned = watch.WarningsOf(graph.Id);
        ILookup<bool, (ActivitySpec Activity, string Line)> lines = warned.OrderBy(change => change.Activity)
            .SelectMany(change => change.Message.Split('\n').Index(), (change, line) => (change, line))
            .ToLookup(
                one => one.line.Index == one.change.Facts.LeftoverLine,
                one => (graph.Activities[one.change.Activity], one.line.Item));
        IEnumerable<(ActivitySpec Activity, string Line)>[][] kinds =
        [
            [.. lines[false].GroupBy(one => one.Line)],
            [.. lines[true].GroupBy(one => one.Activity.Step ?? one.Line)],
        ];
        string[] listed =
        [
            .. kinds.SelectMany(Describe),
            .. warned.Where(change => change.Facts is { AreLeftoversKept: true, LeftoverLine: not null }).Take(1)
                .Select(_ => Leftovers.FetchLine(graph.Id.Text)),
        ];
        return (listed, kinds.Sum(groups => Math.Max(0, groups.Length - MaxWarnings)));

        static IEnumerable<string> Describe(IEnumerable<IEnumerable<(ActivitySpec Activity, string Line)>> groups) =>
            groups.OrderByDescending(same => same.Count()).Take(MaxWarnings).Select(
                same => $"'{Printable.Of(same.First().Activity.Name, 60)}'"
                    + (same.Count() > 1 ? $" and {same.Count() - 1} more: " : ": ")
                    + Printable.Of(same.First().Line, MaxWarningLength));
    }

    internal static V1.CampaignWait Of(Stall stall) => new()
    {
        Activity = stall.Name,
        Count = stall.Count,
        Reason = stall.Reason,
        Remedy = stall.Remedy,
        Facts = FactsCodec.Encode(stall.Facts),
    };

    internal static V1.Candidate Of(CandidateSnapshot candidate) => new()
    {
        Agent = candidate.Agent.Text,
        Refusal = candidate.Refusal,
        WaitMicros = candidate.WaitMicros,
        MoveBytes = candidate.MoveBytes,
        MoveMicros = candidate.MoveMicros,
        RunMicros = candidate.RunMicros,
        TotalMicros = candidate.TotalMicros,
    };
}
