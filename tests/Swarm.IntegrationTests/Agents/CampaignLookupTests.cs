using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.EventLog;
using Swarm.Agent.Runtime;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Finding campaigns and activities through the control API.</summary>
public sealed class CampaignLookupTests
{
    [RequiresTool("nats-server")]
    public async Task An_agent_that_lags_catches_up_before_it_looks_for_a_campaign()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph([], Orders.Sh("a", "true"));
        ulong end = await alpha.Get<JetStreamEventLog>().EndOfLogAsync(CancellationToken.None);
        Assert.NotEqual(0UL, end);

        // The broker reports entries that this agent has not read: those of the campaign that follows.
        Task caughtUp =
            new ReadBarrier(alpha.Get<ICoreReader>(), alpha.Get<CampaignWatch>(), new TimeWithoutLimits(),
                _ => Task.FromResult(end + 3))
            .WaitAsync(graph.Id.Text, CancellationToken.None);
        await alpha.QueryAsync(core => core.Queries.AppliedSequence);
        Assert.False(caughtUp.IsCompleted);
        await alpha.RunAsync(graph);
        await alpha.RunAsync(Orders.Graph([], Orders.Sh("b", "true")));

        await caughtUp.WaitAsync(TimeSpan.FromMinutes(1));

        // The same for a known id, as after a partition. Its requests share one question to the broker.
        ulong ahead = await alpha.Get<JetStreamEventLog>().EndOfLogAsync(CancellationToken.None) + 3;
        int questions = 0;
        ReadBarrier barrier = new(
            alpha.Get<ICoreReader>(), alpha.Get<CampaignWatch>(), new FakeTimeProvider(),
            _ =>
            {
                questions++;
                return Task.FromResult(ahead);
            });
        Task<bool[]> current = Task.WhenAll(
            barrier.WaitAsync(graph.Id.Text, CancellationToken.None),
            barrier.WaitAsync(graph.Id.Text, CancellationToken.None));
        await alpha.QueryAsync(core => core.Queries.AppliedSequence);
        Assert.False(current.IsCompleted);
        await alpha.RunAsync(Orders.Graph([], Orders.Sh("c", "true")));
        await alpha.RunAsync(Orders.Graph([], Orders.Sh("d", "true")));

        Assert.All(await current.WaitAsync(TimeSpan.FromMinutes(1)), Assert.True);
        Assert.Equal(1, questions);
    }

    [RequiresTool("nats-server")]
    public async Task Activities_are_listed_by_state_name_agent_and_outputs()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        ActivitySpec Writing(string name) => Orders.Sh(name, $"echo > {name}") with { Outputs = [DataRef.Parse(name)] };
        await alpha.RunAsync(Orders.Graph(
            [],
            Writing("make"),
            Writing("use") with { Inputs = [ActivityInput.Of(new DataRef.Output("make", ""))] },
            Orders.Sh("notify", "true") with { After = ["use"] },
            Orders.Sh("bad", "exit 1")));

        async Task<string> ListAsync(V1.ListActivitiesRequest request) =>
            string.Join(' ', (await alpha.Client.ListActivitiesAsync(request)).Activities.Select(one => one.Name));

        Assert.Equal("notify bad", await ListAsync(new() { FromIndex = 2, Agent = "alpha" }));
        Assert.Equal("", await ListAsync(new() { Agent = "beta" }));
        Assert.Equal("bad", await ListAsync(new() { States = { V1.ActivityState.Failed } }));
        Assert.Equal("make use", await ListAsync(new() { NamePattern = "*e" }));
        Assert.Equal("make use", await ListAsync(new() { Outputs = V1.ListActivitiesRequest.Types.Outputs.Kept }));
        Assert.Equal("use", await ListAsync(new() { Outputs = V1.ListActivitiesRequest.Types.Outputs.Final }));
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_that_resumes_an_unknown_one_is_refused()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.New(), "c", [Orders.Sh("a", "true")], [],
            new CampaignSettings { ResumeFrom = CampaignId.Parse("gone") });

        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => swarm["alpha"].SubmitAsync(graph));

        Assert.Contains("there is no campaign gone to resume", refusal.Status.Detail, StringComparison.Ordinal);
    }

    /// <summary>The real clock, on which timers of a second or more never fire.</summary>
    private sealed class TimeWithoutLimits : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(
                callback, state, dueTime < TimeSpan.FromSeconds(1) ? dueTime : Timeout.InfiniteTimeSpan, period);
    }
}
