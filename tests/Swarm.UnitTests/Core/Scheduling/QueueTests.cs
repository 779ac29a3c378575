using Swarm.Core.Authorisation;
using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>The order of the queue, the replicated limit rule, and what <c>explain</c> says about both.</summary>
public sealed class QueueTests
{
    private static readonly ConcurrencyLimit s_one = new("downloads", 1);

    private readonly LogBuilder _log = new(cores: 4);

    [Fact]
    public void Owners_alternate_and_then_their_campaigns_do()
    {
        _log.Found("a");
        Submit("x", "ann", 0, Task("x1"), Task("x2"));
        Submit("y", "ann", 0, Task("y1"), Task("y2"));
        Submit("z", "bob", -5, Task("z1"), Task("z2"));

        Assert.Equal(["x1", "z1", "y1", "z2", "x2", "y2"], Order());
    }

    [Fact]
    public void Campaign_priority_counts_first_then_activity_priority_across_campaigns()
    {
        _log.Found("a");
        Submit("x", "ann", 0, Task("plain"), Task("last") with { Priority = -1 });
        Submit("y", "ann", 0, Task("urgent") with { Priority = 9 });
        Submit("z", "ann", 1, Task("first") with { Priority = -9 });

        Assert.Equal(["first", "urgent", "plain", "last"], Order());
    }

    [Fact]
    public void A_campaign_with_nothing_running_ages_until_it_passes_a_higher_priority()
    {
        MemberKey agent = _log.Found("a");
        CampaignGraph low = Submit("low", "ann", 0, Task("low1"), Task("low2"));
        _log.Assign(Submit("high", "ann", 2, Task("high1"), Task("high2")), 0, agent);
        Wait(agent, FairShareTable.AgeingMicros);
        Assert.Equal("high2", Order()[0]);

        Wait(agent, FairShareTable.AgeingMicros);
        Assert.Equal("low1", Order()[0]);

        _log.Assign(low, 0, agent);
        Assert.Equal(["high2", "low2"], Order());
    }

    [Theory]
    [InlineData(ProtocolVersion.CampaignControls, "ann", ActivityState.Queued)]
    [InlineData(ProtocolVersion.CampaignControls, "bob", ActivityState.Assigned)]
    [InlineData(ProtocolVersion.FoundingLimits, "ann", ActivityState.Assigned)]
    public void An_assignment_beyond_an_owners_limit_is_ignored_once_the_rule_is_active(
        int protocol, string owner, ActivityState expected)
    {
        MemberKey agent = _log.Found("a", protocol);
        _log.Assign(Submit("x", "ann", 0, Task("one", s_one)), 0, agent);
        CampaignGraph second = Submit("y", owner, 0, Task("two", s_one));

        _log.Assign(second, 0, agent);

        Assert.Equal(expected, _log.State.Ledger.Find(second.Id)!.Activities[0].State);
    }

    [Fact]
    public void A_limit_slot_is_freed_by_a_result_a_requeue_and_a_cancellation()
    {
        MemberKey agent = _log.Found("a");
        CampaignGraph graph = Submit("x", "ann", 0, Task("one", s_one), Task("two", s_one));
        Submit("y", "ann", 0, Task("three", s_one));

        _log.Run(graph, 0, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None));
        _log.Run(graph, 1, new ActivityOutcome.Released(ErrorCode.Draining, "draining"));
        _log.Assign(graph, 1, agent);
        Assert.Empty(Order());

        _log.Read("a", new LogEntry.CampaignCanceled(graph.Id, ""));
        Assert.Equal(["three"], Order());
    }

    [Fact]
    public void Explain_names_the_full_limit_and_its_holders()
    {
        SoloSwarm solo = new(offers: new Resources(4000));
        CampaignGraph graph = solo.Submit(Task("one", s_one), Task("two", new("wide", 9), s_one));

        Assert.Equal(
            ["it waits for the limit 'downloads', which allows 1 at a time; in use by 'one'"],
            solo.Core.Queries.Explain(graph.Id, 1, solo.Now));
    }

    [Fact]
    public void Explain_names_what_is_ahead()
    {
        _log.Found("a");
        Submit("x", "bob", 0, Task("x1"), Task("x2"), Task("x3"));
        Submit("y", "ann", 3, Task("y1"));
        CampaignGraph own = Submit("z", "ann", 0, Task("z1"), Task("z2"));

        Assert.Equal(
            [
                "5 activities are ahead of it in the queue: 'x1' of campaign x, 'y1' of campaign y, "
                    + "'x2' of campaign x and 2 more",
                "ahead of it are 3 of campaign x (fair share of user bob), 1 of campaign y (priority 3), "
                    + "1 of its own campaign",
            ],
            QueueExplainer.Ahead(_log.State.Ledger, _log.State.Ledger.Find(own.Id)!, 1).Select(one => one.Text));
    }

    [Fact]
    public void Explain_names_a_reservation()
    {
        SoloSwarm solo = new(offers: new Resources(4000, 1000));
        ActivitySpec small = Task("small") with { Resources = new Resources(1000, 300) };
        CampaignGraph graph = solo.Submit(
            small with { Name = "running" },
            Task("gate"),
            Task("big") with { Resources = new Resources(1000, 900), After = ["gate"], Priority = 1 },
            small with { After = ["gate"] });
        solo.End(solo.Runs.Single(run => run.Spec.Name == "gate"), OutputManifest.Empty);

        Assert.Equal(2, solo.Runs.Count);
        Assert.Contains(
            "this agent has reserved memory or GPUs for 'big', and starts only work that does not delay it",
            solo.Core.Queries.Explain(graph.Id, 3, solo.Now));
    }

    [Fact]
    public void Reading_the_head_of_the_queue_allocates_no_more_behind_many_campaigns()
    {
        MemberKey agent = _log.Found("a");
        long BytesAfter(int campaigns)
        {
            CampaignGraph[] added =
                [.. Enumerable.Range(0, campaigns).Select(i => Submit($"c{campaigns}-{i}", "ann", 0, Task("t")))];
            return added.Take(3).Min(graph =>
            {
                _log.Assign(graph, 0, agent);
                long before = GC.GetAllocatedBytesForCurrentThread();
                Assert.Equal(5, _log.State.Ledger.Ready.ScanAll().Activities.Take(5).Count());
                return GC.GetAllocatedBytesForCurrentThread() - before;
            });
        }

        long few = BytesAfter(10);

        Assert.InRange(BytesAfter(500), 0, 2 * few);
    }

    [Fact]
    public void The_kept_order_is_that_of_comparing_all_activities_after_any_changes()
    {
        MemberKey agent = _log.Found("a");
        Random random = new(1);
        List<CampaignGraph> graphs = [];
        for (int step = 0; step < 150; step++)
        {
            CampaignGraph? graph = step % 4 == 0 ? null : graphs[random.Next(graphs.Count)];
            if (graph is null)
            {
                graphs.Add(Submit(
                    $"c{step}", $"user{random.Next(2)}", random.Next(2), Task($"a{step}"),
                    Task($"b{step}", s_one) with { Priority = 1 }, Task($"c{step}") with { Resources = new(500) }));
            }
            else if (random.Next(6) == 0)
            {
                _log.Read("a", new LogEntry.CampaignCanceled(graph.Id, ""));
                Wait(agent, FairShareTable.AgeingMicros / 4);
            }
            else
            {
                _log.Assign(graph, random.Next(3), agent);
            }

            Assert.Equal(OrderByComparingAll().Take(12), Order().Take(12));
        }
    }

    private IEnumerable<string> OrderByComparingAll()
    {
        FairShareTable shares = _log.State.Ledger.Ready.Shares;
        List<ReadyActivity> left = [.. _log.State.Ledger.Ready.AdmittedIn(0)];
        Dictionary<FairShareTable.Account, ResourceSum> charged = [];
        ResourceSum Held(FairShareTable.Account account) => charged.GetValueOrDefault(account, account.Held);
        (double, long) Usage(FairShareTable.Account account) => (Held(account).ShareOf(shares.Total), account.Turn);
        while (left.Count > 0)
        {
            ReadyActivity next = left.MinBy(one => shares.Find(one.Campaign) is var (record, own, owner)
                ? (Usage(owner), -shares.PriorityOf(record, own), -one.Priority, Usage(own), one) : default);
            (CampaignRecord campaign, FairShareTable.Account account, FairShareTable.Account user) =
                shares.Find(next.Campaign)!.Value;
            ActivitySpec spec = campaign.Spec(next.Index);
            (charged[account], charged[user]) = (Held(account).Plus(spec.Resources), Held(user).Plus(spec.Resources));
            left.Remove(next);
            yield return spec.Name;
        }
    }

    private static ActivitySpec Task(string name, params ConcurrencyLimit[] limits) =>
        new() { Name = name, Plugin = "noop", Limits = limits };

    private CampaignGraph Submit(string id, string owner, int priority, params ActivitySpec[] activities)
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse(id), id, activities, [], new CampaignSettings { Priority = priority });
        _log.Read("a", new LogEntry.CampaignSubmitted(graph, Digest.Of([1])) { Owner = new CampaignOwner(owner, []) });
        return graph;
    }

    // The test log has one entry a second.
    private void Wait(MemberKey agent, long micros)
    {
        for (long i = 0; i < micros / 1_000_000; i++)
        {
            _log.Read("a", new LogEntry.Running(agent, []));
        }
    }

    private List<string> Order()
    {
        ReadyScan scan = _log.State.Ledger.Ready.ScanAll();
        List<string> names = [];
        foreach (ReadyActivity ready in scan.Activities)
        {
            CampaignRecord campaign = _log.State.Ledger.Find(ready.Campaign)!;
            scan.Charge(campaign, ready.Index);
            names.Add(campaign.Graph.Activities[ready.Index].Name);
        }

        return names;
    }
}
