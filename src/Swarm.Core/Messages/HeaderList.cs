using System.Collections;

namespace Swarm.Core.Messages;

/// <summary>
/// The headers of the campaigns that were not deleted at one moment. It never changes, so a search that may read the
/// whole catalog can run off the event loop. Filters and orders read only the blocks that they need.
/// </summary>
public sealed class HeaderList : IEnumerable<CampaignHeader>
{
    private readonly Dictionary<CampaignId, CampaignHeader> _recent;
    private readonly CatalogPage[] _pages;
    private readonly Func<CampaignHeader, bool> _matches = header => !header.IsDeleted;
    private readonly Func<CatalogIndex, IEnumerable<int>> _blocks =
        index => index.AllBlocks.Where(block => !index.Blocks[block].IsEmpty);

    /// <param name="recent">The headers that the pages lack, or that replace theirs.</param>
    /// <param name="pages">The catalog.</param>
    internal HeaderList(Dictionary<CampaignId, CampaignHeader> recent, CatalogPage[] pages) =>
        (_recent, _pages) = (recent, pages);

    private HeaderList(HeaderList all, Func<CampaignHeader, bool> matches, Func<CatalogIndex, IEnumerable<int>> blocks)
        : this(all._recent, all._pages)
    {
        _matches = header => all._matches(header) && matches(header);
        _blocks = index => all._blocks(index).Intersect(blocks(index));
    }

    /// <summary>The ids of the deleted campaigns, regardless of filters.</summary>
    public IEnumerable<CampaignId> Deleted => ChangedSince(null).Where(one => one.IsDeleted).Select(one => one.Id);

    public HeaderList Named(string name) => new(this, header => header.Name == name, index => index.WithName(name));

    public HeaderList OwnedBy(string owner) =>
        new(this, header => header.Owner == owner, index => index.WithOwner(owner));

    public HeaderList WithIdPrefix(string prefix) => new(
        this, header => header.Id.Text.StartsWith(prefix, StringComparison.Ordinal), index => index.WithPrefix(prefix));

    public HeaderList AcceptedAfter(ulong sequence) => new(
        this,
        header => header.Accepted > sequence,
        index => index.AllBlocks.Where(block => (ulong)index.Blocks[block].LastAccepted > sequence));

    public HeaderList AcceptedBefore(ulong sequence) => new(
        this,
        header => header.Accepted < sequence,
        index => index.AllBlocks.Where(block => (ulong)index.Blocks[block].FirstAccepted < sequence));

    /// <summary>Those that are not archived, or have outputs at an agent.</summary>
    public HeaderList MayHaveOutputsAt(AgentId agent) => new(
        this,
        header => header.Location == default || header.Stored.Any(stored => stored.Agent == agent),
        index => index.Sizes.Any(stored => stored.Agent == agent) ? index.AllBlocks : []);

    public IEnumerable<CampaignHeader> NewestFirst() => Merge(bounds => -bounds.LastAccepted, _ => true);

    public IEnumerable<CampaignHeader> OldestFirst() => Merge(bounds => bounds.FirstAccepted, _ => true);

    /// <summary>
    /// The headers that may differ from those in an earlier list, with the deleted ones and regardless of filters.
    /// </summary>
    public IEnumerable<CampaignHeader> ChangedSince(HeaderList? earlier) => _recent.Values.Concat(
        _pages.Except(earlier?._pages ?? []).SelectMany(page => page.Headers)
            .Where(header => !_recent.ContainsKey(header.Id)));

    /// <summary>The ids in an earlier list that this one does not have, not even as deleted.</summary>
    public IEnumerable<CampaignId> DroppedSince(HeaderList earlier) => earlier.ChangedSince(this).Select(one => one.Id)
        .Except(ChangedSince(earlier).Select(one => one.Id)).Where(id => _pages.All(page => page.Find(id) is null));

    /// <summary>Whether a header passes the filters.</summary>
    public bool Matches(CampaignHeader header) => _matches(header);

    /// <summary>Enumerates them in no particular order.</summary>
    public IEnumerator<CampaignHeader> GetEnumerator() => _recent.Values.Where(_matches)
        .Concat(_pages.SelectMany(page => _blocks(page.Index).SelectMany(block => Read(page, block)))).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>In the order of their ends, then of their submissions, without the pages that are not wanted.</summary>
    internal IEnumerable<CampaignHeader> ByEnd(Func<CatalogIndex, bool> isWanted) =>
        Merge(bounds => bounds.FirstEndedMicros, isWanted);

    private IEnumerable<CampaignHeader> Read(CatalogPage page, int block) =>
        page.ReadBlock(block).Where(header => _matches(header) && !_recent.ContainsKey(header.Id));

    // A best-first search: a page or a block is opened when its lower bound is the least in the queue.
    private IEnumerable<CampaignHeader> Merge(Func<HeaderBounds, long> keyOf, Func<CatalogIndex, bool> isWanted)
    {
        PriorityQueue<object, (long Key, long Accepted)> queue = new();
        AddHeaders(_recent.Values.Where(_matches));
        foreach (CatalogPage page in _pages.Where(page => !page.Index.Bounds.IsEmpty))
        {
            Add(page, page.Index.Bounds);
        }

        while (queue.TryDequeue(out object? next, out _))
        {
            if (next is CampaignHeader header)
            {
                yield return header;
            }
            else if (next is Block block)
            {
                AddHeaders(Read(block.Page, block.Number));
            }
            else if (next is CatalogPage page && isWanted(page.Index))
            {
                foreach (int number in _blocks(page.Index))
                {
                    Add(new Block(page, number), page.Index.Blocks[number]);
                }
            }
        }

        void Add(object item, HeaderBounds bounds) => queue.Enqueue(item, (keyOf(bounds), bounds.FirstAccepted));

        void AddHeaders(IEnumerable<CampaignHeader> headers)
        {
            foreach (CampaignHeader one in headers)
            {
                Add(one, HeaderBounds.Of(one));
            }
        }
    }

    private sealed record Block(CatalogPage Page, int Number);
}
