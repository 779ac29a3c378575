using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>How one core is split between two buckets, given earlier bids.</summary>
public sealed class BudgetSplitTests
{
    private const int Members = 32;
    private const int Core = 1000;

    private readonly FoldedLog _log = new();
    private readonly MemberKey _self;
    private readonly CampaignGraph _graph;

    public BudgetSplitTests()
    {
        MemberKey first = _log.Found("a");
        MemberKey[] others = [.. Enumerable.Range(1, Members - 1).Select(i => _log.Join($"m{i:D2}"))];
        _log.Install([first], [first, .. others]);
        _self = others[^1];
        _graph = _log.Submit([.. Enumerable.Range(0, 40).Select(i => ($"w{i}", Array.Empty<string>()))]);
        Assert.Equal(2, _log.Fold.View.Buckets);
    }

    [Fact]
    public void It_is_offered_to_the_bucket_of_the_only_work_that_can_begin_here()
    {
        for (int only = 0; only < _graph.Activities.Count; only++)
        {
            BudgetSplit split = Split((_, index) => index == only, _ => 0);

            Assert.Equal(Core, split.ShareOf(BucketOf(only)));
            Assert.Equal(0, split.ShareOf(1 - BucketOf(only)));
        }
    }

    [Fact]
    public void Offered_in_vain_it_is_offered_to_other_work()
    {
        int[] shares =
        [
            .. Enumerable.Range(0, _graph.Activities.Count)
                .Select(turn => Split((_, _) => true, _ => 0, turn).ShareOf(0)),
        ];

        Assert.Contains(Core, shares);
        Assert.Contains(0, shares);
    }

    [Fact]
    public void What_a_bucket_was_promised_is_offered_to_no_other()
    {
        int only = 0;
        BudgetSplit split = Split((_, index) => index == only, bucket => bucket == BucketOf(only) ? 0 : Core);

        Assert.Equal(0, split.ShareOf(BucketOf(only)));
    }

    [Fact]
    public void A_promise_ends_with_the_work_it_was_made_for()
    {
        SentBid said = Say(Core, at: 0, 0);
        Assert.Equal(Core, said.PromisedAt(new Instant(1), _log.Fold.Ledger));
        Assert.Equal(0, Say(Core, at: 0).PromisedAt(new Instant(1), _log.Fold.Ledger));

        _log.Give(_graph, 0, _log.Fold.View.Members[0].Key);

        Assert.Equal(0, said.PromisedAt(new Instant(1), _log.Fold.Ledger));
    }

    [Fact]
    public void An_older_promise_does_not_live_on_because_the_bid_is_said_again_and_again()
    {
        SentBid last = Say(Core, at: 0, 0);
        for (int at = 10_000; at <= 40_000; at += 10_000)
        {
            SentBid next = Say(0, at, 0);
            next.Replace(last, _log.Fold.Ledger, new Instant(at));
            last = next;
        }

        Assert.Equal(Core, last.PromisedAt(new Instant(59_000), _log.Fold.Ledger));
        Assert.Equal(0, last.PromisedAt(new Instant(61_000), _log.Fold.Ledger));
    }

    private SentBid Say(int budget, int at, params int[] offered) =>
        new(_self, new Bid(2, 0, 1, 0, budget, [], [.. offered.Select(Item)]))
        {
            At = new Instant(at),
            Revision = default,
            IsComplete = true,
            ExpectsProposal = true,
        };

    private BidItem Item(int index) => new(new ActivityId(_graph.Id, index), Attempt.First, 0, 0, 0);

    private int BucketOf(int index) => RendezvousHash.Bucket(new ActivityId(_graph.Id, index), _log.Fold.View);

    private BudgetSplit Split(
        Func<CampaignRecord, int, bool> canBegin, Func<int, int> promised, long turns = 0) =>
        BudgetSplit.Of(_log.Fold, _self.Agent, new BudgetSplit.Budget(Core, canBegin, promised, turns));
}
