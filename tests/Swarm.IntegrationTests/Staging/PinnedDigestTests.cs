using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The digest in a reference is checked wherever the file is, even if it is read in place.</summary>
public sealed class PinnedDigestTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData("file://ROOT/in/data.txt", ErrorCode.ChecksumMismatch)]
    [InlineData("alpha://in/data.txt", ErrorCode.ChecksumMismatch)]
    [InlineData("beta://in/data.txt", ErrorCode.BadReference)]
    public async Task A_file_that_does_not_match_the_digest_in_its_reference_is_not_used(string place, ErrorCode code)
    {
        TestSite site = _net.Add("alpha");
        site.Write("in/data.txt", "data");
        _net.Add("beta").Write("in/data.txt", "data");
        (Digest found, Digest other) = (Digest.Of("data"u8), Digest.Of("other"u8));
        place = place.Replace("ROOT", site.Root, StringComparison.Ordinal);
        ActivitySpec use = Orders.Sh("use", "test $(cat data.txt) = data");

        await site.Succeed(Orders.Single(use.Reads($"{place}#sha256={found}")));
        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(use.Reads($"{place}#sha256={other}")));
        ActivityOutcome.Failed folder =
            await site.Fail(Orders.Single(use.Reads($"{place[..^"/data.txt".Length]}#sha256={found}")));

        Assert.Equal(code, failed.Code);
        Assert.StartsWith($"'{place}' has the digest {found}, not {other}", failed.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.BadReference, folder.Code);
        Assert.Contains("is a folder and has no digest", folder.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_data_request_omits_the_digest_of_the_reference()
    {
        TestSite site = _net.Add("alpha");
        _net.Add("beta").Write("in/data.txt", "data");
        await site.Succeed(Orders.Single(
            Orders.Sh("use", "true").Reads($"beta://in/data.txt#sha256={Digest.Of("data"u8)}")));

        AgentInput.DataRequested wanted = Assert.Single(site.Seen.OfType<AgentInput.DataRequested>());
        Assert.Equal("beta://in/data.txt", wanted.Need.At?.ToString());
    }

    [Fact]
    public async Task An_output_of_another_activity_can_be_pinned_to_a_digest()
    {
        TestSite site = _net.Add("alpha");
        string other = $"#sha256={Digest.Of("other"u8)}";
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "printf data > x", "x"),
            Orders.Sh("use", "test $(cat x) = data").Reads($"activity://make/x#sha256={Digest.Of("data"u8)}"),
            Orders.Sh("doubt", "true").Reads($"activity://make/x{other}"));
        OutputManifest made = await site.Succeed(Orders.Of(graph, "make"));

        await site.Succeed(Orders.Of(graph, "use", 1, ("make", site.Agent, made)));
        ActivityOutcome.Failed failed = await site.Fail(Orders.Of(graph, "doubt", 1, ("make", site.Agent, made)));

        Assert.Equal(ErrorCode.BadReference, failed.Code);
    }
}
