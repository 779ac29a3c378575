using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Programs;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class BatchEnvironmentTests
{
    [Theory]
    [InlineData("SLURM_CONF_SERVER", true)]
    [InlineData("SBATCH_ACCOUNT", true)]
    [InlineData("LSB_DEFAULTPROJECT", true)]
    [InlineData("CONDOR_CONFIG", true)]
    [InlineData("SCRATCH", true)]
    [InlineData("MODULEPATH", true)]
    [InlineData("LMOD_SYSTEM_DEFAULT_MODULES", true)]
    [InlineData("LOADEDMODULES", false)]
    [InlineData("SBATCH_WAIT", false)]
    [InlineData("SQUEUE_PARTITION", false)]
    [InlineData("SLURM_JWT", false)]
    public void Batch_commands_get_the_variables_that_name_the_cluster_and_its_defaults(string name, bool isPassed) =>
        Assert.Equal(
            isPassed,
            RunEnvironment.SelectForTools(new Dictionary<string, string> { [name] = "x" }, new ExecutionOptions())
                .ContainsKey(name));

    [Theory]
    [InlineData("OTHER", "OTHER", false)]
    [InlineData("TMPDIR", "OTHER", true)]
    [InlineData("OTHER", "TMPDIR", true)]
    public void A_job_script_sets_TMPDIR_only_on_request(string ofActivity, string ofOperator, bool isSet)
    {
        ActivitySpec job = new() { Name = "job", Plugin = "slurm", Environment = Only(ofActivity) };
        ExecutionOptions options = new() { PassEnvironment = [ofOperator] };

        Assert.Equal(isSet, JobEnvironment.Of(Only("TMPDIR"), job, options, null).ContainsKey("TMPDIR"));

        static Dictionary<string, string> Only(string name) => new() { [name] = "/local" };
    }

    [Fact]
    public void Only_memory_and_GPUs_can_be_omitted()
    {
        Assert.Empty(new ExecutionOptions { BatchOmits = ["memory", "gpus"] }.GetProblems());
        Assert.Single(new ExecutionOptions { BatchOmits = ["mem"] }.GetProblems());
    }
}
