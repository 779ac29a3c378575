namespace Swarm.Core.State.Ledger;

/// <summary>
/// The campaigns of one <see cref="ReadyQueue"/>, sorted for each owner, so that a scan reads only the first ones. It
/// is a cache: each use moves the campaigns whose activities, account or age have changed since the last.
/// </summary>
internal sealed class CampaignOrder
{
    private readonly Dictionary<CampaignId, Entry> _entries = [];
    private readonly Dictionary<string, SortedSet<CampaignPlace>> _owners = [];
    private readonly SortedSet<(long Micros, CampaignId Campaign)> _ageing = [];
    private HashSet<CampaignId> _unplaced = [];
    private (IReadOnlyList<CampaignId>? Changes, int Count, bool SharesFairly) _seen;

    internal CampaignOrder(IEnumerable<ReadyQueue.Group> groups)
    {
        foreach (ReadyQueue.Group group in groups)
        {
            OnChanged(group);
        }
    }

    /// <summary>The groups of a campaign; null if it has none.</summary>
    internal IEnumerable<ReadyQueue.Group>? GroupsOf(CampaignId id) => _entries.GetValueOrDefault(id)?.Groups;

    /// <summary>Notes that a group has gained or lost an activity.</summary>
    internal void OnChanged(ReadyQueue.Group group)
    {
        CampaignId id = group.Campaign.Graph.Id;
        if (!_entries.TryGetValue(id, out Entry? entry))
        {
            _entries[id] = entry = new Entry(group.Campaign.Owner.Name);
        }

        Unplace(id);
        if (group.Rows.Count > 0)
        {
            entry.Groups.Add(group);
        }
        else if (entry.Groups.Remove(group) && entry.Groups.Count == 0)
        {
            _entries.Remove(id);
            _unplaced.Remove(id);
        }
    }

    /// <summary>The places by owner. A scan's charges and full limits can only move a campaign back.</summary>
    internal Dictionary<string, SortedSet<CampaignPlace>> PlacesIn(ReadySet set)
    {
        IReadOnlyList<CampaignId> changes = set.Shares.Changes;
        bool continues = ReferenceEquals(_seen.Changes, changes) && _seen.SharesFairly == set.SharesFairly;
        foreach (CampaignId id in continues ? changes.Skip(_seen.Count) : _entries.Keys)
        {
            Unplace(id);
        }

        _seen = (changes, changes.Count, set.SharesFairly);
        while (_ageing.Count > 0 && _ageing.Min.Micros <= set.Shares.BrokerMicros)
        {
            Unplace(_ageing.Min.Campaign);
        }

        foreach (CampaignId id in _unplaced)
        {
            Place(id, set);
        }

        // Clearing a set costs as much as its largest size.
        _unplaced = _unplaced.Count > 0 ? [] : _unplaced;
        return _owners;
    }

    private void Place(CampaignId id, ReadySet set)
    {
        if (set.Shares.Find(id) is not var (record, account, _))
        {
            return;
        }

        Entry entry = _entries[id];
        CampaignPlace place = new(
            set.Shares.PriorityOf(record, account),
            set.SharesFairly ? (account.Held.ShareOf(set.Shares.Total), account.Turn) : default,
            entry.Groups.Min(group => group.Rows.First));
        if (!_owners.TryGetValue(entry.Owner, out SortedSet<CampaignPlace>? places))
        {
            _owners[entry.Owner] = places = [];
        }

        long agesMicros = set.Shares.NextAgeingMicros(account);
        places.Add(place);
        _ageing.Add((agesMicros, id));
        entry.Placed = (place, agesMicros);
    }

    private void Unplace(CampaignId id)
    {
        if (_entries.TryGetValue(id, out Entry? entry) && _unplaced.Add(id) && entry.Placed is var (place, agesMicros))
        {
            entry.Placed = null;
            _ageing.Remove((agesMicros, id));
            SortedSet<CampaignPlace> places = _owners[entry.Owner];
            if (places.Remove(place) && places.Count == 0)
            {
                _owners.Remove(entry.Owner);
            }
        }
    }

    private sealed record Entry(string Owner)
    {
        internal HashSet<ReadyQueue.Group> Groups { get; } = new(ReferenceEqualityComparer.Instance);

        internal (CampaignPlace Place, long AgesMicros)? Placed { get; set; }
    }
}
