using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class BatchEnvironmentTests
{
    [Theory]
    [InlineData("SLURM_CONF_SERVER", true)]
    [InlineData("SBATCH_ACCOUNT", true)]
    [InlineData("LSB_DEFAULTPROJECT", true)]
    [InlineData("CONDOR_CONFIG", true)]
    [InlineData("SBATCH_WAIT", false)]
    [InlineData("SQUEUE_PARTITION", false)]
    [InlineData("SLURM_JWT", false)]
    public void Batch_commands_get_the_variables_that_name_the_cluster_and_its_defaults(string name, bool isPassed) =>
        Assert.Equal(
            isPassed,
            RunEnvironment.SelectForTools(new Dictionary<string, string> { [name] = "x" }, new ExecutionOptions())
                .ContainsKey(name));
}
