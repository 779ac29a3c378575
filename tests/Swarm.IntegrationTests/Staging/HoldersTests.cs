using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Content with several holders: large blobs and many small ones.</summary>
public sealed class HoldersTests : IAsyncLifetime
{
    private const int LongBytes = 40 << 20;

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _a;
    private readonly TestSite _b;
    private readonly TestSite _c;

    public HoldersTests()
    {
        _a = _net.Add("alpha");
        _b = _net.Add("beta");
        _c = _net.Add("gamma");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task A_large_blob_is_fetched_from_all_its_holders()
    {
        Digest digest = await HeldByTwo();

        await _c.Fabric.StoreReplicaAsync(digest, LongBytes, CancellationToken.None);

        Assert.Equal(LongBytes, _c.Store.SizeOf(digest));
        Assert.Equal(LongBytes, _c.Fabric.Traffic.Rows.Sum(row => row.Bytes));
        Assert.Equal([_a.Agent, _b.Agent], _net.Opened.Select(one => one.Holder).Distinct().Order());
    }

    [Fact]
    public async Task Another_holder_sends_the_rest_of_an_interrupted_range()
    {
        Digest digest = await HeldByTwo();
        _net.Breaks = 1;

        await _c.Fabric.StoreReplicaAsync(digest, LongBytes, CancellationToken.None);

        Assert.Equal(LongBytes, _c.Store.SizeOf(digest));
        Assert.InRange(_c.Fabric.Traffic.Rows.Sum(row => row.Bytes), LongBytes, LongBytes + (1 << 20));
    }

    [Fact]
    public async Task If_one_of_two_holders_sends_corrupt_data_the_other_is_used()
    {
        Digest digest = await HeldByTwo();
        _net.CorruptHolders.Add(_a.Agent);

        await _c.Fabric.StoreReplicaAsync(digest, LongBytes, CancellationToken.None);

        Assert.Equal(LongBytes, _c.Store.SizeOf(digest));
    }

    [Fact]
    public async Task An_input_is_fetched_before_its_reader_starts_and_counts_as_staged()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "head -c 1000000 /dev/zero > big", "big"),
            Orders.Sh("use", "wc -c < big > size", "size").Reads("activity://make"));
        OutputManifest made = await _a.Succeed(Orders.Of(graph, "make"));
        RunOrder use = Orders.Of(graph, "use", 1, ("make", _a.Agent, made));

        _b.Runner.Prefetch(use);
        await _b.WaitUntilIdleAsync();

        Assert.Equal(1_000_000, _b.Store.SizeOf(made.Files![0].Digest));
        Assert.Equal(1_000_000, Assert.IsType<ActivityOutcome.Succeeded>(await _b.Start(use)).Figures.StagedBytes);
        Assert.Single(_net.Opened);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Many_small_files_come_in_a_few_requests()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "mkdir d; for i in $(seq 2000); do echo $i > d/$i; done", "d"),
            Orders.Sh("use", "cat d/* | sort -n | tail -1 > last", "last").Reads("activity://make"));
        OutputManifest made = await _a.Succeed(Orders.Of(graph, "make"));
        await _b.Succeed(Orders.Of(graph, "use", 1, ("make", _a.Agent, made)));

        Assert.Equal("2000\n", _b.Read($"campaigns/{graph.Id}/use/last"));
        Assert.Equal(2, _net.SmallBatches);
        Assert.Single(_net.Opened);
    }

    [Fact]
    public async Task The_small_outputs_of_many_producers_come_in_one_request()
    {
        ActivitySpec[] makers =
            [.. Enumerable.Range(0, 8).Select(i => Orders.Sh($"m{i}", $"echo {i} > f{i}", $"f{i}"))];
        CampaignGraph graph = Orders.Graph(
            [], [.. makers, Orders.Sh("use", "grep 7 f7").Reads([.. makers.Select(one => $"activity://{one.Name}")])]);
        (string, AgentId, OutputManifest)[] made = await Task.WhenAll(
            makers.Select(async one => (one.Name, _a.Agent, await _a.Succeed(Orders.Of(graph, one.Name)))));

        await _b.Succeed(Orders.Of(graph, "use", 1, made));

        Assert.Equal((1, 0), (_net.SmallBatches, _net.Opened.Count));
    }

    [Theory]
    [InlineData(VerifyContent.Changed, false, true)]
    [InlineData(VerifyContent.Always, true, true)]
    [InlineData(VerifyContent.Changed, true, false)]
    public async Task A_bit_that_flips_on_disk_is_found_before_use_and_another_copy_is_fetched(
        VerifyContent verify, bool isSilent, bool isFound)
    {
        TestSite reader = _net.Add("reader", fabric: new FabricOptions { Root = "unused", Verify = verify });
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "seq 1000 > x", "x"),
            Orders.Sh("use", "seq 1000 | cmp - x").Reads("activity://make"));
        OutputManifest made = await _a.Succeed(Orders.Of(graph, "make"));
        await reader.Succeed(Orders.Of(graph, "use", 1, ("make", _a.Agent, made)));
        Digest digest = made.Files![0].Digest;
        BlobCorruptor.Flip(reader.Folders, digest, isSilent);

        ActivityOutcome outcome = await reader.Start(Orders.Of(graph, "use", 2, ("make", _a.Agent, made)));

        Assert.Equal(isFound, outcome is ActivityOutcome.Succeeded);
        Assert.Equal(isFound ? [digest] : [], reader.Store.Quarantined.Select(one => one.Digest));
        Assert.Equal(isFound ? 2 : 1, _net.Opened.Count);
    }

    private async Task<Digest> HeldByTwo()
    {
        byte[] content = new byte[LongBytes];
        new Random(5).NextBytes(content);
        await _a.Store.ImportAsync(content, CancellationToken.None);
        return await _b.Store.ImportAsync(content, CancellationToken.None);
    }
}
