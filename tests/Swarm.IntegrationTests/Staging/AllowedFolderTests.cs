using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The folders of an <c>allow</c> rule bound a user after links are resolved.</summary>
public sealed class AllowedFolderTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _holder;
    private readonly TestSite _peer;

    public AllowedFolderTests()
    {
        _net.Allow = new([new(["ann"]) { Data = ["open", "current"] }, new(["@staff"])]);
        (_holder, _peer) = (_net.Add("alpha"), _net.Add("beta"));
        _holder.Write("closed/x", "closed");
        _holder.Write("runs/7/x", "seven");
        _holder.Write("open/sub/x", "open");
        _holder.Write("open/new/deep/x", "new");
        Link("current", "runs/7");
        Link("open/latest", "../closed");
        Link("open/sub/deep", "../../closed");
        Link("open/run", "../runs/7");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_link_is_read_only_by_those_who_may_read_its_target(bool isAtPeer)
    {
        TestSite site = isAtPeer ? _peer : _holder;
        static ActivitySpec Read(string path) => Orders.Sh("read", "cat x").Reads($"alpha://{path}");

        ActivityOutcome.Failed failed = await site.Fail(ByAnn(Read("open/latest/x")));

        Assert.Equal(isAtPeer ? ErrorCode.BadReference : ErrorCode.NotAllowed, failed.Code);
        await site.Succeed(ByAnn(Read("current/x")));
        await site.Succeed(ByAnn(Read("open/run/x")));
        await site.Succeed(Orders.Single(Read("open/latest/x")) with { Owner = new("bob", ["staff"]) });
    }

    [Theory]
    [InlineData("open/latest/x", "open/new/deep/x")]
    [InlineData("open/latest/new/x", "open/new/deep/x")]
    [InlineData("open/latest", "open/new/deep")]
    [InlineData("open/sub", "open/new")]
    public async Task Nothing_is_written_through_a_link_that_leads_out(string output, string source)
    {
        ActivityOutcome.Failed failed = await _holder.Fail(Write(output, source));

        Assert.Equal(ErrorCode.NotAllowed, failed.Code);
        Assert.Equal("closed", _holder.Read("closed/x"));
    }

    [Fact]
    public Task A_folder_of_a_rule_may_be_a_link() =>
        _holder.Succeed(Write("current", "open/new"));

    private static RunOrder Write(string output, string source) =>
        ByAnn(Orders.Spec("transfer", [], $"alpha://{output}").Reads($"alpha://{source}"));

    private static RunOrder ByAnn(ActivitySpec spec) =>
        Orders.Single(spec) with { Owner = new CampaignOwner("ann", []) };

    private void Link(string path, string target) => File.CreateSymbolicLink(Path.Combine(_holder.Root, path), target);
}
