using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Without mounts, the readers of a large file share one copy, which is not the file that is kept.</summary>
public sealed class SharedCopyTests : IAsyncLifetime
{
    private const string Make = "seq 40000 > d";
    private const string Spoil = "chmod 644 d; echo BAD >> d";

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public SharedCopyTests()
    {
        _net.SharesLargeInputs = true;
        _site = Add("alpha");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData("activity://make/d", false)]
    [InlineData("activity://make/d", true)]
    [InlineData("alpha://d", true)]
    public async Task Readers_share_a_copy_until_one_changes_it(string reference, bool isMarked)
    {
        string script = $"if [ $SWARM_ATTEMPT = 9 ]; then {Spoil}; fi; echo $(ls -i d; tail -1 d) >> {_site.Root}/seen";
        RunOrder order = await ReaderAsync(script, reference, isMarked);
        if (reference == "alpha://d")
        {
            File.SetUnixFileMode($"{_site.Root}/d", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        await Task.WhenAll(Enumerable.Range(1, 4).Select(n => _site.Succeed(order with { Attempt = new(n) })));
        await _site.Succeed(order with { Attempt = new(5) });
        Assert.Single(File.ReadLines($"{_site.Root}/seen").Distinct());

        Assert.Equal(ErrorCode.OutputRejected, (await _site.Fail(order with { Attempt = new(9) })).Code);
        await _site.Succeed(order with { Attempt = new(10) });
        Assert.All(["seen", "d"], file => Assert.EndsWith("40000\n", _site.Read(file), StringComparison.Ordinal));
        Assert.Single(Directory.GetFiles(_site.Folders.Scratch));

        await _site.Fabric.DisposeAsync();
        Assert.Empty(Directory.GetFiles(_site.Folders.Scratch));
    }

    [Fact]
    public async Task A_fetched_file_that_is_marked_is_not_copied_again_until_it_becomes_a_result()
    {
        TestSite beta = Add("beta");
        await beta.Succeed(await ReaderAsync($"ln d {beta.Root}/held", "activity://make/d", isMarked: true));
        string stored = beta.Store.PathOf(Digest.Of(File.ReadAllBytes($"{_site.Root}/d")), executable: false)!;
        Assert.Equal(InodeOf(stored), InodeOf($"{beta.Root}/held"));

        await beta.Store.PublishAsync(Digest.Of(File.ReadAllBytes(stored)), $"{beta.Root}/d", false, null, default);

        Assert.NotEqual(InodeOf(stored), InodeOf($"{beta.Root}/d"));
    }

    [Theory]
    [InlineData(".swarm-values/make/value.json.files/1.npy", true)]
    [InlineData(".swarm-values/make/value.json.files/1/model.npy", false)]
    public async Task A_fetched_array_of_a_function_is_not_copied_again_but_a_file_is(string path, bool isLent)
    {
        TestSite beta = Add("beta");

        await beta.Succeed(
            await ReaderAsync($"ln {path} {beta.Root}/held", new(DataRef.Parse("activity://make/d"), path), []));

        string stored = beta.Store.PathOf(Digest.Of(File.ReadAllBytes($"{_site.Root}/d")), executable: false)!;
        Assert.Equal(isLent, InodeOf(stored) == InodeOf($"{beta.Root}/held"));
    }

    [Fact]
    public async Task A_change_after_the_end_of_a_program_does_not_reach_the_input_that_it_renamed()
    {
        // Outputs are stored in the order of their times, so the first of these appears well before the input.
        RunOrder order = await ReaderAsync(
            "mkdir o; for i in $(seq 500); do echo $i > o/$i; done; touch -d @9 o/*; touch -d @1 o/1; mv d o",
            "activity://make/d",
            isMarked: false,
            "o");
        Task<ActivityOutcome> end = _site.Start(order);
        Assert.True(SpinWait.SpinUntil(
            () => _site.Store.SizeOf(Digest.Of("1\n"u8)) is not null, TimeSpan.FromMinutes(1)));

        string copy = Assert.Single(Directory.GetFiles(_site.Folders.Scratch, "input-*"));
        File.SetUnixFileMode(copy, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.AppendAllText(copy, "BAD\n");

        Assert.True(await end is ActivityOutcome.Failed { Code: ErrorCode.OutputRejected }
            || _site.Read($"campaigns/{order.Graph.Id}/read/o/d") == _site.Read("d"));
    }

    [Fact]
    public async Task A_full_disk_frees_the_unused_copies_or_is_warned_of()
    {
        const string Full = "/bin/echo > /dev/full";
        ActivityOutcome ignored = await _site.Start(await ReaderAsync($"{Full} || true", "activity://make/d", false));
        Assert.StartsWith("a disk was full", Assert.IsType<ActivityOutcome.Succeeded>(ignored).Warning);
        Assert.Single(Directory.GetFiles(_site.Folders.Scratch));

        await _site.Fail(Orders.Single(Sh("write", Full)));

        Assert.Empty(Directory.GetFiles(_site.Folders.Scratch));
    }

    [Theory]
    [InlineData("alpha", 8 << 20, false)]
    [InlineData("alpha", (40 << 20) + 1, false)]
    [InlineData("alpha", 8 << 20, true)]
    [InlineData("beta", 8 << 20, false)]
    public async Task A_sparse_input_keeps_its_holes(string agent, int sizeBytes, bool isWritable)
    {
        TestSite reader = agent == "alpha" ? _site : Add(agent);
        ActivityInput input = new(DataRef.Parse("activity://make/d"), "d") { IsWritable = isWritable };
        CampaignGraph graph = Graph(
            [],
            Sh("make", $"truncate -s 3000001 d; printf x >> d; truncate -s {sizeBytes} d", "d"),
            Sh("read", $"ln d {reader.Root}/held") with { Inputs = [input] });
        OutputManifest made = await _site.Succeed(Of(graph, "make"));

        await reader.Succeed(Of(graph, "read", 1, ("make", _site.Agent, made)));

        Digest digest = made.Files![0].Digest;
        Assert.All([$"{reader.Root}/held", reader.Store.PathOf(digest, executable: false)!], path =>
        {
            Assert.Equal(digest, Digest.Of(File.ReadAllBytes(path)));
            Assert.InRange(DiskUse.BytesOf(path), 0, 1 << 19);
        });
    }

    private static ulong InodeOf(string path) => FileCalls.Stat(path, follow: false)!.Value.Inode;

    private TestSite Add(string name) => _net.Add(name, new ExecutionOptions { Sandbox = SandboxUse.Never });

    private Task<RunOrder> ReaderAsync(string script, string reference, bool isMarked, params string[] outputs) =>
        ReaderAsync(script, new(DataRef.Parse(reference), "d") { IsReadOnly = isMarked }, outputs);

    private async Task<RunOrder> ReaderAsync(string script, ActivityInput input, string[] outputs)
    {
        CampaignGraph graph =
            Graph([], Sh("make", Make, "alpha://d"), Sh("read", script, outputs) with { Inputs = [input] });
        return Of(graph, "read", 1, ("make", _site.Agent, await _site.Succeed(Of(graph, "make"))));
    }
}
