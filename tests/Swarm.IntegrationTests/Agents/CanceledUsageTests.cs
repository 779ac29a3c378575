using Swarm.Analysis.Client;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.IntegrationTests.Workers;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A script's child burns CPU time and memory, and is canceled. The script does not wait for it.</summary>
public sealed class CanceledUsageTests : IDisposable
{
    private const long HeldBytes = 100 << 20;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [RequiresTool("nats-server", "python3")]
    public async Task A_local_program_reports_what_it_used_to_a_trace_that_has_seen_the_cancellation()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("a");
        await AssertReportedAsync(swarm["a"]);
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_program_on_a_worker_reports_what_it_used()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await lender.AddAsync();
        await AssertReportedAsync(lender.Agent);
    }

    [RequiresTool("nats-server", "python3")]
    public async Task An_agent_that_is_stopped_after_a_cancellation_reports_before_it_leaves()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("a", "b", "c");
        using SwarmClient client = SwarmClient.Connect(swarm["a"].Options.Socket);
        CampaignTrace trace = await CancelAsync(swarm["b"], Placement.Parse("b"));

        Task stopping = swarm["b"].StopAsync();
        await Until.HoldsAsync(
            async () => stopping.IsCompleted || await swarm["b"].QueryAsync(core => core.IsDraining),
            LendingAgent.Limit,
            "its departure");
        await File.WriteAllTextAsync(_folder.Below("go"), "");
        await stopping;

        await AssertMeasuredAsync(client, trace);
    }

    private static async Task AssertMeasuredAsync(SwarmClient client, CampaignTrace trace)
    {
        await Until.HoldsAsync(
            async () => (trace = await client.RefreshAsync(trace, CancellationToken.None)).CanceledFigures == 1,
            LendingAgent.Limit,
            "its figures");
        RunFigures figures = Assert.Single(trace.Activities[0].Attempts).Figures!;
        Assert.InRange(figures.Usage.CpuMicros, 450_000, figures.RunMicros);
        Assert.InRange(figures.Usage.PeakMemoryBytes, HeldBytes, long.MaxValue);
        Assert.Equal(figures.Usage.CpuMicros, CampaignStatistics.Of(trace).Total.CpuMicros);
    }

    private async Task AssertReportedAsync(LiveAgent agent)
    {
        using SwarmClient client = SwarmClient.Connect(agent.Options.Socket);
        CampaignTrace trace = await CancelAsync(agent, Placement.Anywhere);
        await File.WriteAllTextAsync(_folder.Below("go"), "");
        await AssertMeasuredAsync(client, trace);
    }

    // The program stops only when there is a file "go", so the trace has the cancellation without its figures.
    private async Task<CampaignTrace> CancelAsync(LiveAgent agent, Placement placement)
    {
        string program = $"""
            import os, signal, time
            signal.signal(signal.SIGTERM, signal.SIG_IGN)
            held = b'x' * {HeldBytes}
            until = time.process_time() + 0.5
            while time.process_time() < until: pass
            open('{_folder.Below("burnt")}', 'w').close()
            while not os.path.exists('{_folder.Below("go")}'): time.sleep(0.02)
            """;
        await File.WriteAllTextAsync(_folder.Below("burn.py"), program);
        CampaignGraph graph = Orders.Graph(
            [], Orders.Sh("burn", $"python3 {_folder.Below("burn.py")}; echo done") with { Placement = placement });
        await agent.SubmitAsync(graph);
        await Until.HoldsAsync(() => File.Exists(_folder.Below("burnt")), LendingAgent.Limit, "its work");

        using SwarmClient client = SwarmClient.Connect(agent.Options.Socket);
        await client.CancelActivitiesAsync(graph.Id.Text, ["burn"], "enough");
        CampaignTrace trace = await client.ReadTraceAsync(graph.Id.Text, CancellationToken.None);
        Assert.Equal((ActivityState.Canceled, 0), (trace.Activities[0].State, trace.CanceledFigures));
        return trace;
    }
}
