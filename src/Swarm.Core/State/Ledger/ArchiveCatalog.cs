using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The headers of the archived and the deleted campaigns, in the order in which they first left memory. It is saved in
/// pages, so that a snapshot stores only those that changed.
/// </summary>
internal sealed class ArchiveCatalog
{
    private const int PageLength = 8_192;

    private readonly List<CampaignHeader> _headers = [];
    private readonly Dictionary<CampaignId, int> _places = [];
    private readonly Dictionary<(string Owner, AgentId Agent), Int128> _storedBytes = [];

    // Null for a page that changed since it was saved.
    private readonly List<byte[]?> _pages = [];

    internal IReadOnlyList<CampaignHeader> Headers => _headers;

    internal CampaignHeader? Find(CampaignId id) => _places.TryGetValue(id, out int place) ? _headers[place] : null;

    /// <summary>The size of the outputs of an owner's archived campaigns at an agent.</summary>
    internal Int128 StoredBytes(string owner, AgentId agent) => _storedBytes.GetValueOrDefault((owner, agent));

    /// <summary>Adds or replaces a header.</summary>
    internal void Set(CampaignHeader header)
    {
        if (_places.TryGetValue(header.Id, out int place))
        {
            Count(_headers[place], -1);
            _headers[place] = header;
        }
        else
        {
            _places[header.Id] = place = _headers.Count;
            _headers.Add(header);
        }

        Count(header, 1);
        if (place / PageLength == _pages.Count)
        {
            _pages.Add(null);
        }

        _pages[place / PageLength] = null;
    }

    internal ReadOnlyMemory<byte>[] Save() =>
        [.. Enumerable.Range(0, _pages.Count).Select(page => (ReadOnlyMemory<byte>)(_pages[page] ??= SavePage(page)))];

    internal void Load(IReadOnlyList<ReadOnlyMemory<byte>> pages)
    {
        foreach (ReadOnlyMemory<byte> page in pages)
        {
            SnapshotReader from = new(page);
            from.Each(() => Set(LoadHeader(from)));
            from.End();
        }
    }

    private static CampaignHeader LoadHeader(SnapshotReader from) =>
        new(from.Campaign(), from.Text(), from.Text(), from.Digest(), from.UInt64(), from.Int64())
        {
            State = (ActivityState)from.Int32(),
            EndedMicros = from.Int64(),
            LastChange = from.Int64(),
            Activities = from.Int32(),
            Completed = from.Int32(),
            Failed = from.Int32(),
            Canceled = from.Int32(),
            Skipped = from.Int32(),
            Reused = from.Int32(),
            ResumeFrom = from.Campaign(),
            Location = new ArchiveLocation(from.UInt64(), from.Int32()),
            IsDeleted = from.Flag(),
            LastRequestMicros = from.Int64(),
            Stored = from.List(() => (from.Agent(), from.Int64())) is { Length: > 0 } stored ? stored : [],
        };

    private byte[] SavePage(int page)
    {
        SnapshotWriter to = new();
        return to.AddEach(_headers.Skip(page * PageLength).Take(PageLength), one => to
            .Add(one.Id).Add(one.Name).Add(one.Owner).Add(one.Body).Add(one.Accepted).Add(one.AcceptedMicros)
            .Add((int)one.State).Add(one.EndedMicros).Add(one.LastChange).Add(one.Activities).Add(one.Completed)
            .Add(one.Failed).Add(one.Canceled).Add(one.Skipped).Add(one.Reused).Add(one.ResumeFrom)
            .Add(one.Location.Snapshot).Add(one.Location.Index).Add(one.IsDeleted).Add(one.LastRequestMicros)
            .AddEach(one.Stored, stored => to.Add(stored.Agent).Add(stored.Bytes))).Written.ToArray();
    }

    private void Count(CampaignHeader header, int sign)
    {
        foreach ((AgentId agent, long bytes) in header.Stored)
        {
            if ((_storedBytes[(header.Owner, agent)] = StoredBytes(header.Owner, agent) + (sign * bytes)) == 0)
            {
                _storedBytes.Remove((header.Owner, agent));
            }
        }
    }
}
