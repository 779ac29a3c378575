using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.HTCondor;
using Swarm.Plugins.Batch.Slurm;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>The form in which a request reaches a site.</summary>
public sealed class SiteRequestTests
{
    [Theory]
    [InlineData("""--comment="my run" -x  v1""", false, "--comment=my run|-x|v1")]
    [InlineData("""--comment='a "b"' --hold""", false, """--comment=a "b"|--hold""")]
    [InlineData("--comment=it's --hold", false, "--comment=it's|--hold")]
    [InlineData("""MY.Project="my lab" a=1""", true, """MY.Project="my lab"|a=1""")]
    public void Quotes_keep_a_flag_together(string flags, bool isHTCondor, string expected)
    {
        ActivitySpec job = new()
        {
            Name = "job",
            Plugin = "slurm",
            Arguments = ["true"],
            Options = new Dictionary<string, string> { ["flags"] = flags },
        };

        BatchJobRequest request = new(job, isHTCondor ? new HTCondorSystem() : new SlurmSystem());

        Assert.Equal(expected, string.Join('|', request.Needs.Flags));
    }

    [Theory]
    [InlineData("--mem=", "1", "--mem=1025M --mem-per-cpu=257M --mem-per-cpu=257M")]
    [InlineData("--mem", null, "--mem=1025M --mem-per-cpu=257M --mem=1025M --mem-per-cpu=257M")]
    public async Task A_site_that_refuses_memory_for_a_node_is_asked_for_each_core(
        string refused, string? id, string requests)
    {
        StrictSlurm slurm = new(refused);
        PluginSite site = new()
        {
            Agent = AgentId.Parse("alpha"),
            Folder = "/nonexistent",
            Environment = new Dictionary<string, string>(),
            Processes = slurm,
            Time = TimeProvider.System,
        };
        JobSpec job = new()
        {
            Name = "n",
            Script = "/s",
            WorkingDirectory = "/",
            SystemLogPath = "/log",
            Needs = new JobRequirements { TasksPerNode = 2, CoresPerTask = 2, MemoryMib = 1025 },
        };
        await using BatchQueue queue = new(new SlurmSystem(), site);

        for (int i = 0; i < 2; i++)
        {
            (string? Id, string Refusal) answer =
                await queue.SubmitAsync(job, [], (_, _) => { }, _ => { }, _ => false, CancellationToken.None);

            Assert.Equal(id, answer.Id);
            Assert.Equal(id is null, answer.Refusal.Contains("batchOmits", StringComparison.Ordinal));
        }

        Assert.Equal(requests, string.Join(' ', slurm.Requests));
    }

    private sealed class StrictSlurm(string refused) : IProcessRunner
    {
        internal List<string> Requests { get; } = [];

        public ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
        {
            Requests.Add(process.Arguments.Single(word => word.StartsWith("--mem", StringComparison.Ordinal)));
            return ValueTask.FromResult(Requests[^1].StartsWith(refused, StringComparison.Ordinal)
                ? new ProcessResult(ProcessEnd.Exited, 1, "", "sbatch: error: this cluster does not take --mem")
                : new ProcessResult(ProcessEnd.Exited, 0, "1\n", ""));
        }
    }
}
