using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Signing;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using ActivityRequest = Swarm.Protocol.V1.ActivityRequest;
using ShowCampaignReply = Swarm.Protocol.V1.ShowCampaignReply;
using ShowCampaignRequest = Swarm.Protocol.V1.ShowCampaignRequest;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Log entries are permanent, so a bad entry from one member must not crash the others.</summary>
[Trait("Run", "CI")]
public sealed class HostileMemberTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task An_invalid_address_in_a_join_entry_does_not_crash_the_agent()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        BrokerAccess access = new(alpha.Options.Pool.Url!, null, BrokerDurability.LossAccepted("a test"));
        await using JetStreamEventLog beta = new(
            new PoolOptions(),
            new LogLocation(access, alpha.Options.Pool.Name, AgentId.Parse("beta")),
            NullLoggerFactory.Instance,
            TimeProvider.System);
        await beta.StartAsync(founding: false, default);

        AppendOutcome appended = await beta.AppendAsync(
            new LogEntry.Joining(
                Digest.Of("new"u8), alpha.Get<AgentKey>().PublicKey, "nowhere at all",
                alpha.Get<LocalAgentInfo>().Capabilities),
            default);

        ulong sequence = Assert.IsType<AppendOutcome.Stored>(appended).Sequence;
        await Until.HoldsAsync(
            async () => await alpha.QueryAsync(core => core.Queries.AppliedSequence) >= sequence, s_timeout,
            "it has read that");
    }

    [RequiresTool("nats-server")]
    public async Task Undeclared_outputs_in_a_result_are_not_shown()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph([], Orders.Sh("wait", "sleep 600"));
        await alpha.SubmitAsync(graph);
        await Until.HoldsAsync(
            async () => await StateAsync(alpha, graph.Id) == ActivityState.Running, s_timeout, "it runs");
        await FinishAsync(alpha, graph.Id, OutputManifest.Of([new OutputFile("x", 1, Digest.Of("x"u8), false)]));
        await Until.HoldsAsync(
            async () => await StateAsync(alpha, graph.Id) == ActivityState.Completed, s_timeout, "it has ended");

        ActivityRequest what = new() { Campaign = graph.Id.Text, Activity = "wait" };
        Assert.Empty((await alpha.ShowAsync(what)).Outputs);
    }

    [Theory]
    [InlineData(30, 0)]
    [InlineData(2500, 2500)]
    [Trait("Tier", "Full")]
    public async Task An_unavailable_manifest_does_not_hide_other_outputs(int count, int next)
    {
        Skips.For(RequiresToolAttribute.GetSkipReason("nats-server"));
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("wait", "sleep 600", "out"),
            Orders.Sh("make", "mkdir out; cd out; seq 30 | xargs touch", "out"));
        await alpha.SubmitAsync(graph);
        await Until.HoldsAsync(
            async () => await StateAsync(alpha, graph.Id) == ActivityState.Running, s_timeout, "it runs");
        await FinishAsync(alpha, graph.Id, new OutputManifest(Digest.Of("none"u8), count, 0, null));
        await alpha.WaitForEndAsync(graph.Id);

        ShowCampaignReply first = await alpha.ShowAsync(new ShowCampaignRequest { Campaign = graph.Id.Text });
        ShowCampaignReply last = next == 0 ? first : await alpha.ShowAsync(
            new ShowCampaignRequest { Campaign = graph.Id.Text, SkipPublished = next });

        Assert.Equal((next, 0), (first.NextPublished, last.NextPublished));
        Assert.Equal(30, last.Published.Count);
    }

    [RequiresTool("nats-server")]
    public async Task A_failing_query_fails_only_its_caller()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => alpha.QueryAsync(core => core.Queries.Campaigns[7]));

        Assert.Equal(1, await alpha.QueryAsync(core => core.Queries.View.Members.Count));
    }

    private static async Task FinishAsync(LiveAgent agent, CampaignId campaign, OutputManifest made)
    {
        MemberKey self = await agent.QueryAsync(core => core.Self);
        ActivityOutcome.Succeeded outcome = new(made, RunFigures.None);
        await agent.Get<JetStreamEventLog>().AppendAsync(
            new LogEntry.Finished(self, [new RunResult(new ActivityId(campaign, 0), new Attempt(1), outcome)]),
            default);
    }

    private static Task<ActivityState?> StateAsync(LiveAgent agent, CampaignId campaign) =>
        agent.QueryAsync(core => core.Queries.Find(campaign)?.Activity(0).State);
}
