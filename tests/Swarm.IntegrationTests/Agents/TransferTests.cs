using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using ActivityState = Swarm.Model.ActivityState;
using Digest = Swarm.Model.Digest;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Transfers between full agents, and their statistics.</summary>
public sealed class TransferTests
{
    private const int LongBytes = 8 << 20;
    private const int SmallBytes = 300_000;

    [RequiresTool("nats-server")]
    public async Task An_interrupted_transfer_fetches_only_the_missing_part()
    {
        FaultyProxy? created = null;
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        await swarm.AddAsync("alpha", proxy: port => (created = new FaultyProxy(port)).Port);
        await using FaultyProxy proxy = created!;
        LiveAgent beta = await swarm.AddAsync("beta");
        proxy.CutAfter(LongBytes * 6 / 10);

        CampaignGraph graph = Moving(LongBytes);
        Assert.Equal(ActivityState.Completed, (await beta.RunAsync(graph)).State);

        Assert.Equal(1, proxy.Faults);
        Assert.InRange(proxy.Passed, LongBytes, LongBytes * 105L / 100);
        LinkTraffic received = Assert.Single(await beta.TransfersAsync());
        Assert.Equal(("alpha", 2, LongBytes), (received.Link, received.Transfers, received.Bytes));
    }

    [RequiresTool("nats-server")]
    public async Task Transfers_are_reported_by_link_and_campaign_and_corruption_by_file()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent beta = swarm["beta"];
        CampaignGraph[] graphs = [Moving(SmallBytes), Moving(SmallBytes)];
        await beta.RunAsync(graphs[0]);
        Digest made = Digest.Of(new byte[SmallBytes]);
        BlobCorruptor.Flip(beta.Store.Folders, made);
        await beta.RunAsync(graphs[1]);

        Assert.Equal(
            graphs.Select(graph => ("alpha", graph.Id.Text, 1L, (long)SmallBytes)).Order(),
            (await beta.TransfersAsync()).Select(one => (one.Link, one.CampaignId, one.Transfers, one.Bytes)).Order());
        Assert.Equal(graphs[1].Id.Text, Assert.Single(await beta.TransfersAsync(graphs[1].Id.Text)).CampaignId);
        Assert.Equal(0, (await swarm["alpha"].StatusAsync()).Quarantined);
        Assert.Equal(1, (await beta.StatusAsync()).Quarantined);
        string damage = $"'x' (content {made.Short}) was corrupt on the disk of beta, found at ";
        foreach (string activity in new[] { "make", "use" })
        {
            IReadOnlyList<string> reasons = await beta.ExplainAsync(graphs[1].Id, activity);
            Assert.Contains(reasons, reason => reason.StartsWith(damage, StringComparison.Ordinal));
        }
    }

    // The file holds zeros, so equal lengths mean equal content.
    private static CampaignGraph Moving(int sizeBytes) => Orders.Graph(
        [],
        Orders.Sh("make", $"head -c {sizeBytes} /dev/zero > x", "x") with { Placement = new("alpha") },
        Orders.Sh("use", "test -s x").Reads("activity://make") with { Placement = new("beta") });
}
