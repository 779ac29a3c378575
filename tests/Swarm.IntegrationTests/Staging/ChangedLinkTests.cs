using Swarm.Agent.Platform;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>A program overwrites stored content through a hard link, and restores its modification time.</summary>
public sealed class ChangedLinkTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public async Task The_content_is_quarantined(int lines)
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        Digest digest = await MakeAsync(site, "first", lines);

        Overwrite(site.Store.PathOf(digest, executable: false)!);

        Assert.Null(site.Store.SizeOf(digest));
        Assert.Equal(digest, Assert.Single(site.Store.Quarantined).Digest);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public async Task An_earlier_result_with_the_same_content_stays_intact(int lines)
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        Digest digest = await MakeAsync(site, "first", lines);
        await MakeAsync(site, "second", lines);

        Overwrite(site.Store.PathOf(digest, executable: false)!);

        Assert.Equal(digest, Digest.Of(File.ReadAllBytes($"{site.Root}/first")));
        Assert.Equal(1, site.Store.Usage.Files);
    }

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(1, 70, 0)]
    [InlineData(100_000, 1, 0)]
    [InlineData(100_000, 1, 1)]
    public async Task A_reader_that_also_restores_the_mode_has_a_copy_or_is_found_out(int lines, int files, int exit)
    {
        await using TestNet net = TestNet.Create();
        net.SharesLargeInputs = true;
        TestSite site = net.Add("alpha");
        const string Change = "sleep 0.05; touch -r d/1 t; chmod 644 d/1; printf X 1<> d/1; touch -r t d/1";
        CampaignGraph graph = Graph(
            [],
            Sh("make", $"mkdir d; for i in $(seq {files}); do seq $i $((i + {lines})) > d/$i; done", "d"),
            Sh("change", $"{Change}; chmod u-w d/1; exit {exit}").Reads("activity://make"));
        OutputManifest made = await site.Succeed(Of(graph, "make"));

        ActivityOutcome outcome = await site.Start(Of(graph, "change", 1, ("make", site.Agent, made)));

        bool hadCopy = lines == 1;
        Assert.Equal(
            exit > 0 ? ErrorCode.ExitCode : hadCopy ? null : ErrorCode.OutputRejected,
            (outcome as ActivityOutcome.Failed)?.Code);
        Assert.Empty(site.Store.Quarantined);
        Assert.All(made.Files ?? [], file => Assert.Equal(file.SizeBytes, site.Store.SizeOf(file.Digest)));
        Assert.Equal('1', site.Read($"campaigns/{graph.Id}/make/d/1")[0]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(300_000)]
    public async Task A_holder_quarantines_what_a_peer_rejects_so_that_it_is_made_again(int lines)
    {
        await using TestNet net = TestNet.Create();
        (TestSite holder, TestSite reader) = (net.Add("alpha"), net.Add("beta"));
        CampaignGraph graph =
            Graph([], Sh("make", $"seq {lines} > x", "x"), Sh("use", "cat x").Reads("activity://make"));
        OutputManifest made = await holder.Succeed(Of(graph, "make"));
        string path = holder.Store.PathOf(made.Files![0].Digest, executable: false)!;
        Overwrite(path);
        FileCalls.SetMode(path, FileStat.ReadOnly);

        await reader.Start(Of(graph, "use", 1, ("make", holder.Agent, made)));
        ActivityOutcome again = await reader.Start(Of(graph, "use", 2, ("make", holder.Agent, made)));

        Assert.Single(holder.Store.Quarantined);
        Assert.Equal(ErrorCode.InputMissing, Assert.IsType<ActivityOutcome.Released>(again).Code);
    }

    private static async Task<Digest> MakeAsync(TestSite site, string name, int lines) =>
        (await site.Succeed(Orders.Single(Sh(name, $"seq {lines} > {name}", $"alpha://{name}")))).Files![0].Digest;

    private static void Overwrite(string path)
    {
        FileStat before = FileCalls.Stat(path, follow: false)!.Value;
        FileCalls.SetMode(path, (ushort)(before.Permissions | FileStat.OwnerWrites));
        File.WriteAllBytes(path, new byte[before.SizeBytes]);
        Assert.True(FileCalls.TrySetWriteTime(path, before.WrittenNanos));
    }
}
