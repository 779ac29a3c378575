using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>A writable input is a private copy, and a failure on a shared input names that remedy.</summary>
public sealed class WritableInputTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public WritableInputTests()
    {
        _net.SharesLargeInputs = true;
        _site = _net.Add("alpha");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData("activity://make/x")]
    [InlineData("alpha://x")]
    public async Task A_program_changes_only_its_own_copy(string reference)
    {
        File.SetUnixFileMode(_site.Write("x", "1\n"), UnixFileMode.UserRead);
        ActivitySpec change = Orders.Sh("change", "stat -c '%h %A' x | cut -c-5 > y; echo 2 >> x; cat x >> y", "y") with
        {
            Inputs = [new ActivityInput(DataRef.Parse(reference), "x") { IsWritable = true }],
        };

        RunOrder order = await AfterMakeAsync(change, lines: 1);
        await _site.Succeed(order);

        Assert.Equal("1 -rw\n1\n2\n", _site.Read($"campaigns/{order.Activity.Campaign}/change/y"));
        Assert.Equal("1\n", _site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        Assert.Equal("1\n", _site.Read("x"));
    }

    // The messages are those that an ordinary user gets; root may write anything.
    [Theory]
    [InlineData("gzip: x has 1 other link -- file ignored", true)]
    [InlineData("bash: line 1: copy: Permission denied", true)]
    [InlineData("PermissionError: [Errno 13] Permission denied: 'x'", true)]
    [InlineData("rm: cannot remove 'x': Device or resource busy", true)]
    [InlineData("tar: x: file changed as we read it", true)]
    [InlineData("tar: /etc/x: file changed as we read it", false)]
    [InlineData("bash: line 1: /etc/x: Permission denied", false)]
    [InlineData("x: malformed header", false)]
    public async Task A_failure_on_a_shared_input_names_the_remedy(string error, bool isNamed)
    {
        RunOrder order = await AfterMakeAsync(
            Orders.Sh("change", $"cp x copy; echo \"{error}\" >&2; exit 1").Reads("activity://make/x"));

        Assert.Equal(isNamed, (await _site.Fail(order)).Message.Contains(".Writable()", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_remedy_names_the_input_rather_than_the_script_that_complains()
    {
        RunOrder order = await AfterMakeAsync(Orders
            .Sh("change", "cp x s; echo 's: line 1: x: Permission denied' >&2; exit 1").Reads("activity://make/x"));

        Assert.Contains("hint: 'x' is a shared", (await _site.Fail(order)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_remedy_for_a_step_is_in_its_script()
    {
        ActivitySpec change = Orders.Sh("change", "echo 'x: Permission denied' >&2; exit 1").Reads("activity://make/x");

        RunOrder order = await AfterMakeAsync(change with { Step = "change" });

        Assert.Contains("as in {file.Writable()}", (await _site.Fail(order)).Message, StringComparison.Ordinal);
    }

    private async Task<RunOrder> AfterMakeAsync(ActivitySpec reader, int lines = 40_000)
    {
        CampaignGraph graph = Orders.Graph([], Orders.Sh("make", $"seq {lines} > x", "x"), reader);
        return Orders.Of(graph, reader.Name, 1, ("make", _site.Agent, await _site.Succeed(Orders.Of(graph, "make"))));
    }
}
