using Grpc.Core;
using Swarm.Agent.Configuration;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Swarm.Tests.Models;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Setting the policy of real agents, and an adviser that calls a scripted endpoint.</summary>
[Trait("Tier", "Full")]
public sealed class PolicyTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task Advice_reaches_an_agent_that_has_no_model_and_new_objectives_reach_the_model()
    {
        await using ScriptedModel model = await ScriptedModel.StartAsync();
        model.Respond = (call, http) => ScriptedModel.AnswerAsync(
            http,
            call.Instructions.EndsWith("c first", StringComparison.Ordinal)
                ? ScriptedModel.Decide((call.IdOf("c"), "start", "as asked"), (call.IdOf("a"), "delay", "it can wait"))
                : "no idea");
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        swarm.Configure = options =>
            options with { Adviser = new AdviserOptions { Endpoint = model.Endpoint, Model = "scripted" } };
        LiveAgent alpha = swarm["alpha"];
        await swarm.AddAsync("beta");
        RpcException refused = await Assert.ThrowsAsync<RpcException>(() => SetAsync(alpha, "alpha", "anything"));
        Assert.Contains("agent alpha has no model", refused.Status.Detail, StringComparison.Ordinal);

        // The work waits for an agent that joins last, and that runs one activity at a time.
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("work"),
            "work",
            [
                .. "abc".Select(name => new ActivitySpec
                {
                    Name = $"{name}",
                    Plugin = "noop",
                    Placement = Placement.Parse("gamma"),
                    Resources = new Resources(2000),
                }),
            ],
            []);
        await alpha.SubmitAsync(graph, allowUnplaceable: true);
        await SetAsync(alpha, "beta", "anything");
        await WaitForAsync(alpha, status => status.Problem.Contains("not JSON", StringComparison.Ordinal));
        await SetAsync(alpha, "beta", "c first");
        await WaitForAsync(alpha, status => status.Answers > 0);
        await alpha.Client.TakeCheckpointAsync(new V1.TakeCheckpointRequest());
        swarm.Configure = options => options;
        LiveAgent gamma = await swarm.AddAsync("gamma");
        CampaignQueries campaign = await gamma.WaitForEndAsync(graph.Id);

        Assert.Equal([2, 1, 0], Enumerable.Range(0, 3).OrderBy(index => campaign.Activity(index).BeganMicros));
        Assert.Contains(
            await gamma.ExplainAsync(graph.Id, "c"),
            line => line.StartsWith("the model advised 'start'", StringComparison.Ordinal)
                && line.EndsWith(": as asked", StringComparison.Ordinal));
    }

    private static async Task<V1.PolicyStatus> SetAsync(LiveAgent agent, string adviser, string objectives) =>
        await agent.Client.SetPolicyAsync(new V1.SetPolicyRequest
        {
            Settings = new V1.PolicySettings
            {
                Name = "llm",
                Weights = { 1, 1, 1, 1, 1 },
                Objectives = objectives,
                Adviser = adviser,
                CallsPerHour = 1,
            },
        });

    private static Task WaitForAsync(LiveAgent agent, Func<V1.PolicyStatus, bool> condition) => Until.HoldsAsync(
        async () => condition(await agent.Client.ShowPolicyAsync(new V1.ShowPolicyRequest())),
        s_timeout,
        "the call to the model is in the log");
}
