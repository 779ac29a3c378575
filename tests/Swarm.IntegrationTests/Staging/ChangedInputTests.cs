using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>A reader unlocks and changes the copy that it shares with others.</summary>
public sealed class ChangedInputTests : IAsyncLifetime
{
    private const string Change = "chmod 644 d; echo BAD >> d";

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public ChangedInputTests()
    {
        _net.SharesLargeInputs = true;
        _site = _net.Add("alpha");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task A_change_that_is_undone_still_fails_the_reader()
    {
        RunOrder order = await OrderAsync(Sh("read", $"cp -p d old; {Change}; tail -1 d > x; cp -p old d", "x"));

        Assert.Equal(ErrorCode.OutputRejected, (await _site.Fail(order)).Code);
    }

    [Fact]
    public async Task Opening_it_for_writing_and_touching_it_is_no_change()
    {
        RunOrder order = await OrderAsync(Sh("read", "chmod 644 d; : >> d; touch d; tail -1 d > x", "alpha://x"));

        await _site.Succeed(order);

        Assert.Equal("40000\n", _site.Read("x"));
    }

    [Theory]
    [InlineData("touch d", true)]
    [InlineData("chmod 0 d", true)]
    [InlineData("chmod +x d", false)]
    public async Task Readers_are_warned_of_a_new_time_or_a_lost_permission(string change, bool warns)
    {
        string gate = $"{_site.Root}/gate";
        RunOrder first = await OrderAsync(Sh("read", $"mkfifo {gate} {gate}.2; touch {gate}.ready; cat {gate}"));
        RunOrder second = await OrderAsync(Sh("read", $"{change}; : > {gate}; cat {gate}.2"));
        Task<ActivityOutcome> reading = _site.Start(first);
        await Execution.TempFolder.WaitForFileAsync($"{gate}.ready");

        Task<OutputManifest> changing = _site.Succeed(second);

        string warning = Assert.IsType<ActivityOutcome.Succeeded>(await reading).Warning;
        await _site.Succeed(Single(Sh("open", $": > {gate}.2")));
        await changing;
        Assert.Equal(warns, warning.StartsWith("the time or mode of its input 'd'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_map_does_not_keep_its_elements(bool wasUnchecked)
    {
        const string Element =
            $"case $SWARM_ATTEMPT$SWARM_ELEMENT in 10) {Change};; 11) exit 1;; esac; tail -1 d >> x";
        RunOrder order = await OrderAsync(Spec("map", ["sh", "-c", Element], "x", ("count", "2")));
        Assert.Equal(ErrorCode.ExitCode, (await _site.Fail(order)).Code);
        if (wasUnchecked)
        {
            // As after a kill of the agent.
            File.Delete(Directory.GetFiles(_site.Folders.Run(order.Activity, order.Attempt), "uncollected").Single());
        }

        await _site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.Equal("40000\n40000\n", _site.Read($"campaigns/{order.Graph.Id}/read/x"));
    }

    [Theory]
    [InlineData("sed -i 1s/1/9/ d", "9\n")]
    [InlineData("rm d", "gone\n")]
    public async Task The_retry_of_a_map_does_not_undo_what_an_element_did_to_an_input(string change, string seen)
    {
        string element = $"case $SWARM_ATTEMPT$SWARM_ELEMENT in ?0) {change};; 11) exit 1;; esac; "
            + "(head -1 d || echo gone) > x";
        RunOrder order = await OrderAsync(Spec("map", ["sh", "-c", element], "x", ("count", "2")));
        await _site.Fail(order);

        await _site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.Equal(seen, _site.Read($"campaigns/{order.Graph.Id}/read/x"));
    }

    [Fact]
    public async Task No_checkpoint_is_saved()
    {
        string script = $"{Change}; tail -1 d > s; touch {_site.Root}/d.ready; sleep 600";
        RunOrder order = await OrderAsync(Sh("read", script) with { Checkpoint = new(["s"]) });
        Task<ActivityOutcome> end = _site.Start(order);
        await Execution.TempFolder.WaitForFileAsync($"{_site.Root}/d.ready");

        _site.Runner.Preempt(order.Activity, order.Attempt);

        Assert.EndsWith("'d' was changed in place", Assert.IsType<ActivityOutcome.Released>(await end).Message);
        Assert.Null(_site.Seen.OfType<AgentInput.RunEnded>().Last().Result.Checkpoint);
    }

    [Fact]
    public async Task The_mode_that_a_reader_sets_reaches_neither_the_result_nor_the_next_reader()
    {
        foreach (string mode in new[] { "000", "644", "777", "400" })
        {
            await _site.Succeed(await OrderAsync(Sh(
                "read", $"stat -c %a d > x; chmod {mode} d; stat -c %a {_site.Root}/d >> x", "alpha://x")));

            Assert.Equal("400\n400\n", _site.Read("x"));
        }
    }

    private async Task<RunOrder> OrderAsync(ActivitySpec reader)
    {
        CampaignGraph graph = Graph(
            [],
            Sh("make", "umask 077; seq 40000 > d", "alpha://d"),
            reader.Reads("activity://make") with { Name = "read" });
        OutputManifest made = await _site.Succeed(Of(graph, "make"));
        return Of(graph, "read", 1, ("make", _site.Agent, made));
    }
}
