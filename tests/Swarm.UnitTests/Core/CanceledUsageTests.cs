using Swarm.Agent.Control.Campaigns;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class CanceledUsageTests
{
    private static readonly RunFigures s_used = new(RunMicros: 9_000_000) { Usage = new(1_000_000, 1 << 20) };
    private static readonly ActivitySpec s_long = new() { Name = "long", Plugin = "noop" };

    [Fact]
    public void An_agent_leaves_only_when_the_log_has_the_usage_of_its_canceled_run()
    {
        SoloSwarm swarm = new();
        swarm.Append(new LogEntry.CampaignCanceled(swarm.Submit(s_long).Id, "enough"));
        swarm.Order(OperatorCommand.Leave);
        swarm.Pass(3_000_000);
        Assert.False(swarm.Core.HasLeft);

        swarm.IsMute = true;
        swarm.Post(new AgentInput.RunAdvanced(Report(swarm.Runs[0].Activity, s_used)));
        swarm.Pass(1_000_000);
        swarm.IsMute = false;
        swarm.Pass(30_000_000);

        Assert.Equal([s_used], UsageIn(swarm));
        Assert.True(swarm.Core.HasLeft);
    }

    [Fact]
    public void A_run_that_ends_as_it_is_canceled_reports_the_figures_of_its_result()
    {
        SoloSwarm swarm = new();
        swarm.Append(new LogEntry.CampaignCanceled(swarm.Submit(s_long).Id, "enough"));
        swarm.Pass(100_000);

        swarm.EndAfter(swarm.Runs[0], 7_000);
        swarm.Pass(1_000_000);

        Assert.Equal([new RunFigures(RunMicros: 7_000)], UsageIn(swarm));
        Assert.True(swarm.Core.Queries.IsIdle);
    }

    [Fact]
    public void A_run_that_had_not_begun_reports_nothing()
    {
        SoloSwarm swarm = new();
        swarm.Append(new LogEntry.CampaignCanceled(swarm.Submit(s_long).Id, "enough"));
        swarm.Post(new AgentInput.RunAdvanced(Report(swarm.Runs[0].Activity, RunFigures.None)));
        swarm.Pass(1_000_000);

        Assert.Empty(UsageIn(swarm));
        Assert.True(swarm.Core.Queries.IsIdle);
    }

    [Fact]
    public void Only_the_first_report_of_the_holder_counts_and_it_cannot_claim_a_reuse()
    {
        (LogBuilder log, CampaignWatch watch) = (new(), new());
        (MemberKey a, MemberKey b) = (log.Found("a"), log.Join("b"));
        log.Install([a], a, b);
        CampaignGraph graph = log.Submit(("long", []));
        watch.Begin(graph);
        ActivityId activity = log.Assign(graph, 0, b).Activity;
        log.Read("a", new LogEntry.CampaignCanceled(graph.Id, "enough"));
        log.LastResult.Changes.ForEach(watch.Add);

        (MemberKey, RunFigures)[] reports = [(a, new(RunMicros: 1)), (b, s_used with { IsReused = true }), (b, new(2))];
        foreach ((MemberKey author, RunFigures used) in reports)
        {
            log.Read(author.Agent.Text, new LogEntry.Running(author, [Report(activity, used)]));
            log.LastResult.Usage.ForEach(watch.Add);
        }

        Assert.Equal(s_used, watch.LastOf(activity)!.Figures);
        Assert.Equal(s_used, watch.HistoryOf(activity)[^1].Figures);
        Assert.Equal(1, watch.CanceledFiguresOf(graph.Id));
    }

    [Fact]
    public void A_campaign_that_the_archive_has_as_it_is_gets_no_figures_even_while_it_is_in_memory()
    {
        LogBuilder log = new();
        MemberKey a = log.Found("a");
        CampaignGraph graph = log.Submit(("long", []));
        ActivityId activity = log.Assign(graph, 0, a).Activity;
        log.Read("a", new LogEntry.CampaignCanceled(graph.Id, "enough"));
        log.Read("a", new LogEntry.SnapshotRequested(log.State.Snapshots.Last));
        CampaignImage archived = Assert.Single(log.LastResult.Snapshot!.Archived);
        LogEntry.Running late = new(a, [Report(activity, s_used)]);

        log.Read("a", late);
        Assert.Empty(log.LastResult.Usage);

        // As a resume brings it back.
        log.State.Ledger.Add(CampaignRecord.Load(archived));
        log.Read("a", late);
        Assert.Empty(log.LastResult.Usage);
    }

    [Fact]
    public void A_canceled_run_keeps_its_reported_start_and_lowers_no_request()
    {
        ActivitySpec large = s_long with { Resources = new(8_000, 8L << 30), TimeLimit = TimeSpan.FromHours(9) };
        CampaignTrace trace = CampaignTrace.Of(CampaignGraph.Create(CampaignId.Parse("c"), "c", [large], [])).With(
        [
            new(1_000_000, -1, ActivityState.Created, 0, ""),
            new(2_000_000, 0, ActivityState.Assigned, 1, "a"),
            new(5_000_000, 0, ActivityState.Running, 1, "a"),
            new(12_000_000, 0, ActivityState.Canceled, 1, "a") { Figures = s_used },
        ]);

        Assert.Equal(5_000_000, trace.Activities[0].Latest!.RunningMicros);
        ResourceUse use = ResourceAdvisor.Of(trace.Activities[0].Definition.Kind, trace.Activities, null, 13_000_000);
        Assert.Equal((1 << 20, null, 0), (use.PeakMemoryBytes, use.Suggested, use.SuggestedTimeLimitMicros));
    }

    private static RunReport Report(ActivityId activity, RunFigures used) =>
        new(activity, Attempt.First, ActivityState.Running) { Used = used };

    private static RunFigures[] UsageIn(SoloSwarm swarm) =>
    [
        .. swarm.Log.Select(entry => entry.Event).OfType<LogEntry.Running>().SelectMany(entry => entry.Runs)
            .Select(report => report.Used).OfType<RunFigures>(),
    ];
}
