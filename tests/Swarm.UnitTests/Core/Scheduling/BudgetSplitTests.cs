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

    private readonly LogBuilder _log = new();
    private readonly MemberKey _self;
    private readonly CampaignGraph _graph;

    public BudgetSplitTests()
    {
        MemberKey first = _log.Found("a");
        MemberKey[] others = [.. Enumerable.Range(1, Members - 1).Select(i => _log.Join($"m{i:D2}"))];
        _log.Install([first], [first, .. others]);
        _self = others[^1];
        _graph = _log.Submit([.. Enumerable.Range(0, 40).Select(i => ($"w{i}", Array.Empty<string>()))]);
        Assert.Equal(2, _log.State.View.Buckets);
    }

    [Fact]
    public void The_core_goes_to_the_bucket_with_the_only_runnable_work()
    {
        for (int only = 0; only < _graph.Activities.Count; only++)
        {
            BudgetSplit split = Split((_, index) => index == only, _ => 0);

            Assert.Equal(Core, split.ShareOf(BucketOf(only)));
            Assert.Equal(0, split.ShareOf(1 - BucketOf(only)));
        }
    }

    [Fact]
    public void An_unused_offer_rotates_to_other_work()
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
    public void Capacity_promised_to_one_bucket_is_not_offered_to_another()
    {
        int only = 0;
        BudgetSplit split = Split((_, index) => index == only, bucket => bucket == BucketOf(only) ? 0 : Core);

        Assert.Equal(0, split.ShareOf(BucketOf(only)));
    }

    [Fact]
    public void A_promise_ends_when_its_work_is_assigned()
    {
        SentBid sent = MakeBid(Core, at: 0, 0);
        Assert.Equal(Core, sent.PromisedAt(new Instant(1), _log.State.Ledger));
        Assert.Equal(0, MakeBid(Core, at: 0).PromisedAt(new Instant(1), _log.State.Ledger));

        _log.Assign(_graph, 0, _log.State.View.Members[0].Key);

        Assert.Equal(0, sent.PromisedAt(new Instant(1), _log.State.Ledger));
    }

    [Fact]
    public void Repeating_a_bid_does_not_extend_an_older_promise()
    {
        SentBid last = MakeBid(Core, at: 0, 0);
        for (int at = 10_000; at <= 40_000; at += 10_000)
        {
            SentBid next = MakeBid(0, at, 0);
            next.Replace(last, _log.State.Ledger, new Instant(at));
            last = next;
        }

        Assert.Equal(Core, last.PromisedAt(new Instant(59_000), _log.State.Ledger));
        Assert.Equal(0, last.PromisedAt(new Instant(61_000), _log.State.Ledger));
    }

    private SentBid MakeBid(int budget, int at, params int[] offered) =>
        new(_self, new Bid(2, 0, 1, 0, budget, [], [.. offered.Select(Item)]))
        {
            Successor = default,
            At = new Instant(at),
            Revision = default,
            IsComplete = true,
            ExpectsProposal = true,
        };

    private BidItem Item(int index) => new(new ActivityId(_graph.Id, index), Attempt.First, 0, 0, 0);

    private int BucketOf(int index) => RendezvousHash.Bucket(new ActivityId(_graph.Id, index), _log.State.View);

    private BudgetSplit Split(
        Func<CampaignRecord, int, bool> canBegin, Func<int, int> promised, long turns = 0) =>
        BudgetSplit.Of(_log.State, _self.Agent, new BudgetSplit.Budget(Core, canBegin, promised, turns));
}
