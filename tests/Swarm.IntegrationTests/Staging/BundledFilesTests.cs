using Swarm.Agent.Configuration;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Bundled files that many activities read concurrently.</summary>
public sealed class BundledFilesTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_bundled_file_that_many_activities_read_is_fetched_once()
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        CampaignGraph graph = Orders.Graph(
            [Bundle(net, 0, 4)], [.. Enumerable.Range(0, 8).Select(i => Orders.Sh($"use{i}", "cat 0").Reads("0"))]);
        net.Pool.Hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task[] uses = [.. Enumerable.Range(0, 8).Select(i => site.Succeed(Orders.Of(graph, $"use{i}")))];
        await Until.HoldsAsync(
            () => site.Seen.OfType<AgentInput.RunAdvanced>().Count() >= 8, s_timeout, "all want it");

        net.Pool.Hold.SetResult();
        await Task.WhenAll(uses);

        Assert.Equal(1, net.Pool.Opened);
    }

    [Theory]
    [InlineData(SmallBlobFetcher.MaxBytes + 1, 2)]
    [InlineData(SmallBlobFetcher.MaxBytes, 20)]
    public async Task Fetches_of_bundled_files_are_limited_with_a_higher_limit_for_small_ones(int sizeBytes, int atOnce)
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha", fabric: new FabricOptions { Root = "unused", TransferSlots = 2 });
        CarriedFile[] files = [.. Enumerable.Range(0, 20).Select(i => Bundle(net, i, sizeBytes))];
        string[] names = [.. files.Select(file => file.Path)];
        CampaignGraph graph = Orders.Graph(files, Orders.Sh("use", $"cat {string.Join(' ', names)}").Reads(names));

        net.Pool.Hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task use = site.Succeed(Orders.Of(graph, "use"));
        await Until.HoldsAsync(() => net.Pool.Opened >= atOnce, s_timeout, "the first are on their way");
        net.Pool.Hold.SetResult();
        await use;

        Assert.Equal((20, atOnce), (net.Pool.Opened, net.Pool.PeakConcurrency));
    }

    private static CarriedFile Bundle(TestNet net, int number, int sizeBytes)
    {
        byte[] content = new byte[sizeBytes];
        content[0] = (byte)number;
        net.Pool.Content[Digest.Of(content)] = content;
        return new CarriedFile($"{number}", content.Length, Digest.Of(content), false);
    }
}
