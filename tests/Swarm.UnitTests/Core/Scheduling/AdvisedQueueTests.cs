using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Policy;
using Swarm.Model;
using Swarm.Simulation.Scheduling;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>What the advice of the llm policy does to a production core's queue, and what it cannot do.</summary>
public sealed class AdvisedQueueTests
{
    private static readonly AgentId s_adviser = AgentId.Parse("agent-0");

    private readonly BatchCluster _cluster = new(1, 2, 1);

    [Fact]
    public void Advice_orders_the_queue_and_its_reason_outlasts_the_run()
    {
        Queue(10);

        Advise(("a", AdviceAction.Delay), ("c", AdviceAction.Backfill), ("d", AdviceAction.Start));

        Assert.Equal("d c b a", RunToEnd());
        Assert.Matches(@"^the model advised 'start' \d+ s ago: because of d$", Explain("c4").Single());
    }

    [Fact]
    public void Delaying_everything_leaves_no_core_idle()
    {
        Queue(10);

        Advise([.. "abcd".Select(name => ($"{name}", AdviceAction.Delay))]);

        RunToEnd();
        Assert.Equal(10 + 20, _cluster.Seconds, 0.5);
    }

    [Fact]
    public void Work_that_does_not_fit_gets_a_reservation_which_advised_backfill_may_not_delay()
    {
        SetPolicy();
        _cluster.Submit(
            new("first", "ann", 0, 10, 1), new("second", "ann", 0, 5, 1),
            new("long", "ann", 1, 100, 1), new("short", "ann", 1, 3, 1), new("wide", "ann", 1, 5, 2));
        _cluster.Run(3);

        Advise(("wide", AdviceAction.Start), ("long", AdviceAction.Backfill), ("short", AdviceAction.Backfill));

        _cluster.Run();
        Assert.Equal(
            [("short", 5), ("wide", 10), ("long", 15)],
            _cluster.Runs.Skip(2).Select(run => (run.Job.Name, (int)run.StartSeconds)));
    }

    [Fact]
    public void A_failed_call_restores_the_default_order()
    {
        Queue(10);
        Advise(("d", AdviceAction.Start));

        _cluster.Append(new LogEntry.QueueAdvised(_cluster.Queries.Policy.LastChange.Revision, [], "it was late"));

        Assert.Equal("the queue is in the default order: it was late", Explain("c1").Single());
        Assert.Equal("a b c d", RunToEnd());
    }

    [Fact]
    public void Advice_expires()
    {
        Queue((int)(AdviceHistory.LifetimeMicros / 1_000_000) + 10);

        Advise(("d", AdviceAction.Start));

        Assert.Equal("a b c d", RunToEnd());
    }

    [Fact]
    public void Advice_for_earlier_objectives_does_not_count()
    {
        Queue(10);
        QueueSnapshot before = Describe()!;
        Advise(("c", AdviceAction.Start));

        SetPolicy();
        _cluster.Append(
            new LogEntry.QueueAdvised(before.Revision, [new Advice(before.Waiting[3].Id, AdviceAction.Start, "")], ""));

        Assert.Equal("a b c d", RunToEnd());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(60)]
    public void No_hour_has_more_calls_than_the_budget(int callsPerHour)
    {
        Queue(9000, callsPerHour);
        List<double> calls = [];

        for (; _cluster.Seconds < 8000; _cluster.Run(_cluster.Seconds + 5))
        {
            if (Describe() is { } queue)
            {
                calls.Add(_cluster.Seconds);
                _cluster.Append(new LogEntry.QueueAdvised(queue.Revision, [], "it was late"));
            }
        }

        Assert.InRange(
            calls.Max(first => calls.Count(call => call >= first && call < first + 3600)),
            Math.Max(1, callsPerHour - 1),
            callsPerHour);
    }

    [Fact]
    public void Only_the_adviser_is_asked_and_only_while_there_is_a_choice()
    {
        Queue(10);

        Assert.Equal(["a", "b", "c", "d"], Describe()!.Waiting.Select(work => work.Name));
        Assert.Null(_cluster.Queries.Policy.DescribeQueue(AgentId.Parse("other"), _cluster.Now));
        _cluster.Run(22);
        Assert.Null(Describe());
    }

    private void SetPolicy(int callsPerHour = 60) => _cluster.Append(new LogEntry.PolicyChanged(
        new PolicySettings("llm") { Objectives = "any", Adviser = s_adviser, CallsPerHour = callsPerHour }));

    // Four jobs wait behind one, and each needs the whole agent.
    private void Queue(int firstSeconds, int callsPerHour = 60)
    {
        SetPolicy(callsPerHour);
        _cluster.Submit(
            "abcd".Select(name => new BatchJob($"{name}", "ann", 1, 5, 2))
                .Prepend(new BatchJob("first", "ann", 0, firstSeconds, 2)));
        _cluster.Run(3);
    }

    private QueueSnapshot? Describe() => _cluster.Queries.Policy.DescribeQueue(s_adviser, _cluster.Now);

    private void Advise(params (string Name, AdviceAction Action)[] decisions)
    {
        QueueSnapshot queue = Describe()!;
        Advice[] advice =
        [
            .. decisions.Select(one => new Advice(
                queue.Waiting.Single(work => work.Name == one.Name).Id, one.Action, $"because of {one.Name}")),
        ];
        _cluster.Append(new LogEntry.QueueAdvised(queue.Revision, advice, ""));
    }

    private IEnumerable<string> Explain(string campaign) =>
        _cluster.Queries.Policy.Explain(_cluster.Queries.Find(CampaignId.Parse(campaign))!, 0, _cluster.Now);

    private string RunToEnd()
    {
        _cluster.Run();
        return string.Join(' ', _cluster.Runs.Skip(1).Select(run => run.Job.Name));
    }
}
