using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// One pass over ready activities in scheduling order. Next is the owner with the smallest dominant share (Ghodsi and
/// others, NSDI 2011); of its campaigns the one with the highest priority, then the smallest share; of that campaign's
/// activities the first in <see cref="ReadyActivity"/> order. Activities behind a full limit are left out.
/// </summary>
/// <remarks>
/// The caller charges the activities that it uses, which moves their owner and campaign back for the rest of the pass.
/// An activity that is skipped costs its owner nothing.
/// </remarks>
internal sealed class ReadyScan
{
    private readonly ReadySet _set;
    private readonly List<ReadyQueue> _queues = [];
    private readonly int _groupCount;
    private Dictionary<FairShareTable.Account, ResourceSum>? _charged;
    private Dictionary<(string Owner, string Name), int>? _placesTaken;

    /// <summary>Starts a pass over some queues of a ready set.</summary>
    internal ReadyScan(ReadySet set, params ReadOnlySpan<ReadyQueue> queues)
    {
        _set = set;
        foreach (ReadyQueue queue in queues)
        {
            if (queue.Count > 0)
            {
                _queues.Add(queue);
                _groupCount += queue.Groups.Count;
            }
        }
    }

    /// <summary>Whether one of the activities has inputs or children.</summary>
    internal bool MayMoveData => _queues.Exists(queue => queue.CountWithData > 0);

    /// <summary>The activities, in order. The queues must not change meanwhile.</summary>
    internal IEnumerable<ReadyActivity> Activities => _set.Override is not { } moved ? ByPolicy
        : Named(moved.First).Concat(ByPolicy.Where(ready => !moved.Moves(ready.Activity))).Concat(Named(moved.Last));

    /// <summary>The same without the <see cref="ReadySet.Override"/>.</summary>
    internal IEnumerable<ReadyActivity> ByPolicy => _groupCount switch
    {
        0 => [],
        1 => Only(_queues[0].Groups.First()),
        _ => Merge(),
    };

    /// <summary>Counts an activity towards the shares of its campaign and owner.</summary>
    internal void Charge(CampaignRecord campaign, int index)
    {
        if (_groupCount > 1 && _set.Shares.Find(campaign.Graph.Id) is (_, var own, var owner))
        {
            Resources needs = campaign.Spec(index).Resources;
            _charged ??= [];
            _charged[own] = HeldBy(own).Plus(needs);
            _charged[owner] = HeldBy(owner).Plus(needs);
        }
    }

    /// <summary>Counts an activity towards its concurrency limits.</summary>
    internal void TakePlaces(CampaignRecord campaign, int index)
    {
        IReadOnlyList<ConcurrencyLimit> limits = campaign.Graph.Activities[index].Limits;
        for (int i = 0; i < limits.Count; i++)
        {
            (string, string) key = (campaign.Owner.Name, limits[i].Name);
            _placesTaken ??= [];
            _placesTaken[key] = _placesTaken.GetValueOrDefault(key) + 1;
        }
    }

    // Those of some activities that are in this pass and not behind a full limit.
    private IEnumerable<ReadyActivity> Named(IReadOnlyList<ActivityId> activities)
    {
        foreach (ActivityId id in activities)
        {
            if (_set.Shares.Find(id.Campaign)?.Record is { } campaign
                && (uint)id.Index < (uint)campaign.Activities.Length
                && campaign.Activities[id.Index].State == ActivityState.Queued
                && _queues.Exists(queue => queue.Contains(campaign, campaign.Ready(id.Index)))
                && HasRoom(campaign, id.Index))
            {
                yield return campaign.Ready(id.Index);
            }
        }
    }

    private bool HasRoom(ReadyQueue.Group group) => HasRoom(group.Campaign, group.Sample);

    private bool HasRoom(CampaignRecord campaign, int index)
    {
        IReadOnlyList<ConcurrencyLimit> limits = campaign.Graph.Activities[index].Limits;
        for (int i = 0; i < limits.Count; i++)
        {
            int taken = _placesTaken?.GetValueOrDefault((campaign.Owner.Name, limits[i].Name)) ?? 0;
            if (_set.Limits.CountOf(campaign, limits[i].Name) + taken >= limits[i].Max)
            {
                return false;
            }
        }

        return true;
    }

    private ResourceSum HeldBy(FairShareTable.Account account) =>
        _charged?.GetValueOrDefault(account, account.Held) ?? account.Held;

    private IEnumerable<ReadyActivity> Only(ReadyQueue.Group group) =>
        _set.Shares.Find(group.Campaign.Graph.Id) is not null && HasRoom(group)
            ? group.Rows.All.TakeWhile(_ => _placesTaken is null || HasRoom(group)) : [];

    private IEnumerable<ReadyActivity> Merge()
    {
        PriorityQueue<OwnerNode, (double Share, long Turn)> owners = Owners();
        while (owners.TryDequeue(out OwnerNode? owner, out _))
        {
            CampaignNode campaign = owner.Campaigns.Dequeue();
            (ReadyQueue.Group group, IEnumerator<ReadyActivity> cursor) = campaign.Groups.Dequeue();
            if (_placesTaken is null || HasRoom(group))
            {
                yield return cursor.Current;
                campaign.Advance(group, cursor);
            }

            if (campaign.Groups.Count > 0)
            {
                owner.Campaigns.Enqueue(campaign, PlaceOf(campaign));
            }

            if (FindNext(owner))
            {
                owners.Enqueue(owner, PlaceOf(owner));
            }
        }
    }

    private PriorityQueue<OwnerNode, (double Share, long Turn)> Owners()
    {
        Dictionary<string, OwnerNode> nodes = [];
        foreach (ReadyQueue queue in _queues)
        {
            foreach ((string name, SortedSet<CampaignPlace> places) in queue.Order.PlacesIn(_set))
            {
                if (!nodes.TryGetValue(name, out OwnerNode? owner))
                {
                    nodes[name] = owner = new OwnerNode(_set.Shares.Find(places.Min.First.Campaign)!.Value.Owner);
                }

                owner.Advance(places.GetEnumerator());
            }
        }

        return new(nodes.Values.Where(FindNext).Select(owner => (owner, PlaceOf(owner))));
    }

    // Reads an owner's campaigns until no unread one can be its next. False if it has none left.
    private bool FindNext(OwnerNode owner)
    {
        while (owner.Unread.TryPeek(out _, out CampaignPlace unread)
            && !(owner.Campaigns.TryPeek(out _, out CampaignPlace best) && best.CompareTo(unread) < 0))
        {
            owner.Advance(owner.Unread.Dequeue());
            if (owner.Read.Add(unread.First.Campaign) && Read(unread) is { } campaign)
            {
                owner.Campaigns.Enqueue(campaign, PlaceOf(campaign));
            }
        }

        return owner.Campaigns.Count > 0;
    }

    private CampaignNode? Read(CampaignPlace place)
    {
        CampaignNode? campaign = null;
        foreach (ReadyQueue queue in _queues)
        {
            foreach (ReadyQueue.Group group in queue.Order.GroupsOf(place.First.Campaign) ?? [])
            {
                if (HasRoom(group))
                {
                    campaign ??= new CampaignNode(_set.Shares.Find(place.First.Campaign)!.Value.Own, place.Priority);
                    campaign.Advance(group, group.Rows.All.GetEnumerator());
                }
            }
        }

        return campaign;
    }

    private (double Share, long Turn) PlaceOf(FairShareTable.Account account) =>
        (HeldBy(account).ShareOf(_set.Shares.Total), account.Turn);

    private (double Share, long Turn) PlaceOf(OwnerNode owner)
    {
        (double share, long turn) = PlaceOf(owner.Account);
        owner.Campaigns.TryPeek(out _, out CampaignPlace next);
        return _set.ShareStep > 0 ? (Math.Floor(share / _set.ShareStep), ~next.First.Urgency) : (share, turn);
    }

    private CampaignPlace PlaceOf(CampaignNode campaign)
    {
        campaign.Groups.TryPeek(out _, out ReadyActivity first);
        return new CampaignPlace(campaign.Priority, _set.SharesFairly ? PlaceOf(campaign.Account) : default, first);
    }

    private sealed record OwnerNode(FairShareTable.Account Account)
    {
        internal PriorityQueue<CampaignNode, CampaignPlace> Campaigns { get; } = new();

        /// <summary>For each queue, a cursor at the owner's first campaign that the scan has not reached.</summary>
        internal PriorityQueue<IEnumerator<CampaignPlace>, CampaignPlace> Unread { get; } = new();

        internal HashSet<CampaignId> Read { get; } = [];

        internal void Advance(IEnumerator<CampaignPlace> cursor)
        {
            if (cursor.MoveNext())
            {
                Unread.Enqueue(cursor, cursor.Current);
            }
        }
    }

    private sealed record CampaignNode(FairShareTable.Account Account, long Priority)
    {
        internal PriorityQueue<(ReadyQueue.Group Group, IEnumerator<ReadyActivity> Cursor), ReadyActivity> Groups
        {
            get;
        } = new();

        internal void Advance(ReadyQueue.Group group, IEnumerator<ReadyActivity> cursor)
        {
            if (cursor.MoveNext())
            {
                Groups.Enqueue((group, cursor), cursor.Current);
            }
        }
    }
}
