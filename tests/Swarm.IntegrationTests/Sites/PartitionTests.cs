using Swarm.Core.State.Sites;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Testbed;
using Xunit;

namespace Swarm.IntegrationTests.Sites;

/// <summary>What happens to delegated work when a link, a gateway or a site goes away.</summary>
[Trait("Tier", "Full")]
public sealed class PartitionTests : IAsyncLifetime
{
    private LiveSite _lab = null!;
    private LiveSite _hpc = null!;
    private WideAreaLink _path = null!;

    private string Gate => Path.Combine(_hpc.Agent.Options.Fabric.Root, "..", "..", "gate");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await (_lab?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_hpc?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [RequiresTool("nats-server")]
    public async Task Both_sites_work_during_a_cut_and_the_result_arrives_after_it()
    {
        CampaignGraph graph = await DelegateAsync(["scope"], ["node"]);

        await CutAsync();
        await _lab.RunAsync(Orders.Graph([], Orders.Sh("local", "true")));
        CampaignGraph own = Orders.Graph([], Orders.Sh("own", "true"));
        await _hpc.Agent.SubmitAsync(own);
        await Until.HoldsAsync(
            () => _hpc.Agent.QueryAsync(core => core.Queries.Find(own.Id)?.State == ActivityState.Completed),
            LiveSite.Timeout,
            "hpc's own campaign completes");
        await File.WriteAllTextAsync(Gate, "");
        await WhenHostedAsync(ActivityState.Completed);
        using SwarmClient client = _lab.Connect();
        string remote = (await client.ShowCampaignAsync(graph.Id.Text)).Summary.Remote;

        // It can run nowhere else, so its lease outlasts the link's own wait, and a restart of the gateway.
        await _lab.SetAsync(_hpc, quota => quota with { ReclaimAfter = TimeSpan.FromSeconds(1) });
        await _lab.WhenAsync(_hpc, LinkState.Reclaimed);
        await _lab.Swarm.CrashAsync("scope");
        await _lab.Swarm.AddAsync("scope");
        await Until.HoldsAsync(
            () => _lab.Agent.QueryAsync(core => core.Queries.View.Has(core.Self)), LiveSite.Timeout, "it has rejoined");
        Assert.StartsWith("unreachable, waiting until 2", (await _lab.ActivityAsync(graph, "far")).Note);
        _path.Mend();

        Assert.Matches(@"^1 activity is delegated; site hpc was last heard \d+ s ago and is unreachable", remote);
        await AssertOnceAsync(graph);
    }

    [RequiresTool("nats-server")]
    public async Task A_cancellation_reaches_the_other_site_when_the_link_heals()
    {
        CampaignGraph graph = await DelegateAsync(["scope"], ["node"]);
        using SwarmClient client = _lab.Connect();

        await CutAsync();
        await client.CancelCampaignAsync(graph.Id.Text);
        Assert.Equal(ActivityState.Canceled, (await _lab.Agent.WaitForEndAsync(graph.Id)).State);
        Assert.Equal([ActivityState.Running], await _hpc.HostedAsync());
        _path.Mend();

        await WhenHostedAsync(ActivityState.Canceled);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Work_that_was_taken_back_runs_again_and_its_late_result_is_not_used()
    {
        CampaignGraph graph = await DelegateAsync(["scope"], ["node"], lease: TimeSpan.FromSeconds(2));
        await _lab.SetAsync(_hpc, quota => quota with { ReclaimAfter = TimeSpan.FromSeconds(1) });

        await _path.CutAsync();
        await _lab.WhenAsync(graph, "far", activity => activity.State == ActivityState.Queued);
        await File.WriteAllTextAsync(Gate, "");
        await WhenHostedAsync(ActivityState.Completed);
        await _lab.SetAsync(_hpc, quota => quota with { ReclaimAfter = TimeSpan.FromHours(1) });
        _path.Mend();
        await _lab.CompleteAsync(graph);

        Assert.Equal(2, (await _lab.ActivityAsync(graph, "far")).Attempt.Number);
        Assert.Equal([ActivityState.Completed, ActivityState.Completed], await _hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Another_agent_takes_over_as_gateway_and_nothing_runs_twice()
    {
        CampaignGraph graph = await DelegateAsync(["a", "b", "c"], ["node"]);
        string gateway = (await _lab.LinkToAsync(_hpc))!.Gateway.Agent.Text;

        await _lab.Swarm.CrashAsync(gateway);
        await _lab.Swarm.WaitForViewAsync();
        await File.WriteAllTextAsync(Gate, "");

        await AssertOnceAsync(graph);
        Assert.NotEqual(gateway, (await _lab.LinkToAsync(_hpc))!.Gateway.Agent.Text);
    }

    [RequiresTool("nats-server")]
    public async Task A_site_that_unlinks_cancels_what_it_holds_and_the_origin_takes_it_back_at_once()
    {
        CampaignGraph graph = await DelegateAsync(["scope"], ["node"]);
        using SwarmClient client = _hpc.Connect();

        await client.Sites.UnlinkAsync("lab", default);

        await _lab.WhenAsync(_hpc, LinkState.Unlinked);
        Assert.Equal(ActivityState.Queued, (await _lab.ActivityAsync(graph, "far")).State);
        Assert.Equal([ActivityState.Canceled], await _hpc.HostedAsync());
        Assert.Contains(
            "it cannot go to site hpc: it has removed the link", await _lab.Agent.ExplainAsync(graph.Id, "far"));
    }

    [RequiresTool("nats-server")]
    public async Task The_views_say_until_when_a_site_is_awaited_and_unlinking_it_ends_the_wait()
    {
        CampaignGraph graph = await DelegateAsync(["scope"], ["node"]);
        using SwarmClient client = _lab.Connect();

        await CutAsync();
        string until = (await _lab.ActivityAsync(graph, "far")).Note.Split(';')[0];
        Assert.StartsWith(until, Assert.Single((await client.Sites.ListAsync(default)).Sites).Note);
        await AwaitedViews.AssertAsync(_lab.Agent, graph.Id, "far", until, "swarm site unlink");
        await client.Sites.UnlinkAsync("hpc", default);

        Assert.Equal(ActivityState.Queued, (await _lab.ActivityAsync(graph, "far")).State);
    }

    private async Task<CampaignGraph> DelegateAsync(string[] here, string[] there, TimeSpan? lease = null)
    {
        _lab = await LiveSite.StartAsync("lab", here);
        _hpc = await LiveSite.StartAsync("hpc", there, LiveSite.Everyone("lab"));
        _path = await _lab.LinkAsync(_hpc);
        CampaignGraph graph = Orders.Graph(
            [],
            Placed.Gated("far", Path.GetFullPath(Gate)).On("site:hpc") with { Lease = lease },
            Orders.Sh("near", "cp out copy", "copy").Reads("activity://far") with { StaysAtSite = true });
        await _lab.Agent.SubmitAsync(graph);
        await _lab.WhenAsync(graph, "far", activity => activity.State == ActivityState.Running);
        return graph;
    }

    private async Task CutAsync()
    {
        await _path.CutAsync();
        await _lab.WhenAsync(_hpc, LinkState.Unreachable);
    }

    private Task WhenHostedAsync(ActivityState state) => Until.HoldsAsync(
        async () =>
            (await _hpc.HostedAsync()).SequenceEqual([state]), LiveSite.Timeout, $"the hosted campaign is {state}");

    private async Task AssertOnceAsync(CampaignGraph graph)
    {
        await _lab.CompleteAsync(graph);
        Assert.Equal("far\n", await _lab.GetAsync($"{graph.Id}/near/copy"));
        Assert.Equal(1, (await _lab.ActivityAsync(graph, "far")).Attempt.Number);
        Assert.Equal([ActivityState.Completed], await _hpc.HostedAsync());
    }
}
