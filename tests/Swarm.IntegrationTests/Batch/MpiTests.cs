using System.Diagnostics;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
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
    private const string OpenMpiRun = "mpirun.openmpi --allow-run-as-root --bind-to none";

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

    private const string BuildLauncher = $"""
        set -e; mkdir -p r/bin; cp -L "$(command -v mpiexec.mpich)" r/bin
        for f in $(ldd r/bin/mpiexec.mpich | grep -o '/[^ ]*'); do mkdir -p r$(dirname $f); cp -L $f r$f; done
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

    [RequiresTool("slurmctld", "slurmd", "munged", "srun", "mpicc.mpich", "mpirun.openmpi", "apptainer", "bwrap")]
    public async Task MPICH_runs_as_one_program_or_fails_with_the_remedy()
    {
        using TempFolder folder = new();
        folder.Write("sum.c", Source);
        _site = _net.Add("beta", LocalApptainer.Options);
        await PrivatePodman.MakeAsync(folder, Build, Path.Combine(_site.Root, "mpi.tar"));
        string program = folder.Below("r/bin/sum");
        ActivitySpec contained = Job("/bin/sum", ("container", "beta://mpi.tar")).Reads("beta://mpi.tar");

        foreach (ActivitySpec job in (ActivitySpec[])[Job(program), contained])
        {
            await CheckAsync(job, ["srun", "mpirun.mpich"], ["srun --mpi=none", "srun --mpi=pmix", OpenMpiRun]);
        }

        await CheckAsync(Job("") with { Arguments = ["sh", "-c", $"srun {program}"] }, [""], []);
        File.Copy(program, Path.Combine(_site.Root, "sum"));
        ActivitySpec sandboxed = Job("./sum", ("sandbox", "yes")).Reads("beta://sum");
        await CheckAsync(sandboxed, [], ["srun --mpi=pmi2"]);
        await CheckAsync(sandboxed with { Arguments = ["mpirun.mpich", "./sum"] }, [""], []);
        Assert.Equal(
            string.Concat(Enumerable.Repeat("1 ranks, sum 0\n", 4)),
            await RunAsync(_site, Under("srun", Job(program, ("mpi", "no")))));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "srun", "mpirun.mpich", "mpicc.openmpi", "bwrap")]
    public async Task Open_MPI_runs_as_one_program_or_fails_with_the_remedy()
    {
        using TempFolder folder = new();
        folder.Write("sum.c", Source);
        string program = Path.Combine(_site.Root, "sum");
        using Process compiler = Process.Start("mpicc.openmpi", [folder.Below("sum.c"), "-o", program]);
        await compiler.WaitForExitAsync();

        await CheckAsync(
            Job(program),
            ["srun --mpi=pmix", OpenMpiRun],
            ["srun", "srun --mpi=pmi2", "mpirun.mpich", "mpirun.mpich -launcher fork -hosts localhost -n 4"]);
        await CheckAsync(Job("./sum", ("sandbox", "yes")).Reads("alpha://sum"), [], ["srun --mpi=pmix", OpenMpiRun]);
        ActivitySpec inside = Job("", ("sandbox", "yes")).Reads("alpha://sum");
        await CheckAsync(inside with { Arguments = ["sh", "-c", $"{OpenMpiRun} ./sum"] }, [""], []);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "mpiexec.mpich", "bwrap", "apptainer", "podman", "runc")]
    public async Task An_mpiexec_that_cannot_reach_its_launcher_fails_with_the_remedy_instead_of_waiting()
    {
        using TempFolder folder = new();
        await PrivatePodman.MakeAsync(folder, BuildLauncher, folder.Below("mpi.tar"));
        string[] launch = ["mpiexec.mpich", "-launcher", "slurm", "-n", "2", "true"];

        ActivityOutcome[] outcomes = await Task.WhenAll(
            _site.Start(Orders.Single(Orders.Spec("slurm", launch, "x", ("sandbox", "yes")))),
            _site.Start(Orders.Single(Orders.Spec("shell", launch, "x", ("sandbox", "yes")))),
            InContainerAsync("beta", LocalApptainer.Options),
            InContainerAsync("gamma", PrivatePodman.OptionsIn(folder)));

        Assert.All(outcomes.Select(Assert.IsType<ActivityOutcome.Failed>), failed =>
        {
            Assert.Contains($"{MessageLayout.Hint}{HydraGuard.Remedy}", failed.Message, StringComparison.Ordinal);
            Assert.Equal(StatusCause.ParallelLaunch, failed.Facts.Cause);
        });

        Task<ActivityOutcome> InContainerAsync(string agent, ExecutionOptions options)
        {
            TestSite site = _net.Add(agent, options);
            File.Copy(folder.Below("mpi.tar"), Path.Combine(site.Root, "mpi.tar"));
            return site.Start(Orders.Single(
                Orders.Spec("slurm", launch, "x", ("container", $"{agent}://mpi.tar")).Reads($"{agent}://mpi.tar")));
        }
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "srun", "mpirun.mpich", "mpirun.openmpi")]
    public async Task A_program_without_MPI_runs_under_every_launcher()
    {
        foreach (string launcher in (string[])["srun", "srun --mpi=none", "mpirun.mpich", OpenMpiRun])
        {
            // Hydra fails if a program ends before it has closed the program's standard input.
            ActivitySpec job = Job("") with { Arguments = ["sh", "-c", "[ \"$PMI_RANK\" != 0 ] || cat; echo"] };
            Assert.Equal("\n\n\n\n", await RunAsync(_site, Under(launcher, job)));
        }
    }

    private async Task CheckAsync(ActivitySpec job, string[] right, string[] wrong)
    {
        foreach (string launcher in right)
        {
            Assert.Equal((launcher, "4 ranks, sum 6\n"), (launcher, await RunAsync(_site, Under(launcher, job))));
        }

        foreach (string launcher in wrong)
        {
            ActivityOutcome outcome = await _site.Start(Orders.Single(Under(launcher, job)));
            Assert.True(
                outcome is ActivityOutcome.Failed failed && failed.Message.Contains("cannot reach the launcher"),
                $"{launcher} {job.Arguments[0]}: {outcome}");
        }
    }

    private static ActivitySpec Under(string launcher, ActivitySpec job) =>
        job with { Options = new Dictionary<string, string>(job.Options) { ["launcher"] = launcher } };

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
            Environment = new Dictionary<string, string>
            {
                ["UCX_NET_DEVICES"] = "lo",
                ["UCX_LOG_LEVEL"] = "fatal",
                ["HYDRA_IFACE"] = "lo",
                ["OMPI_MCA_btl"] = "tcp,self",
                ["OMPI_MCA_btl_tcp_if_include"] = "lo",
                ["OMPI_MCA_oob_tcp_if_include"] = "lo",
            },
        };
    }
}
