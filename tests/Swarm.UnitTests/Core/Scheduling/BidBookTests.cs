using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>A proposer's batches exclude activities and capacity that other open slots may assign.</summary>
public sealed class BidBookTests
{
    private static readonly Dictionary<ActivityId, BatchItem> s_nothing = [];

    private readonly FoldedLog _log = new(cores: 4);
    private readonly CampaignGraph _graph;
    private readonly MemberKey _self;
    private readonly BidCollector _book;

    public BidBookTests()
    {
        _self = _log.Found("a");
        _graph = _log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        _book = new BidCollector(_log.Settings with { MaxBatch = 1 }, _log.Fold);
    }

    [Fact]
    public void A_later_batch_leaves_out_what_is_in_an_open_one()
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
    public void An_open_batch_takes_its_part_of_what_the_bidder_takes()
    {
        Bid(budgetMilliCores: 2000);
        BatchItem first = Assert.Single(Make(s_nothing)!.Items);
        BatchItem second = Assert.Single(Make(Open(first))!.Items);

        Assert.Null(Make(Open(first, second)));
    }

    /// <summary>The bidder does not know about open proposals, so it bids its whole capacity.</summary>
    [Fact]
    public void An_open_batch_takes_its_part_of_a_bid_that_leaves_its_activity_out()
    {
        Bid(budgetMilliCores: 2000);
        BatchItem first = Assert.Single(Make(s_nothing)!.Items);
        Bid(budgetMilliCores: 1000, first.Activity);

        Assert.Null(Make(Open(first)));
    }

    [Fact]
    public void What_was_not_decided_is_proposed_again()
    {
        Bid(budgetMilliCores: 1000);
        BatchItem first = Assert.Single(Make(s_nothing)!.Items);
        Assert.Null(Make(Open(first)));

        Assert.Equal(first, Assert.Single(Make(s_nothing)!.Items));
    }

    [Fact]
    public void Nobody_is_given_more_than_it_can_hold_whatever_it_bids()
    {
        FoldedLog log = new(cores: 2);
        MemberKey liar = log.Found("a");
        CampaignGraph graph = log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        BidCollector book = new(log.Settings, log.Fold);
        book.Add(liar, Everything(graph, log, 1));
        Batch first = book.BuildBatch(0, s_nothing, _ => false, new Instant(1))!;
        Assert.Equal(2, first.Items.Count);
        foreach (BatchItem item in first.Items)
        {
            log.Give(graph, item.Activity.Index, liar);
        }

        book.Add(liar, Everything(graph, log, 2));

        Assert.Null(book.BuildBatch(0, s_nothing, _ => false, new Instant(1)));
    }

    [Fact]
    public void Who_bids_for_what_it_cannot_run_holds_nobody_up()
    {
        FoldedLog log = new(cores: 4);
        MemberKey honest = log.Found("b");
        MemberKey liar = log.Join("a", new Capabilities(["other"], [], [], new Resources(64_000), 4000));
        log.Install([honest], honest, liar);
        CampaignGraph graph = log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        BidCollector book = new(log.Settings, log.Fold);
        book.Add(liar, Everything(graph, log, 1));
        book.Add(honest, Everything(graph, log, 1));

        Batch batch = book.BuildBatch(0, s_nothing, _ => false, new Instant(1))!;

        Assert.Equal(Enumerable.Repeat(honest, 4), batch.Items.Select(item => item.Winner));
    }

    /// <summary>Otherwise the member would win every activity, and all would be reserved for it.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(999)]
    public void Who_says_that_it_is_full_and_holds_nothing_is_not_waited_for(int budgetMilliCores)
    {
        FoldedLog log = new(cores: 4);
        MemberKey honest = log.Found("b");
        MemberKey liar = log.Join("a", new Capabilities(["noop"], [], [], new Resources(64_000), 4000));
        log.Install([honest], honest, liar);
        CampaignGraph graph = log.Submit(("a", []), ("b", []), ("c", []), ("d", []));
        BidCollector book = new(log.Settings, log.Fold);
        book.Add(liar, Everything(graph, log, 1) with { BudgetMilliCores = budgetMilliCores });
        book.Add(honest, Everything(graph, log, 1));

        Batch batch = book.BuildBatch(0, s_nothing, _ => false, new Instant(1))!;

        Assert.Equal(Enumerable.Repeat(honest, 4), batch.Items.Select(item => item.Winner));
    }

    [Fact]
    public void What_the_log_would_not_let_somebody_have_is_not_given_to_it()
    {
        FoldedLog log = new(cores: 4);
        MemberKey first = log.Found("a");
        MemberKey second = log.Join("b");
        log.Install([first], first, second);
        CampaignGraph graph = log.Submit(("a", []));
        log.Run(graph, 0, first, new ActivityOutcome.Released(ErrorCode.AgentLost, "it went away"));
        BidCollector book = new(log.Settings, log.Fold);
        Bid bid = new(1, 0, 1, log.Fold.AppliedSequence, 4000, [],
            [new BidItem(new ActivityId(graph.Id, 0), Attempt.First.Next, 0, 0, 0)]);
        book.Add(first, bid);
        book.BuildBatch(0, s_nothing, _ => false, new Instant(1));
        Instant later = new(1 + log.Settings.BidWaitMicros);

        Assert.Null(book.BuildBatch(0, s_nothing, _ => false, later));

        book.Add(second, bid);
        Assert.Equal(second, Assert.Single(book.BuildBatch(0, s_nothing, _ => false, later)!.Items).Winner);
    }

    [Fact]
    public void What_was_given_while_the_bid_was_on_its_way_takes_its_part_of_it()
    {
        ulong basis = _log.Fold.AppliedSequence;
        _log.Give(_graph, 0, _self);
        _book.OnOpened(new ActivityId(_graph.Id, 0), _self, Resources.OneCore);

        Bid(budgetMilliCores: 1000, basis: basis);

        Assert.Null(Make(s_nothing));
    }

    private static Bid Everything(CampaignGraph graph, FoldedLog log, int number) =>
        new(1, 0, number, log.Fold.AppliedSequence, 64_000, [],
        [
            .. Enumerable.Range(0, graph.Activities.Count)
                .Select(i => new BidItem(new ActivityId(graph.Id, i), Attempt.First, 0, 0, 0)),
        ]);

    [Fact]
    public void Who_bids_less_than_the_log_says_is_named_once()
    {
        BidItem[] items = [new BidItem(new ActivityId(_graph.Id, 0), Attempt.First, 0, 0, 0)];

        Assert.NotNull(_book.Add(_self, new Bid(1, 0, 1, _log.Fold.AppliedSequence, 1000, [], items)));
        Assert.Null(_book.Add(_self, new Bid(1, 0, 2, _log.Fold.AppliedSequence, 1000, [], items)));
    }

    private Batch? Make(Dictionary<ActivityId, BatchItem> open) =>
        _book.BuildBatch(0, open, _ => false, new Instant(1));

    private static Dictionary<ActivityId, BatchItem> Open(params BatchItem[] items) =>
        items.ToDictionary(item => item.Activity);

    private int _bids;

    private void Bid(int budgetMilliCores, ActivityId without = default, ulong? basis = null) =>
        _book.Add(_self, new Bid(1, 0, ++_bids, basis ?? _log.Fold.AppliedSequence, budgetMilliCores, [],
        [
            .. Enumerable.Range(0, _graph.Activities.Count).Select(i => new ActivityId(_graph.Id, i))
                .Where(activity => activity != without)
                .Select(activity => new BidItem(activity, Attempt.First, 0, 1_000_000, 0)),
        ]));
}
