using Grpc.Core;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A swarm that still has the protocol of 0.2.0 refuses what an agent of that release would drop.</summary>
public sealed class OlderProtocolTests
{
    [RequiresTool("nats-server")]
    public async Task Writable_inputs_and_ordered_gathers_need_protocol_10()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Agreement = options.Agreement with { MaxProtocol = 8 } };
        LiveAgent agent = await swarm.AddAsync("alpha");
        static Output LinesOf(Campaign campaign) => campaign.Bash("list", "echo a").Stdout("lines").Output["lines"];
        Campaign inBody = new("writable");
        inBody.ForEachLine("each", LinesOf(inBody), (body, _) => body.Noop("read").Reads("alpha://x".Writable()));
        Campaign ordered = new("ordered");
        ordered.ForEachLine("each", LinesOf(ordered), (body, _) => body.Bash("say", "date").Stdout("out")).InOrder();

        foreach (Campaign campaign in new[] { inBody, ordered })
        {
            CampaignGraph graph = (await campaign.FreezeAsync(default)).Graph;
            RpcException refused = await Assert.ThrowsAsync<RpcException>(() => agent.SubmitAsync(graph));
            Assert.Contains("protocol 10 is needed", refused.Status.Detail, StringComparison.Ordinal);
        }

        ActivitySpec plain = Orders.Sh("wait", "true");
        ActivitySpec[] waiting = [plain with { Lease = TimeSpan.Zero }, plain with { WaitLimit = TimeSpan.Zero }];
        foreach (CampaignGraph graph in waiting.Select(one => Orders.Graph([], one)))
        {
            RpcException refused = await Assert.ThrowsAsync<RpcException>(() => agent.SubmitAsync(graph));
            Assert.Matches("protocol 20 is needed .*: upgrade alpha", refused.Status.Detail);
        }

        // As from a sub-campaign file.
        ActivitySpec generated = Orders.Sh("read", "true") with
        {
            Inputs = [ActivityInput.Of(DataRef.Parse("alpha://x")) with { IsWritable = true }],
        };
        CampaignProblem[] problems = await GeneratedWorkCheck.RunAsync(
            agent.Get<ICoreReader>(), CampaignOwner.Anonymous, [generated], default);
        Assert.Contains("protocol 10 is needed", Assert.Single(problems).What, StringComparison.Ordinal);
    }
}
