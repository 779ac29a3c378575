using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>A file that was written after another never looks older.</summary>
public sealed class WriteOrderTests
{
    // Files 12 down to 1 within one second, 6 and 5 at the same moment; some have the same content.
    private const string Write = """
        mkdir d; for i in $(seq 12); do echo $((i % 7)) > d/$i; touch -d @1700000000.$((99 - i)) d/$i; done
        touch -r d/6 d/5
        """;

    private const string Check = """
        for i in 1 2 3 4 6 7 8 9 10 11; do test d/$i -nt d/$((i + 1)) || exit 1; done
        test ! d/5 -nt d/6 && test ! d/6 -nt d/5
        """;

    [Fact]
    public async Task The_order_holds_at_readers_and_in_published_outputs()
    {
        await using TestNet net = TestNet.Create();
        TestSite[] sites = [net.Add("alpha"), net.Add("beta")];
        CampaignGraph graph = Graph([], Sh("make", Write, "d"), Sh("read", Check).Reads("activity://make"));
        OutputManifest made = await sites[0].Succeed(Of(graph, "make"));

        foreach (TestSite site in sites)
        {
            await site.Succeed(Of(graph, "read", 1, ("make", sites[0].Agent, made)));
            await site.Succeed(Orders.Single(Sh("published", Check).Reads($"alpha://campaigns/{graph.Id}/make/d")));
        }

        Assert.All(made.Files!, file => Assert.True(sites[0].Store.IsIntact(
            FileCalls.Stat(sites[0].Store.PathOf(file.Digest, false)!, follow: false)!.Value, file.Digest)));
    }

    [Fact]
    public async Task An_index_from_a_later_activity_is_newer_although_its_content_was_stored_long_ago()
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        await site.Succeed(Orders.Single(Sh("old", "echo index > i; touch -d 2020-01-01 i", "i")));
        CampaignGraph graph = Graph(
            [],
            Sh("read", "test x.bai -nt x.bam").Reads("activity://index", "activity://data"),
            Sh("index", "echo index > x.bai", "x.bai").Reads("activity://data"),
            Sh("data", "echo data > x.bam", "x.bam"));
        (string, AgentId, OutputManifest) data = ("data", site.Agent, await site.Succeed(Of(graph, "data")));
        OutputManifest index = await site.Succeed(Of(graph, "index", 1, data));

        await site.Succeed(Of(graph, "read", 1, data, ("index", site.Agent, index)));

        string folder = $"{site.Root}/campaigns/{graph.Id}";
        Assert.True(
            File.GetLastWriteTimeUtc($"{folder}/index/x.bai") >= File.GetLastWriteTimeUtc($"{folder}/data/x.bam"));
    }

    // The other files are at 2 and 4 ms in the first group, and at 3 ms in the second. The window is from 1 to 9 ms.
    [Theory]
    [InlineData(1, 0, 1, 4, true)]
    [InlineData(1, 0, 1, 5, false)]
    [InlineData(1, 0, 2, 4, false)]
    [InlineData(1, 1, 1, 4, true)]
    [InlineData(1, 2, 0, 1, true)]
    [InlineData(1, 2, 0, 0, false)]
    [InlineData(2, 2, 0, 4, false)]
    [InlineData(2, 2, 0, 5, true)]
    [InlineData(2, 2, 0, 10, false)]
    public void Ordering_is_skipped_only_if_no_time_must_change(int level, int group, int rank, int ms, bool isSkipped)
    {
        const long Ms = 1_000_000;
        (int, int, int, long?)[] files =
            [(level, group, rank, ms * Ms), (1, 0, 0, 2 * Ms), (1, 0, 1, 4 * Ms), (1, 1, 0, 3 * Ms)];
        WriteOrder order = new(new FileSharing(), new VerifiedFiles());

        Assert.Equal(isSkipped, order.IsInOrder(files, new WriteWindow(Ms, 9 * Ms)));
    }

    // As for an agent that is not root, whose inputs are hard links.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Large_links_stay_links_and_times_that_others_see_do_not_change(bool isInUse)
    {
        using TempFolder folder = new();
        OrderedFile[] files = [Stored("data", 2 << 20, 0, daysAgo: 1), Stored("index", 10, 1, daysAgo: 2)];
        FileStat[] before = [.. files.Select(file => FactsOf(file.Path))];
        VerifiedFiles verified = new();

        await new WriteOrder(new FileSharing(), verified)
            .ApplyAsync(files, WriteWindow.Since(0, TimeProvider.System), default);

        Assert.True(FactsOf(files[1].Path).WrittenNanos > FactsOf(files[0].Path).WrittenNanos);
        Assert.Equal(before[0].Inode, FactsOf(files[0].Path).Inode);
        Assert.Equal(isInUse, before[1].Inode != FactsOf(files[1].Path).Inode);
        Assert.All(files, file => Assert.True(verified.IsIntact(FactsOf(file.Path + ".stored"), file.Digest)));
        Assert.Equal(isInUse, before.Select(facts => facts.WrittenNanos)
            .SequenceEqual(files.Select(file => FactsOf(file.Path + ".stored").WrittenNanos)));

        static FileStat FactsOf(string path) => FileCalls.Stat(path, follow: false)!.Value;

        OrderedFile Stored(string name, int size, int rank, int daysAgo)
        {
            string path = folder.Write(name, new string('x', size));
            Digest digest = Digest.Of(File.ReadAllBytes(path));
            File.SetLastWriteTimeUtc(path, File.GetLastWriteTimeUtc(path).AddDays(-daysAgo));
            ContentSeal.Apply(path, digest);
            Assert.True(FileCalls.TryLink(path, path + ".stored"));
            Assert.True(!isInUse || FileCalls.TryLink(path, path + ".used"));
            return new OrderedFile(path, digest, 1, 0, rank);
        }
    }
}
