using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>The essentials on Slurm 24.11. <c>SWARM_TEST_SLURM=24.11</c> runs the other classes on it too.</summary>
[Trait("Tier", "Full")]
public sealed class NewerSlurmTests(NewerSlurmFixture slurm) : IClassFixture<NewerSlurmFixture>, IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private TestSite _site = null!;

    private SlurmCluster Cluster => slurm.Cluster;

    public ValueTask InitializeAsync()
    {
        _net.Variables["SLURM_CONF"] = Cluster.Configuration;
        _net.Variables["PATH"] = Cluster.SearchPath;
        _site = _net.Add("alpha");
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool(NewerSlurmFixture.Controller, "munged", AsRoot = true)]
    public async Task The_output_of_a_job_is_kept()
    {
        RunOrder order = Job("echo $SLURMD_NODENAME > x; echo said");
        await _site.Succeed(order);

        Assert.Equal("v1\n", _site.Read($"campaigns/{order.Activity.Campaign}/job/x"));
        Assert.Equal("said\n", File.ReadAllText(_site.Folders.OutputLog(order.Activity, order.Attempt)));
        Assert.StartsWith(SlurmCluster.NewerVersion, await Cluster.RunAsync("sinfo", "-h", "-o", "%v"));
    }

    [RequiresTool(NewerSlurmFixture.Controller, "munged", AsRoot = true)]
    public async Task A_failed_job_has_its_exit_code()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Job("echo oh >&2; exit 7"));

        Assert.Equal(ErrorCode.ExitCode, failed.Code);
        Assert.Contains("exit code 7; stderr ends:\noh", failed.Message);
    }

    [RequiresTool(NewerSlurmFixture.Controller, "munged", AsRoot = true)]
    public async Task Each_element_of_an_array_has_its_exit_code()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Job("exit $SWARM_ELEMENT", ("elements", "3")));

        Assert.Equal("2 of 3 elements failed: 1 (exit code 1), 2 (exit code 2)", failed.Message);
    }

    [RequiresTool(NewerSlurmFixture.Controller, "munged", AsRoot = true)]
    public async Task A_job_waits_if_one_of_its_partitions_fits()
    {
        await Cluster.RunAsync("scontrol", "create", "partitionname=short", "nodes=ALL", "maxtime=10");
        string busy = await Cluster.RunAsync("sbatch", "--parsable", "--exclusive", "--wrap=sleep 300");
        Task<ActivityOutcome> waiting = _site.Start(In("main,short"));
        try
        {
            await Cluster.HoldsAsync(
                async () => await Cluster.RunAsync("squeue", "-h", "-t", "pending", "-o", "%r") == "PartitionTimeLimit",
                "the job waits with the reason of the short partition");

            // A later job that is given up shows that enough listings have passed.
            Assert.Contains("will never run it (PartitionTimeLimit)", (await _site.Fail(In("short"))).Message);
        }
        finally
        {
            await Cluster.RunAsync("scancel", busy);
        }

        Assert.IsType<ActivityOutcome.Succeeded>(await waiting);

        static RunOrder In(string partitions) => Job("echo > x", ("partition", partitions), ("walltime", "0:30:00"));
    }

    private static RunOrder Job(string line, params (string, string)[] options) =>
        Orders.Single(Orders.Spec("slurm", ["sh", "-c", line], "x", options) with { Name = "job" });
}
