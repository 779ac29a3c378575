using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>The catalog across several pages, compared with a plain list.</summary>
public sealed class CatalogTests
{
    private readonly LogBuilder _log = new();
    private readonly List<CampaignHeader> _all = [.. Enumerable.Range(0, 20_000).Select(SampleHeaders.Of)];

    public CatalogTests() => _all.ForEach(header => Catalog.Set(header));

    private ArchiveCatalog Catalog => _log.State.Ledger.Archive.Catalog;

    [Theory]
    [InlineData(2)]
    [InlineData(37)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Queries_and_stored_pages_agree_with_the_list_after_deletions(int every)
    {
        HeaderList before = Catalog.With([]);
        for (int i = 0; i < _all.Count; i += every)
        {
            Assert.False(Catalog.Set(_all[i] = _all[i] with { IsDeleted = true, Stored = [] })!.IsDeleted);
        }

        AssertAgrees(Catalog);
        byte[][] stored = [.. Catalog.Save().Select(page => page.Encode())];
        Assert.Equal(_all.Chunk(8_192).Select(HeaderEncoding.Encode), stored);
        ArchiveCatalog loaded = new();
        loaded.Load([.. stored.Select(bytes => CatalogPage.Decode(bytes))]);
        AssertAgrees(loaded);
        Assert.Equal(_all.Count, before.Count());
        AssertSame(_all.Where(one => one.IsDeleted), Catalog.With([]).ChangedSince(before).Where(one => one.IsDeleted));
        Assert.Empty(Catalog.With([]).ChangedSince(Catalog.With([])));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(9_000)]
    [InlineData(1_000_000)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Dropped_headers_leave_no_gap_in_the_pages(int every)
    {
        HeaderList before = Catalog.With([]);
        CampaignHeader[] gone = [.. _all.Where((_, i) => i % every == 0)];
        Array.ForEach(gone, one => Catalog.Set(one with { IsDeleted = true, Stored = [] }));
        HashSet<CampaignId> ids = [.. gone.Select(one => one.Id)];

        Catalog.Drop(ids);

        ArchiveCatalog loaded = new();
        loaded.Load(Catalog.Save());
        Assert.Equal(
            _all.Select(one => one.Id).Except(ids).Order(),
            loaded.With([]).ChangedSince(null).Select(one => one.Id).Order());
        Assert.Equal(ids.Order(), Catalog.With([]).DroppedSince(before).Order());
    }

    [Fact]
    public void Frequent_queries_read_only_a_few_blocks()
    {
        int reads = 0;
        foreach (CatalogPage page in Catalog.Save())
        {
            ReadOnlyMemory<byte>[] parts = [.. page.Parts];
            page.MoveTo(part =>
            {
                reads++;
                return parts[part];
            });
        }

        Assert.Null(Catalog.Find(CampaignId.Parse("new")));
        Assert.Empty(Catalog.With([]).Named("unknown"));
        Assert.Empty(_log.State.Retention.FindExpired(new(500_000, 1 << 20, 0), 200_000));
        Assert.Equal(0, reads);
        Assert.NotNull(Catalog.Find(_all[5].Id));
        Assert.Equal(20, Catalog.With([]).NewestFirst().Take(20).Count());
        Assert.InRange(reads, 2, 4);
    }

    [Fact]
    public void The_size_limit_deletes_the_oldest_across_pages_and_leaves_out_pins()
    {
        _log.State.Ledger.Archive.Pins.Set(_all[509].Id, true, 1);
        long total = 0;
        IEnumerable<CampaignHeader> excess = _all.Skip(100).Where(one => one != _all[509] && one.Stored[0].Bytes > 0)
            .OrderByDescending(one => (one.EndedMicros, one.Accepted))
            .SkipWhile(one => (total += one.Stored[0].Bytes) <= 30_000).Reverse();

        AssertSame([.. excess], _log.State.Retention.FindExpired(new(0, 30_000, 0), 200_000));
    }

    private static void AssertSame(IEnumerable<CampaignHeader> expected, IEnumerable<CampaignHeader> actual) =>
        Assert.Equal(string.Join(' ', expected.Select(one => one.Id)), string.Join(' ', actual.Select(one => one.Id)));

    private void AssertAgrees(ArchiveCatalog catalog)
    {
        CampaignHeader[] kept = [.. _all.Where(one => !one.IsDeleted).OrderBy(one => one.Accepted)];
        HeaderList list = catalog.With([]);
        AgentId early = AgentId.Parse("early");
        Assert.All(
            _all.Where((_, i) => i % 7 == 0), one => Assert.Equal(one.IsDeleted, catalog.Find(one.Id)!.IsDeleted));
        AssertSame(kept, list.OrderBy(one => one.Accepted));
        AssertSame(kept.Reverse(), list.NewestFirst());
        AssertSame(kept.OrderBy(one => one.EndedMicros), list.ByEnd(_ => true));
        AssertSame(kept.Where(one => one.Accepted > 9_000), list.AcceptedAfter(9_000).OldestFirst());
        AssertSame(kept.Where(one => one.Stored[0].Agent == early), list.MayHaveOutputsAt(early).OldestFirst());
        AssertSame(kept.Where(one => one.Id.Text[..6] == "c007-1"), list.WithIdPrefix("c007-1").OldestFirst());
        AssertSame(
            kept.Where(one => one is { Name: "name9", Owner: "user1" }),
            list.Named("name9").OwnedBy("user1").OldestFirst());
        Assert.Equal(kept.Sum(one => one.Stored[0].Bytes), catalog.StoredBytes.Values.Sum(bytes => (long)bytes));
    }
}
