using Swarm.Agent.Execution.Executors;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>A parallel program that did not start gets a remedy that works where it ran.</summary>
public sealed class LaunchHintsTests
{
    private const string NoController = "srun: error: Unable to establish control machine address";
    private const string NoLauncher = "[unset]: unable to decode hostport from swarm-wrong-mpi-launcher";
    private const string NoSlots = "There are not enough slots available in the system to satisfy the 4";

    [Theory]
    [InlineData("slurm", "", true, NoController, "sandbox; call mpirun")]
    [InlineData("shell", "", true, NoController, "sandbox; call mpirun")]
    [InlineData("slurm", "", false, NoController, null)]
    [InlineData("slurm", "srun", true, "srun: error: n1: task 0: Exited with exit code 3", null)]
    [InlineData("slurm", "srun", true, NoLauncher, "sandbox; remove the option launcher")]
    [InlineData("slurm", "srun", false, NoLauncher, "'srun --mpi=pmi2' for MPICH")]
    [InlineData("slurm", "", false, NoSlots, "tasks-per-node")]
    [InlineData("shell", "", false, NoSlots, null)]
    public void The_hint_fits_the_place(string plugin, string launcher, bool isSandboxed, string error, string? part)
    {
        ActivitySpec spec = new()
        {
            Name = "it",
            Plugin = plugin,
            Arguments = ["x"],
            Options = new Dictionary<string, string> { ["launcher"] = launcher },
        };

        string? hint = LaunchHints.For(spec, isSandboxed, error);

        Assert.Equal(part is null, hint is null);
        Assert.Contains(part ?? "", hint ?? "", StringComparison.Ordinal);
    }
}
