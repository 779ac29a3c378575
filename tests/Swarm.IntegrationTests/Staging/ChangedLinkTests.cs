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
