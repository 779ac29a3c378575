using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Slurm's accounting gives the core-hours of a campaign that has run for an hour.</summary>
public sealed class SlurmBillTests
{
    private const string Listing = """
        64|1800|1700000010|1700000020|swarm-c1-0-1
        2|900|1700000010|1700001900|swarm-c1-0-2
        2|0|1700000010|None|swarm-c1-1-1
        8|3600|1700000010|1700000020|swarm-c1-2-0-1
        8|3600|1700000010|1700000020|my|job
        4|7200|1700000010|1700000020|swarm-workers-w1
        4|9000|1699990000|1699992800|swarm-workers-w2

        """;

    [Fact]
    public void Each_job_counts_with_the_cores_that_it_got() =>
        Assert.Equal([new SlurmBill(SlurmBill.BatchJobs, 2, 32.5)], SlurmBill.Read(Trace(RunFigures.None), Listing));

    [Fact]
    public void A_new_allocation_counts_whole_and_an_earlier_one_for_the_time_of_the_campaign() => Assert.Equal(
        new SlurmBill(SlurmBill.Allocations, 2, 8 + 2),
        SlurmBill.Read(Trace(RunFigures.None.OnWorker("n1-a")), Listing)[0]);

    [Fact]
    public void Only_the_time_of_the_campaign_is_asked_for() => Assert.Equal(
        ["--starttime=2023-11-14T22:13:20", "--endtime=2023-11-14T23:13:21"],
        SlurmBill.QueryOf(Trace(RunFigures.None))[^3..^1]);

    private static CampaignTrace Trace(RunFigures figures) =>
        new CampaignTrace("c1", "test", [new ActivityDefinition("a", new ActivityKind("a", "shell"), [])]).With(
        [
            new TraceChange(ScriptedCampaign.At(0), -1, ActivityState.Created),
            new TraceChange(ScriptedCampaign.At(1), 0, ActivityState.Assigned, 1, "login"),
            new TraceChange(ScriptedCampaign.At(3600), 0, ActivityState.Completed) { Figures = figures },
            new TraceChange(ScriptedCampaign.At(3600), -1, ActivityState.Completed),
        ]);
}
