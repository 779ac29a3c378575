using Swarm.Agent.Workers.Node;
using Swarm.IntegrationTests.Execution;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

/// <summary>What a worker finds out in the jobs of other systems than Slurm, from stand-ins for their files.</summary>
public sealed class NodeProbeTests
{
    [Theory]
    [InlineData("Job Id: 7\n    resources_used.walltime = 00:50:00\n    Resource_List.walltime = 01:00:00\n", 10.0)]
    [InlineData("    Resource_List.walltime = 48:00:00\n", 2880.0)]
    [InlineData("    resources_used.walltime = 00:50:00\n", null)]
    [InlineData("", null)]
    public void The_time_that_a_PBS_job_has_used_is_not_left(string job, double? minutes) =>
        Assert.Equal(minutes, NodeProbe.ParsePbsTimeLeft(job)?.TotalMinutes);

    [Theory]
    [InlineData("LSB_MCPU_HOSTS=other 9 HOST.example.org 5 ", "", 5)]
    [InlineData("NCPUS=1,PBS_NODEFILE=FILE", "HOST\nHOST\nHOST\nother\n", 3)]
    [InlineData("NCPUS=1,PBS_NODEFILE=FILE,MPI_LOCALNRANKS=3", "HOST\nHOST\nHOST\n", 1)]
    [InlineData("NCPUS=7,PBS_NODEFILE=FILE", "HOST\n", 7)]
    [InlineData("_CONDOR_MACHINE_AD=FILE", "TotalCpus = 64.0\nCpus = 3\nMemory = 700\n", 3)]
    public void A_worker_lends_the_share_of_its_job(string job, string file, int cores)
    {
        using TempFolder folder = new();
        string path = folder.Write("file", OnHost(file));
        Dictionary<string, string> variables = job.Split(',').Select(one => one.Split('='))
            .ToDictionary(pair => pair[0], pair => pair[1] == "FILE" ? path : OnHost(pair[1]));
        NodeProbe probe = new(variables.GetValueOrDefault, TimeProvider.System);

        Assert.Equal((cores, variables.ContainsKey("_CONDOR_MACHINE_AD")), (probe.Cores, probe.MemoryMib == 700));

        static string OnHost(string text) => text.Replace("HOST", Environment.MachineName, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_worker_warns_of_cores_that_it_cannot_use()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        WorkerSettings settings = new(await lender.NewTokenAsync()) { Scratch = lender.PathOf("scratch") };
        foreach (int more in new[] { 0, 1 })
        {
            List<string> said = [];
            using WorkerProcess worker =
                new(settings with { Cores = Environment.ProcessorCount + more }, said.Add, TimeProvider.System);

            await worker.RunAsync(new CancellationToken(canceled: true));

            Assert.Equal(more, said.Count(line => line.Contains("--bind-to none", StringComparison.Ordinal)));
        }
    }
}
