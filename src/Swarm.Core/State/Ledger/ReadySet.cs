using Swarm.Core.Policies;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The ready activities by bucket, with the fair shares and concurrency limits that determine their order.
/// </summary>
internal sealed class ReadySet(ISchedulingPolicy policy)
{
    private const int MaxFresh = 4096;

    private readonly Dictionary<string, int> _countsByPlugin = [];
    private ReadyQueue[] _buckets = [new()];
    private MemberView _view = MemberView.None;
    private List<ReadyActivity> _fresh = [];
    private bool _isFreshComplete = true;
    private long _added;

    internal int Count { get; private set; }

    /// <summary>Changes when an activity becomes ready or a place under a limit becomes free.</summary>
    internal long Revision => _added + Limits.Releases;

    /// <summary>The named concurrency limits.</summary>
    internal ConcurrencyTable Limits { get; } = new();

    /// <summary>The usage of owners and campaigns.</summary>
    internal FairShareTable Shares { get; } = new();

    /// <summary>Whether an owner's campaigns get equal shares.</summary>
    internal bool SharesFairly { get; private set; } = policy.SharesFairly;

    /// <summary>The step in which owners' shares are compared; see <see cref="ISchedulingPolicy.ShareStep"/>.</summary>
    internal double ShareStep { get; private set; } = policy.ShareStep;

    /// <summary>The activities that this agent takes out of order; null if there are none.</summary>
    internal QueueOverride? Override { get; set; }

    /// <summary>Orders the activities by another policy. The shares and their turns stay as they are.</summary>
    internal void Reorder(ISchedulingPolicy other)
    {
        (SharesFairly, ShareStep) = (other.SharesFairly, other.ShareStep);
        for (int bucket = 0; bucket < _buckets.Length; bucket++)
        {
            ReadyQueue reordered = new();
            foreach (ReadyQueue.Group group in _buckets[bucket].Groups)
            {
                foreach (int index in group.Rows.All.Select(ready => ready.Index))
                {
                    group.Campaign.Activities[index].Urgency = other.Urgency(group.Campaign.Work(index));
                    reordered.Add(group.Campaign, group.Campaign.Ready(index));
                }
            }

            _buckets[bucket] = reordered;
        }

        _isFreshComplete = false;
        _added++;
    }

    /// <summary>Gives a ready activity another urgency. The shares and their turns stay as they are.</summary>
    internal void Rerank(CampaignRecord campaign, int index, long urgency)
    {
        ReadyQueue queue = QueueOf(campaign.Ready(index));
        Invariant.That(queue.Remove(campaign, campaign.Ready(index)), "only a ready activity has an urgency");
        campaign.Activities[index].Urgency = urgency;
        queue.Add(campaign, campaign.Ready(index));
        _isFreshComplete = false;
    }

    /// <summary>Sets the position and time of the next entry, and the protocol version that applies to it.</summary>
    internal void BeginEntry(ulong sequence, long brokerMicros, int protocol)
    {
        Limits.At(sequence, protocol);
        Shares.BrokerMicros = brokerMicros;
    }

    /// <summary>Counts an attempt that was opened.</summary>
    internal void OnAssigned(CampaignRecord campaign, int index)
    {
        Limits.OnAssigned(campaign, index);
        Shares.CountOpen(campaign, campaign.Spec(index).Resources, 1);
    }

    /// <summary>Counts an attempt that was closed.</summary>
    internal void OnClosed(CampaignRecord campaign, int index)
    {
        Limits.OnClosed(campaign, index);
        Shares.CountOpen(campaign, campaign.Spec(index).Resources, -1);
    }

    /// <summary>Adds an activity that became ready.</summary>
    internal void Add(CampaignRecord campaign, int index)
    {
        ReadyActivity ready = campaign.Ready(index);
        Invariant.That(QueueOf(ready).Add(campaign, ready), "an activity becomes ready once");
        Shares.CountReady(campaign, 1);
        CountPlugin(campaign, index, 1);
        Count++;
        _added++;
        _isFreshComplete &= _fresh.Count < MaxFresh;
        if (_isFreshComplete)
        {
            _fresh.Add(ready);
        }
    }

    /// <summary>The activities that became ready since the last call; null if there were too many to track.</summary>
    internal IReadOnlyList<ReadyActivity>? TakeFresh()
    {
        List<ReadyActivity>? fresh = _isFreshComplete ? _fresh : null;
        _isFreshComplete = true;
        if (_fresh.Count > 0)
        {
            _fresh = [];
        }

        return fresh;
    }

    /// <summary>Whether an activity is ready with this sort key.</summary>
    internal bool Has(ReadyActivity ready) =>
        Shares.Find(ready.Campaign) is { } found && QueueOf(ready).Contains(found.Record, ready);

    internal void Remove(ReadyActivity ready)
    {
        CampaignRecord? campaign = Shares.Find(ready.Campaign)?.Record;
        Invariant.That(
            campaign is not null && QueueOf(ready).Remove(campaign, ready),
            "only a ready activity leaves the ready set");
        Shares.CountReady(campaign!, -1);
        CountPlugin(campaign!, ready.Index, -1);
        Count--;
    }

    /// <summary>Starts a pass over a bucket in scheduling order.</summary>
    internal ReadyScan Scan(int bucket) => new(this, _buckets[bucket]);

    /// <summary>Starts a pass over all buckets in scheduling order.</summary>
    internal ReadyScan ScanAll() => new(this, _buckets);

    /// <summary>All activities of a bucket, in order within each group of its queue.</summary>
    internal IEnumerable<ReadyActivity> In(int bucket) => _buckets[bucket].Groups.SelectMany(group => group.Rows.All);

    /// <summary>The same without those behind a full limit.</summary>
    internal IEnumerable<ReadyActivity> AdmittedIn(int bucket) => _buckets[bucket].Groups
        .Where(group => Limits.HasRoom(group.Campaign, group.Sample)).SelectMany(group => group.Rows.All);

    /// <summary>Whether a bucket has an activity that is not behind a full limit.</summary>
    internal bool HasAdmittedIn(int bucket)
    {
        foreach (ReadyQueue.Group group in _buckets[bucket].Groups)
        {
            if (Limits.HasRoom(group.Campaign, group.Sample))
            {
                return true;
            }
        }

        return false;
    }

    internal int CountIn(int bucket) => _buckets[bucket].Count;

    /// <summary>How many of the activities an agent would submit to its cluster.</summary>
    internal int CountJobsOf(Capabilities agent) =>
        agent.ClusterPlugins.Count == 0 ? 0 : agent.ClusterPlugins.Sum(name => _countsByPlugin.GetValueOrDefault(name));

    /// <summary>Starts a new view, and redistributes the activities if the number of buckets changed.</summary>
    internal void OnViewChanged(MemberView view)
    {
        bool same = view.BucketBits == _view.BucketBits;
        _view = view;
        Shares.OnViewChanged(view);
        Limits.OnViewChanged();
        if (same)
        {
            return;
        }

        ReadyQueue[] before = _buckets;
        _buckets = [.. Enumerable.Range(0, view.Buckets).Select(_ => new ReadyQueue())];
        foreach (ReadyQueue.Group group in before.SelectMany(queue => queue.Groups))
        {
            foreach (ReadyActivity ready in group.Rows.All)
            {
                QueueOf(ready).Add(group.Campaign, ready);
            }
        }
    }

    /// <summary>Takes the same members with other workers.</summary>
    internal void OnWorkersChanged(MemberView view) => Shares.OnViewChanged(_view = view);

    private void CountPlugin(CampaignRecord campaign, int index, int change)
    {
        string plugin = campaign.Graph.Activities[index].Plugin;
        if ((_countsByPlugin[plugin] = _countsByPlugin.GetValueOrDefault(plugin) + change) == 0)
        {
            _countsByPlugin.Remove(plugin);
        }
    }

    private ReadyQueue QueueOf(ReadyActivity ready) => _buckets[RendezvousHash.Bucket(ready.Activity, _view)];
}
