using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>A proposer's batches exclude activities and capacity that other open slots may assign.</summary>
public sealed class BidCollectorTests
{
    private static readonly Dictionary<ActivityId, BatchItem> s_noOpenItems = [];

    private readonly LogBuilder _log = new(cores: 4);
    private readonly CampaignGraph _graph;
    private readonly MemberKey _self;
    private readonly BidCollector _collector;

    public BidCollectorTests()
    {
        _self = _log.Found("a");
        _graph = _log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        _collector = new BidCollector(_log.Settings with { MaxBatch = 1 }, _log.State);
    }

    [Fact]
    public void A_batch_excludes_the_activities_of_open_batches()
    {
        Bid(budgetMilliCores: 4000);
        Dictionary<ActivityId, BatchItem> open = [];
        for (int i = 0; i < _graph.Activities.Count; i++)
        {
            BatchItem item = Assert.Single(Make(open)!.Items);
            Assert.True(open.TryAdd(item.Activity, item), $"{item.Activity} is in two batches");
        }

        Assert.Null(Make(open));
    }

    [Fact]
    public void An_open_batch_counts_against_the_bid_budget()
    {
        Bid(budgetMilliCores: 2000);
        BatchItem first = Assert.Single(Make(s_noOpenItems)!.Items);
        BatchItem second = Assert.Single(Make(Open(first))!.Items);

        Assert.Null(Make(Open(first, second)));
    }

    /// <summary>The bidder does not know about open proposals, so it bids its whole capacity.</summary>
    [Fact]
    public void An_open_batch_counts_against_a_bid_that_omits_its_activity()
    {
        Bid(budgetMilliCores: 2000);
        BatchItem first = Assert.Single(Make(s_noOpenItems)!.Items);
        Bid(budgetMilliCores: 1000, first.Activity);

        Assert.Null(Make(Open(first)));
    }

    [Fact]
    public void An_undecided_activity_is_proposed_again()
    {
        Bid(budgetMilliCores: 1000);
        BatchItem first = Assert.Single(Make(s_noOpenItems)!.Items);
        Assert.Null(Make(Open(first)));

        Assert.Equal(first, Assert.Single(Make(s_noOpenItems)!.Items));
    }

    [Fact]
    public void Assignments_never_exceed_capacity_whatever_the_bid()
    {
        LogBuilder log = new(cores: 2);
        MemberKey byzantine = log.Found("a");
        CampaignGraph graph = log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        BidCollector collector = new(log.Settings, log.State);
        collector.Add(byzantine, BidForAll(graph, log, 1));
        Batch first = collector.BuildBatch(0, s_noOpenItems, _ => false, new Instant(1))!;
        Assert.Equal(2, first.Items.Count);
        foreach (BatchItem item in first.Items)
        {
            log.Assign(graph, item.Activity.Index, byzantine);
        }

        collector.Add(byzantine, BidForAll(graph, log, 2));

        Assert.Null(collector.BuildBatch(0, s_noOpenItems, _ => false, new Instant(1)));
    }

    [Fact]
    public void A_bid_from_an_incapable_member_blocks_nothing()
    {
        LogBuilder log = new(cores: 4);
        MemberKey honest = log.Found("b");
        MemberKey byzantine = log.Join("a", new Capabilities(["other"], [], [], new Resources(64_000), 4000));
        log.Install([honest], honest, byzantine);
        CampaignGraph graph = log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        BidCollector collector = new(log.Settings, log.State);
        collector.Add(byzantine, BidForAll(graph, log, 1));
        collector.Add(honest, BidForAll(graph, log, 1));

        Batch batch = collector.BuildBatch(0, s_noOpenItems, _ => false, new Instant(1))!;

        Assert.Equal(Enumerable.Repeat(honest, 4), batch.Items.Select(item => item.Winner));
    }

    /// <summary>Otherwise the member would win every activity, and all would be reserved for it.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(999)]
    public void An_idle_member_that_claims_to_be_full_is_not_waited_for(int budgetMilliCores)
    {
        LogBuilder log = new(cores: 4);
        MemberKey honest = log.Found("b");
        MemberKey byzantine = log.Join("a", new Capabilities(["noop"], [], [], new Resources(64_000), 4000));
        log.Install([honest], honest, byzantine);
        CampaignGraph graph = log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        BidCollector collector = new(log.Settings, log.State);
        collector.Add(byzantine, BidForAll(graph, log, 1) with { BudgetMilliCores = budgetMilliCores });
        collector.Add(honest, BidForAll(graph, log, 1));

        Batch batch = collector.BuildBatch(0, s_noOpenItems, _ => false, new Instant(1))!;

        Assert.Equal(Enumerable.Repeat(honest, 4), batch.Items.Select(item => item.Winner));
    }

    [Fact]
    public void An_ineligible_bidder_gets_no_assignment()
    {
        LogBuilder log = new(cores: 4);
        MemberKey first = log.Found("a");
        MemberKey second = log.Join("b");
        log.Install([first], first, second);
        CampaignGraph graph = log.Submit(("a", []));
        log.Run(graph, 0, first, new ActivityOutcome.Released(ErrorCode.AgentLost, "it went away"));
        BidCollector collector = new(log.Settings, log.State);
        Bid bid = new(1, 0, 1, log.State.AppliedSequence, 4000, [],
            [new BidItem(new ActivityId(graph.Id, 0), Attempt.First.Next, 0, 0, 0)]);
        collector.Add(first, bid);
        collector.BuildBatch(0, s_noOpenItems, _ => false, new Instant(1));
        Instant later = new(1 + log.Settings.BidWaitMicros);

        Assert.Null(collector.BuildBatch(0, s_noOpenItems, _ => false, later));

        collector.Add(second, bid);
        Assert.Equal(second, Assert.Single(collector.BuildBatch(0, s_noOpenItems, _ => false, later)!.Items).Winner);
    }

    [Fact]
    public void Assignments_made_after_the_bid_count_against_its_budget()
    {
        ulong basis = _log.State.AppliedSequence;
        _log.Assign(_graph, 0, _self);
        _collector.OnOpened(new ActivityId(_graph.Id, 0), _self, Resources.OneCore);

        Bid(budgetMilliCores: 1000, basis: basis);

        Assert.Null(Make(s_noOpenItems));
    }

    private static Bid BidForAll(CampaignGraph graph, LogBuilder log, int number) =>
        new(1, 0, number, log.State.AppliedSequence, 64_000, [],
        [
            .. Enumerable.Range(0, graph.Activities.Count)
                .Select(i => new BidItem(new ActivityId(graph.Id, i), Attempt.First, 0, 0, 0)),
        ]);

    [Fact]
    public void An_underbidding_member_is_reported_once()
    {
        BidItem[] items = [new BidItem(new ActivityId(_graph.Id, 0), Attempt.First, 0, 0, 0)];

        Assert.NotNull(_collector.Add(_self, new Bid(1, 0, 1, _log.State.AppliedSequence, 1000, [], items)));
        Assert.Null(_collector.Add(_self, new Bid(1, 0, 2, _log.State.AppliedSequence, 1000, [], items)));
    }

    private Batch? Make(Dictionary<ActivityId, BatchItem> open) =>
        _collector.BuildBatch(0, open, _ => false, new Instant(1));

    private static Dictionary<ActivityId, BatchItem> Open(params BatchItem[] items) =>
        items.ToDictionary(item => item.Activity);

    private int _bids;

    private void Bid(int budgetMilliCores, ActivityId without = default, ulong? basis = null) =>
        _collector.Add(_self, new Bid(1, 0, ++_bids, basis ?? _log.State.AppliedSequence, budgetMilliCores, [],
        [
            .. Enumerable.Range(0, _graph.Activities.Count).Select(i => new ActivityId(_graph.Id, i))
                .Where(activity => activity != without)
                .Select(activity => new BidItem(activity, Attempt.First, 0, 1_000_000, 0)),
        ]));
}
