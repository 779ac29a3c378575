using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.State.History;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Run times and peak memory that are learned across campaigns.</summary>
public sealed class KindHistoryTests
{
    private const long Gib = 1L << 30;

    private static readonly CampaignOwner s_ann = new("ann", []);

    [Fact]
    public void The_latest_runs_give_the_median_and_a_high_value_that_ignores_one_outlier()
    {
        KindHistory history = new();
        CampaignGraph graph = Graph("study", "fit-1");
        history.Add("ann", graph, 0, long.MaxValue, 0);
        KindSamples runs = history.Of("ann", graph, 0)!;
        Assert.Equal((1L << 43, null), (runs.Time!.At(0).Seen, runs.Memory));

        for (int i = 1; i <= SampleWindow.Capacity; i++)
        {
            history.Add("ann", graph, 0, i, i == 7 ? Gib : 100);
        }

        Assert.True(runs.Time!.At(0) is { Runs: 40, Expected: 20, Seen: 39 });
        Assert.True(runs.Memory!.At(0) is { Expected: 100, Seen: 100 });
    }

    [Fact]
    public void A_campaign_of_the_same_name_is_preferred_and_other_owners_do_not_count()
    {
        KindHistory history = new();
        CampaignGraph next = Graph("study", "fit-9");
        Assert.Null(history.Of("ann", next, 0));

        history.Add("ann", Graph("other", "fit-1"), 0, 5, 0);
        Assert.Equal(5, history.Of("ann", next, 0)!.Time!.ExpectedAt(0));

        history.Add("ann", Graph("study", "fit-2"), 0, 70, 0);
        Assert.Equal(70, history.Of("ann", next, 0)!.Time!.ExpectedAt(0));
        Assert.Null(history.Of("bob", next, 0));
    }

    [Fact]
    public void The_kind_that_went_longest_without_a_run_is_dropped_whatever_was_looked_up()
    {
        KindHistory history = new();
        (CampaignGraph old, CampaignGraph busy) = (Graph("study", "old"), Graph("study", "busy"));
        history.Add("ann", busy, 0, 1, 0);
        history.Add("ann", old, 0, 1, 0);
        for (int i = 0; i < KindHistory.MaxTables / 2; i++)
        {
            _ = history.Of("ann", old, 0);
            history.Add($"user{i}", old, 0, 1, 0);
            history.Add("ann", busy, 0, 1, 0);
        }

        Assert.Null(history.Of("ann", old, 0));
        Assert.Equal(SampleWindow.Capacity, history.Of("ann", busy, 0)!.Time!.Samples.Count);
    }

    [Theory]
    [InlineData(ProtocolVersion.CampaignControls, true)]
    [InlineData(ProtocolVersion.FoundingLimits, false)]
    public void Bids_start_from_earlier_campaigns_once_no_older_agent_can_be_a_member(int protocol, bool isUsed)
    {
        (LogBuilder log, _) = AfterOneRun(protocol);
        CampaignRecord next = log.Submit(
            s_ann, null, [Spec("fit-2"), Spec("plot"), Spec("fit-3") with { ExpectedTime = TimeSpan.FromSeconds(9) }]);
        long unknown = log.Settings.UnknownRunMicros;

        Assert.Equal(isUsed ? 1 : unknown, log.State.History.ExpectedMicros(next.Graph, 0, 1000));
        Assert.Equal(unknown, log.State.History.ExpectedMicros(next.Graph, 0, 1000, usesNames: false));
        Assert.Equal(unknown, log.State.History.ExpectedMicros(next.Graph, 1, 1000));
        Assert.Equal(9_000_000, log.State.History.ExpectedMicros(next.Graph, 2, 1000));
        Assert.False(log.State.History.IsKnown(next.Graph, 0));
    }

    [Fact]
    public void A_small_agent_steps_back_only_while_a_large_one_may_take_the_activity()
    {
        (LogBuilder log, Capabilities large) = AfterOneRun(ProtocolVersion.Latest);
        Capabilities small = large with { Resources = new Resources(1000, Gib) };
        CampaignRecord next = log.Submit(
            s_ann, null, [Spec("fit-2"), Spec("fit-3") with { Resources = new(1000, Gib) },
                Spec("fit-4") with { Placement = new("b") }]);
        long now = log.State.BrokerMicros;

        Assert.True(log.State.IsLeftToLarger(next, 0, small, now));
        Assert.False(log.State.IsLeftToLarger(next, 0, large, now));
        Assert.False(log.State.IsLeftToLarger(next, 1, small, now));
        Assert.False(log.State.IsLeftToLarger(next, 2, small, now));

        // The large agent is idle and does not bid, as when it is draining.
        Assert.False(log.State.IsLeftToLarger(next, 0, small, now + 60_000_000));
    }

    [Fact]
    public void An_assignment_against_the_prediction_stays_valid()
    {
        (LogBuilder log, Capabilities large) = AfterOneRun(ProtocolVersion.Latest);
        MemberKey a = log.State.View.Members[0].Key;
        MemberKey b = log.Join("b", large with { Resources = new Resources(1000, Gib) });
        log.Install([a], a, b);
        CampaignRecord next = log.Submit(s_ann, null, [Spec("fit-2")]);

        log.Run(next.Graph, 0, b, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None));

        Assert.Equal((ActivityState.Completed, b), (next.State, next.Activities[0].Holder));
    }

    private static (LogBuilder Log, Capabilities Offer) AfterOneRun(int protocol)
    {
        LogBuilder log = new(memoryBytes: 8 * Gib);
        log.Found("a", protocol);
        RunFigures figures = new(RunMicros: 1) { Usage = new ProgramUsage(0, 4 * Gib, 0, 0) };
        log.Run(
            log.Submit(s_ann, null, [Spec("fit-1")]).Graph, 0,
            new ActivityOutcome.Succeeded(OutputManifest.Empty, figures));
        return (log, log.Settings.Capabilities);
    }

    private static ActivitySpec Spec(string name) => new() { Name = name, Plugin = "noop" };

    private static CampaignGraph Graph(string name, string activity) =>
        CampaignGraph.Create(CampaignId.New(), name, [Spec(activity)], []);
}
