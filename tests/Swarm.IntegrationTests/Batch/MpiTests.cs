using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>A real MPI program on two nodes of a real cluster.</summary>
[Trait("Tier", "Full")]
public sealed class MpiTests(SlurmFixture slurm) : SlurmTestBase(slurm), IClassFixture<SlurmFixture>
{
    private const string Source = """
        #include <mpi.h>
        #include <stdio.h>
        int main(int argc, char **argv) {
          int rank, size, sum;
          MPI_Init(&argc, &argv);
          MPI_Comm_rank(MPI_COMM_WORLD, &rank);
          MPI_Comm_size(MPI_COMM_WORLD, &size);
          MPI_Allreduce(&rank, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
          if (rank == 0) printf("%d ranks, sum %d\n", size, sum);
          return MPI_Finalize();
        }
        """;

    private const string Build = $"""
        set -e; mkdir -p r/bin; mpicc.mpich sum.c -o r/bin/sum
        for f in $(ldd r/bin/sum | grep -o '/[^ ]*'); do mkdir -p r$(dirname $f); cp -L $f r$f; done
        {PrivatePodman.SmallImage}
        """;

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "srun", "mpicc.mpich", "apptainer", "podman", "runc")]
    public async Task The_ranks_find_each_other_with_and_without_a_container()
    {
        using TempFolder folder = new();
        folder.Write("sum.c", Source);
        await PrivatePodman.MakeAsync(folder, Build, folder.Below("mpi.tar"));

        Assert.Equal("4 ranks, sum 6\n", await RunAsync(_site, Job(folder.Below("r/bin/sum"))));
        Assert.Equal("4 ranks, sum 6\n", await InContainerAsync("beta", LocalApptainer.Options));
        Assert.Equal("4 ranks, sum 6\n", await InContainerAsync("gamma", PrivatePodman.OptionsIn(folder)));

        Task<string> InContainerAsync(string agent, ExecutionOptions options)
        {
            TestSite site = _net.Add(agent, options);
            File.Copy(folder.Below("mpi.tar"), Path.Combine(site.Root, "mpi.tar"));
            return RunAsync(site, Job("/bin/sum", ("container", $"{agent}://mpi.tar")).Reads($"{agent}://mpi.tar"));
        }
    }

    private static async Task<string> RunAsync(TestSite site, ActivitySpec job)
    {
        RunOrder order = Orders.Single(job);
        await site.Succeed(order);
        return site.Read($"campaigns/{order.Activity.Campaign}/make/x");
    }

    private static ActivitySpec Job(string program, params (string, string)[] options)
    {
        (string, string)[] ranks = [("nodes", "2"), ("tasks-per-node", "2"), ("launcher", "srun --mpi=pmi2")];
        return Orders.Spec("slurm", [program], "x", [.. ranks, .. options]) with
        {
            StandardOutput = "x",
            Environment = new Dictionary<string, string> { ["UCX_NET_DEVICES"] = "lo", ["UCX_LOG_LEVEL"] = "fatal" },
        };
    }
}
