using System.Globalization;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The agent reads an output once. These tests run alone, since they count what the process reads.</summary>
[Collection(nameof(ProcessSettings))]
public sealed class ReadOnceTests
{
    private const double OutputBytes = 24 << 20;

    [Theory]
    [InlineData("truncate -s 24M d/f")]
    [InlineData("truncate -s 24M d/f; ln -s f d/alias")]
    [InlineData("for i in f $(seq 383); do echo $i > d/$i; done; truncate -s 64K d/*; touch -d tomorrow d/marker")]
    public async Task An_output_is_read_once_on_its_way_to_a_reader(string write)
    {
        Assert.SkipWhen(RequiresToolAttribute.Find("bwrap") is null, "mounts need bubblewrap");
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");

        // The empty marker's content is older than the files that precede it.
        await site.Succeed(Orders.Single(Sh("old", "touch -d 2020-01-01 marker", "marker")));

        // Only a marked input is mounted instead of copied.
        ActivitySpec read = Sh("read", "test -s d/f").Reads("activity://make");
        read = read with { Inputs = [read.Inputs[0] with { IsReadOnly = true }] };
        CampaignGraph graph = Graph([], Sh("make", $"mkdir d; {write}", "d"), read);
        long before = ReadBytes();

        OutputManifest made = await site.Succeed(Of(graph, "make"));
        await site.Succeed(Of(graph, "read", 1, ("make", site.Agent, made)));

        Assert.InRange((ReadBytes() - before) / OutputBytes, 1, 1.3);
    }

    [Fact]
    public async Task A_published_file_of_another_size_is_replaced_unread()
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        await site.Succeed(Orders.Single(Sh("old", "truncate -s 24M f", "alpha://f")));
        long before = ReadBytes();

        await site.Succeed(Orders.Single(Sh("new", "echo new > f", "alpha://f")));

        Assert.InRange((ReadBytes() - before) / OutputBytes, 0, 0.3);
        Assert.Equal("new\n", site.Read("f"));
    }

    internal static long ReadBytes() =>
        long.Parse(File.ReadLines("/proc/self/io").First()["rchar: ".Length..], CultureInfo.InvariantCulture);
}
