using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>ext4 with small inodes stands in for Lustre and BeeGFS, which keep whole seconds.</summary>
[Collection(nameof(ProcessSettings))]
[Trait("Tier", "Full")]
public sealed class WholeSecondTests
{
    [RequiresTool("mkfs.ext4", AsRoot = true)]
    public async Task An_output_is_hashed_once_and_copied_once_for_all_readers_and_a_restart()
    {
        await using LoopDisk disk = await CreateDiskAsync();
        await using TestNet net = TestNet.Create();
        net.SharesLargeInputs = true;
        FabricOptions options = new() { Root = disk.Path };
        TestSite site = net.Add("alpha", fabric: options);
        CampaignGraph graph = Graph(
            [],
            Sh("make", "truncate -s 24M f; echo > i", "f", "i"),
            Sh("read", "test ! i -ot f").Reads("activity://make"));
        long before = ReadOnceTests.ReadBytes();

        OutputManifest made = await site.Succeed(Of(graph, "make"));
        for (int reader = 1; reader <= 10; reader++)
        {
            await site.Succeed(Of(graph, "read", reader, ("make", site.Agent, made)));
        }

        DiskContentStore restarted = new(options, new TestNeeds(), TimeProvider.System, NullLogger.Instance);
        Assert.Equal(24 << 20, restarted.SizeOf(made.Files![0].Digest));
        Assert.InRange((ReadOnceTests.ReadBytes() - before) / (24.0 * (1 << 20)), 1, 2.3);
    }

    [RequiresTool("mkfs.ext4", AsRoot = true)]
    public async Task A_change_directly_after_the_hashing_is_noticed()
    {
        await using LoopDisk disk = await CreateDiskAsync();
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha", fabric: new FabricOptions { Root = disk.Path });
        FileDigestCache cache = new();
        foreach (int lines in new[] { 1, 2, 100_000, 100_001 })
        {
            Digest stored = (await site.Succeed(Orders.Single(Sh("a", $"seq {lines} > x", "x")))).Files![0].Digest;
            BlobCorruptor.Flip(site.Folders, stored);
            Assert.Null(site.Store.SizeOf(stored));
        }

        foreach (byte[] content in new byte[][] { [1], [2], [3] })
        {
            File.WriteAllBytes($"{disk.Path}/own", content);
            Assert.Equal(Digest.Of(content), (await cache.DescribeAsync($"{disk.Path}/own", default)).Digest);
        }
    }

    private static async Task<LoopDisk> CreateDiskAsync()
    {
        LoopDisk disk = await LoopDisk.CreateAsync(512, options: ["-I", "128"]);
        Assert.True(FileClock.IsCoarse(disk.Path));
        return disk;
    }
}
