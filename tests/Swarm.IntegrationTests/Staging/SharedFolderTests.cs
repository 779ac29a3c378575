using Swarm.Agent.Configuration;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Folders of an agent that other agents read while it writes to them.</summary>
public sealed class SharedFolderTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _a;
    private readonly TestSite _b;

    public SharedFolderTests()
    {
        _a = _net.Add("alpha");
        _b = _net.Add("beta");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task Reading_an_agents_root_omits_its_private_folder_and_its_campaigns()
    {
        _a.Write(".swarm/pilots/token", "secret");
        _a.Write("data/plain", "text");
        File.CreateSymbolicLink(Path.Combine(_a.Root, "data/sly"), Path.Combine(_a.Root, ".swarm/pilots"));
        File.CreateSymbolicLink(Path.Combine(_a.Root, "data/latest"), _a.Write("campaigns/theirs/result", "private"));

        Assert.Equal("plain\n", await NamesIn(_b, $"alpha://{_a.Root}"));
        Assert.Equal("plain\n", await NamesIn(_a, $"file://{_a.Root}"));
    }

    [Theory]
    [InlineData("alpha://ROOT/campaigns/theirs/result")]
    [InlineData("alpha://latest")]
    [InlineData("file://ROOT/campaigns/theirs")]
    [InlineData("file://ROOT/latest")]
    public async Task Campaign_outputs_cannot_be_read_through_another_name(string reference)
    {
        File.CreateSymbolicLink(Path.Combine(_a.Root, "latest"), _a.Write("campaigns/theirs/result", "private"));

        ActivityOutcome.Failed refused = await _a.Fail(Reading(reference.Replace("ROOT", _a.Root)));

        Assert.Equal(ErrorCode.BadReference, refused.Code);
        Assert.Contains("AGENT://campaigns/ID", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_link_into_the_agents_own_folder_is_refused()
    {
        _a.Write(".swarm/pilots/token", "secret");
        File.CreateSymbolicLink(Path.Combine(_a.Root, "sly"), Path.Combine(_a.Root, ".swarm/pilots"));

        Assert.Equal(ErrorCode.BadReference, (await _b.Fail(Reading("alpha://sly"))).Code);
    }

    [Fact]
    public async Task The_own_folder_of_another_agent_is_refused_too()
    {
        string token = _a.Write(".swarm/pilots/token", "secret");
        string result = _a.Write("campaigns/theirs/result", "private");
        string plain = _a.Write("data/plain", "text");
        TestSite beside = _net.Add(
            "gamma", fabric: new FabricOptions { Root = "unused", AllowedFileRoots = [_a.Root] });

        Assert.Equal("plain\n", await NamesIn(beside, $"file://{plain}"));
        Assert.Equal(ErrorCode.BadReference, (await beside.Fail(Reading($"file://{token}"))).Code);
        Assert.Equal(ErrorCode.BadReference, (await beside.Fail(Reading($"file://{result}"))).Code);
    }

    [Fact]
    public async Task A_file_that_is_being_published_is_omitted_from_its_folder()
    {
        _a.Write("data/plain", "text");
        File.WriteAllText(DiskContentStore.TemporarySiblingOf(Path.Combine(_a.Root, "data/next")), "half");

        Assert.Equal("plain\n", await NamesIn(_b, "alpha://data"));
    }

    [Fact]
    public void A_file_that_vanishes_while_its_folder_is_read_is_an_infrastructure_error()
    {
        string[] files = [_a.Write("data/1", "one"), _a.Write("data/2", "two")];
        using IEnumerator<FoundFile> walk = LocalFiles.Walk(Path.Combine(_a.Root, "data")).GetEnumerator();
        Assert.True(walk.MoveNext());
        File.Delete(files.Single(file => file != walk.Current.Path));

        SwarmException vanished = Assert.Throws<SwarmException>(() => walk.MoveNext());

        Assert.True(vanished.Code.IsInfrastructure(), vanished.ToString());
    }

    private static RunOrder Reading(string reference) => Orders.Single(Orders.Sh(
        "use", "find . -type f ! -name got -printf '%f\\n' | sort > got", "got").Reads(reference));

    private static async Task<string> NamesIn(TestSite reader, string reference)
    {
        RunOrder order = Reading(reference);
        await reader.Succeed(order);
        return reader.Read($"campaigns/{order.Activity.Campaign}/use/got");
    }
}
