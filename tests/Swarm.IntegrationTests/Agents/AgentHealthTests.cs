using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Hosting;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.IntegrationTests.Broker;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Readiness follows the broker, and liveness follows the event loop.</summary>
public sealed class AgentHealthTests
{
    [RequiresTool("nats-server")]
    public async Task A_lost_broker_fails_readiness_and_only_a_stuck_loop_fails_liveness()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        FakeTimeProvider time = new();
        AgentHealth health = new();
        Assert.Equal("the agent is starting", await health.GetNotReadyReasonAsync(CancellationToken.None));

        await using MonitoringService monitor =
            alpha.Create<MonitoringService>(new StuckReader(), alpha.Create<AgentGauges>(), health, time);
        await monitor.StartAsync(CancellationToken.None);
        await WaitForReadinessAsync(health, null);
        await swarm.Broker.KillAsync();
        await WaitForReadinessAsync(health, "the broker is unreachable");

        time.Advance(TimeSpan.FromSeconds(60));
        Assert.Null(health.GetNotLiveReason());
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("the event loop has not responded for 61 s", health.GetNotLiveReason());
    }

    private static Task WaitForReadinessAsync(AgentHealth health, string? reason) => Until.HoldsAsync(
        async () => await health.GetNotReadyReasonAsync(CancellationToken.None) == reason,
        TimeSpan.FromMinutes(1),
        reason ?? "it is ready");

    private sealed class StuckReader : ICoreReader
    {
        public bool IsRunning => true;

        public Instant Now => default;

        public Task<T> QueryAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken) =>
            new TaskCompletionSource<T>().Task.WaitAsync(cancellationToken);

        public Task<bool> WaitAsync(
            Func<AgentCore, bool> condition, TimeSpan limit, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
