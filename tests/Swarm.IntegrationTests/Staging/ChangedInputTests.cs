using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>An input is changed through another link, $L. It is read-only, so that root gets a link too.</summary>
public sealed class ChangedInputTests : IAsyncLifetime
{
    private const string Change = "chmod 644 $L; echo BAD >> $L";

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public ChangedInputTests() => _site = _net.Add("alpha");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("bwrap")]
    public async Task A_change_that_is_undone_still_fails_the_reader()
    {
        RunOrder order = await OrderAsync(Sh("read", $"cp -p d old; {Change}; tail -1 d > x; cp -p old $L", "x"));

        Assert.Equal(ErrorCode.OutputRejected, (await _site.Fail(order)).Code);
    }

    [RequiresTool("bwrap")]
    public async Task Opening_it_for_writing_and_touching_it_is_no_change()
    {
        RunOrder order = await OrderAsync(Sh("read", "chmod 644 $L; : >> $L; touch $L; tail -1 d > x", "alpha://x"));

        await _site.Succeed(order);

        Assert.Equal("40000\n", _site.Read("x"));
    }

    [RequiresTool("bwrap")]
    public async Task A_map_does_not_keep_its_elements()
    {
        const string Element =
            $"case $SWARM_ATTEMPT$SWARM_ELEMENT in 10) {Change};; 11) exit 1;; esac; tail -1 d >> x";
        RunOrder order = await OrderAsync(Spec("map", ["sh", "-c", Element], "x", ("count", "2")));
        Assert.Equal(ErrorCode.ExitCode, (await _site.Fail(order)).Code);

        await _site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.Equal("40000\n40000\n", _site.Read($"campaigns/{order.Graph.Id}/read/x"));
    }

    [RequiresTool("bwrap")]
    public async Task No_checkpoint_is_saved()
    {
        RunOrder order = await OrderAsync(
            Sh("read", $"{Change}; tail -1 d > s; touch $L.ready; sleep 600") with { Checkpoint = new(["s"]) });
        Task<ActivityOutcome> end = _site.Start(order);
        await Execution.TempFolder.WaitForFileAsync($"{_site.Root}/d.ready");

        _site.Runner.Preempt(order.Activity, order.Attempt);

        Assert.EndsWith("'d' was changed in place", Assert.IsType<ActivityOutcome.Released>(await end).Message);
        Assert.Null(_site.Seen.OfType<AgentInput.RunEnded>().Last().Result.Checkpoint);
    }

    [RequiresTool("bwrap")]
    public async Task A_private_result_gets_its_mode_back()
    {
        foreach (string mode in new[] { "000", "644", "777" })
        {
            await _site.Succeed(await OrderAsync(Sh("read", $"test d -ef $L && chmod {mode} $L")));

            Assert.Equal(FileStat.OwnerReads, FileCalls.Stat($"{_site.Root}/d", follow: false)?.Permissions);
        }
    }

    private async Task<RunOrder> OrderAsync(ActivitySpec reader)
    {
        CampaignGraph graph = Graph([], Sh("make", "umask 077; seq 40000 > d", "d"), reader with
        {
            Name = "read",
            Inputs = [ActivityInput.Of(DataRef.Parse("activity://make")) with { IsReadOnly = true }],
            Environment = new Dictionary<string, string> { ["L"] = $"{_site.Root}/d" },
        });
        OutputManifest made = await _site.Succeed(Of(graph, "make"));
        File.Delete($"{_site.Root}/d");
        Assert.True(FileCalls.TryLink(_site.Store.PathOf(made.Files![0].Digest, false)!, $"{_site.Root}/d"));
        return Of(graph, "read", 1, ("make", _site.Agent, made));
    }
}
