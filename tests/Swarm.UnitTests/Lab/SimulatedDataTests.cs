using Swarm.Lab.Backends.Sim;
using Swarm.Lab.Planning;
using Swarm.Lab.Results;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>A job of 1 s at oslo writes the files a and b of 100 MB, and jobs of 1 s at lima read them.</summary>
public sealed class SimulatedDataTests : IDisposable
{
    private readonly LabFolder _lab = new();

    [Theory]
    [InlineData("", "1Gbps", "a@lima-1", 0.8, 100)]
    [InlineData("bandwidth: 10MB/s", "1Gbps", "a@lima-1", 10, 100)]
    [InlineData("links: [{between: [lima, oslo], bandwidth: 4Mbit/s}]", "1Gbps", "a@lima-1", 200, 100)]
    [InlineData("bandwidth: 10MB/s", "1Gbps", "a@lima-1 b@lima-2", 20, 200)]
    [InlineData("bandwidth: 10MB/s", "1Gbps", "a@lima-1 a@lima-1", 10, 100)]
    [InlineData("bandwidth: 10MB/s", "1Gbps", "a@oslo-2", 0.8, 100)]
    [InlineData("", "20MB/s", "a@lima-1 b@oslo-2", 10, 200)]
    [InlineData("", "20MB/s", "a@oslo-1", 0, 0)]
    public async Task A_transfer_takes_its_size_over_its_share_of_the_bottleneck(
        string sites, string agents, string readers, double seconds, double megabytes)
    {
        RunRecord run = await RunAsync(sites, agents, readers, "");
        Assert.InRange(run.Metrics["makespan_s"], 2 + seconds, 2.5 + seconds);
        Assert.Equal(megabytes, run.Metrics["data_moved_mb"]);
    }

    [Theory]
    [InlineData("partition")]
    [InlineData("pause")]
    [InlineData("kill")]
    public async Task A_transfer_that_a_fault_breaks_is_repeated(string kind)
    {
        RunRecord run = await RunAsync(
            "bandwidth: 10MB/s", "1Gbps", "a@lima-1", $"{{at: 6s, kind: {kind}, agents: [lima-1], for: 1s}}");
        Assert.InRange(run.Metrics["data_moved_mb"], 145, 152);
    }

    [Fact]
    public async Task Generated_jobs_move_outputs_of_the_requested_size()
    {
        double moved = (await _lab.MeasureAsync(
            "agents: 4\nworkload: {generator: layers, width: 8, jobs: 24, outputBytes: 70MB}"))["data_moved_mb"];
        Assert.True(moved > 0 && moved % 70 == 0, $"{moved}");
    }

    [Fact]
    public async Task A_placement_names_one_agent_also_at_the_default_site()
    {
        Campaign campaign = new("placed");
        for (int i = 0; i < 8; i++)
        {
            campaign.Noop($"job-{i}").On("agent-1");
        }

        RunRecord run = await RunAsync(await _lab.PlanAsync("agents: 3\nworkload: {jobs: 1}"), campaign);
        Assert.Equal("agent-1", Assert.Single(run.Witness.Select(line => line.Agent).Distinct()));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(5, 2)]
    public async Task A_job_of_a_layer_reads_different_outputs(int width, int inputs)
    {
        RunPlan plan = await _lab.PlanAsync($"agents: 1\nworkload: {{generator: layers, width: {width}}}");
        Assert.All(
            plan.DrawWorkload()[0].Graph.Activities.Skip(width),
            job => Assert.Equal(inputs, job.Inputs.Distinct().Count()));
    }

    public void Dispose() => _lab.Dispose();

    private async Task<RunRecord> RunAsync(string sites, string agents, string readers, string fault)
    {
        RunPlan plan = await _lab.PlanAsync($$"""
            sites: {names: [oslo, lima], {{sites}} }
            agents: {count: 4, bandwidth: {{agents}}}
            workload: {jobs: 1}
            faults: [{{fault}}]
            """);
        Campaign campaign = new("data");
        Activity made = campaign.Noop("make").Writes("a", "b").With("bytes", "100000000,100000000").On("oslo-1");
        foreach ((int i, string reader) in readers.Split(' ').Index())
        {
            campaign.Noop($"read-{i}").Reads(made.Output[reader[..1]]).On(reader[2..]);
        }

        return await RunAsync(plan, campaign);
    }

    private static async Task<RunRecord> RunAsync(RunPlan plan, Campaign campaign)
    {
        await using SimBackend backend = new();
        var workload = plan.Setup.Workload with { Campaign = await campaign.FreezeAsync(default) };
        RunRecord run =
            await backend.RunAsync(plan with { Setup = plan.Setup with { Workload = workload } }, _ => { }, default);
        Assert.Empty(run.Violations);
        Assert.Equal(100, run.Metrics["completed_percent"]);
        return run;
    }
}
