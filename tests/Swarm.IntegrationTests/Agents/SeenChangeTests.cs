using Grpc.Core;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;
using static Swarm.IntegrationTests.Agents.ArchiveScenario;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A watch resumes only in the history that it has followed.</summary>
public sealed class SeenChangeTests
{
    [RequiresTool("nats-server")]
    public async Task An_agent_tells_a_lost_change_from_one_that_it_has_not_read_yet()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        await alpha.RunAsync(Graph("one", Step("make", "echo 1 > out")));
        long first = (await FirstAsync(null)).BrokerMicros;

        Assert.Equal(2, (await FirstAsync(Seen(1, first))).Number);
        Assert.Equal(ErrorCode.LostFromLog, await RefusalAsync(Seen(1, first + 1)));
        Assert.Equal(ErrorCode.LostFromLog, await RefusalAsync(Seen(99, first)));
        Assert.Equal(ErrorCode.NotReady, await RefusalAsync(Seen(99, long.MaxValue)));
        Assert.Equal(ErrorCode.LostFromLog, await RefusalAsync(Seen(1, first, "gone")));
        Assert.Equal(ErrorCode.NotReady, await RefusalAsync(Seen(1, long.MaxValue, "gone")));
        V1.ShowCampaignReply behind =
            await alpha.Client.ShowCampaignAsync(new() { Campaign = "one", Seen = Seen(99, long.MaxValue) });
        Assert.InRange(behind.Summary.LastChange, 2, 98);

        static V1.SeenChange Seen(long number, long micros, string id = "one") =>
            new() { CampaignId = id, Number = number, BrokerMicros = micros };

        async Task<V1.CampaignChange> FirstAsync(V1.SeenChange? seen)
        {
            using var call = alpha.Client.WatchCampaign(
                new() { Campaign = seen?.CampaignId ?? "one", After = seen?.Number ?? 0, Seen = seen });
            return await call.ResponseStream.ReadAllAsync().FirstAsync();
        }

        async Task<ErrorCode> RefusalAsync(V1.SeenChange seen) => WireProtocol.CodeOf(
            (await Assert.ThrowsAsync<RpcException>(() => FirstAsync(seen)))
                .Trailers.GetValue(WireProtocol.CodeTrailer));
    }
}
