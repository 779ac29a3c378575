using Swarm.Core.Membership;

namespace Swarm.Core.Ledger;

/// <summary>The activities that can run, by bucket, each bucket in the common order.</summary>
internal sealed class ReadySet
{
    private const int MaxFresh = 4096;

    private ReadyRows[] _buckets = [new()];
    private MemberView _view = MemberView.None;
    private List<ReadyActivity> _fresh = [];
    private bool _isFreshWhole = true;

    /// <summary>How many there are.</summary>
    internal int Count { get; private set; }

    /// <summary>How many ever became ready.</summary>
    internal long Added { get; private set; }

    /// <summary>The named concurrency limits.</summary>
    internal ConcurrencyTable Limits { get; } = new();

    /// <summary>What owners and campaigns hold.</summary>
    internal FairShareTable Shares { get; } = new();

    /// <summary>Whether an owner's campaigns get equal shares.</summary>
    internal bool SharesFairly { get; init; }

    /// <summary>Sets the position and time of the next entry, and the protocol version that applies to it.</summary>
    internal void At(ulong sequence, long brokerMicros, int protocol)
    {
        Limits.At(sequence, protocol);
        Shares.BrokerMicros = brokerMicros;
    }

    /// <summary>Counts an attempt that was opened.</summary>
    internal void OnAssigned(CampaignRecord campaign, int index)
    {
        Limits.OnAssigned(campaign, index);
        Shares.CountOpen(campaign, campaign.Graph.Activities[index].Resources, 1);
    }

    /// <summary>Counts an attempt that was closed.</summary>
    internal void OnClosed(CampaignRecord campaign, int index)
    {
        Limits.OnClosed(campaign, index);
        Shares.CountOpen(campaign, campaign.Graph.Activities[index].Resources, -1);
    }

    /// <summary>Adds an activity that became ready.</summary>
    internal void Add(CampaignRecord campaign, int index) => Add(campaign.Ready(index));

    internal void Add(ReadyActivity ready)
    {
        Invariant.That(_buckets[Spread.Bucket(ready.Activity, _view)].Add(ready), "an activity becomes ready once");
        Count++;
        Added++;
        _isFreshWhole &= _fresh.Count < MaxFresh;
        if (_isFreshWhole)
        {
            _fresh.Add(ready);
        }
    }

    /// <summary>What became ready since this was asked before; null when that was too much to remember.</summary>
    internal IReadOnlyList<ReadyActivity>? TakeFresh()
    {
        List<ReadyActivity>? fresh = _isFreshWhole ? _fresh : null;
        _isFreshWhole = true;
        if (_fresh.Count > 0)
        {
            _fresh = [];
        }

        return fresh;
    }

    /// <summary>Whether an activity is ready, and in this place of the order.</summary>
    internal bool Has(ReadyActivity ready) => _buckets[Spread.Bucket(ready.Activity, _view)].Contains(ready);

    internal void Remove(ReadyActivity ready)
    {
        Invariant.That(_buckets[Spread.Bucket(ready.Activity, _view)].Remove(ready), "only the ready stop being ready");
        Count--;
    }

    /// <summary>The activities of a bucket, first those that are given away first.</summary>
    internal IEnumerable<ReadyActivity> In(int bucket) => _buckets[bucket].All;

    /// <summary>How many there are in a bucket.</summary>
    internal int CountIn(int bucket) => _buckets[bucket].Count;

    /// <summary>Spreads everything anew: a view may have other buckets.</summary>
    internal void Use(MemberView view)
    {
        bool same = view.BucketBits == _view.BucketBits;
        _view = view;
        if (same)
        {
            return;
        }

        ReadyRows[] before = _buckets;
        _buckets = [.. Enumerable.Range(0, view.Buckets).Select(_ => new ReadyRows())];
        foreach (ReadyActivity ready in before.SelectMany(bucket => bucket.All))
        {
            _buckets[Spread.Bucket(ready.Activity, view)].Add(ready);
        }
    }
}
