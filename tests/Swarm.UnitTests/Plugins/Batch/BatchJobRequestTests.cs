using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Pbs;
using Swarm.Plugins.Batch.Slurm;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class BatchJobRequestTests
{
    [Fact]
    public void Resources_are_totals_across_all_nodes()
    {
        BatchJobRequest request = new(
            Activity(("nodes", "2"), ("tasks-per-node", "2"), ("walltime", "1:30:00")) with
            {
                Resources = new Resources(8000, 3L << 30, 4),
                TimeLimit = TimeSpan.FromDays(1),
            },
            new SlurmSystem());

        Assert.Empty(request.Problems);
        Assert.Equal((2, 1536L, 2), (request.Needs.CoresPerTask, request.Needs.MemoryMib, request.Needs.GpusPerNode));
        Assert.Equal(90, request.Needs.WalltimeMinutes);
    }

    [Fact]
    public void Site_specific_options_reach_Slurm_unchanged()
    {
        SlurmSystem slurm = new();
        BatchJobRequest request = new(
            Activity(
                ("partition", "gpu"), ("account", "lab42"), ("qos", "high"), ("licenses", "beam:2,matlab"),
                ("constraint", "v100&ib"), ("reservation", "night")),
            slurm);
        JobSpec job = new()
        {
            Name = "n",
            Script = "/s",
            WorkingDirectory = "/w",
            SystemLogPath = "/o",
            Needs = request.Needs,
        };

        Assert.Empty(request.Problems);
        Assert.EndsWith(
            "--partition=gpu --account=lab42 --qos=high --licenses=beam:2,matlab --constraint=v100&ib "
            + "--reservation=night /s",
            string.Join(' ', slurm.SubmitCommand(job)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void All_problems_are_reported_at_once()
    {
        ActivitySpec wrong = Activity(("nodes", "two"), ("walltime", "soon"), ("qos", "high"), ("colour", "red")) with
        {
            Arguments = [],
            Environment = new Dictionary<string, string> { ["swarm_marks"] = "" },
        };
        string problems = string.Join('\n', new BatchJobRequest(wrong, new PbsSystem()).Problems);

        Assert.Equal(6, problems.Split('\n').Length);
        Assert.All(
            ["nodes", "walltime", "qos", "colour", "program", "swarm_marks"],
            word => Assert.Contains(word, problems));
    }

    [Theory]
    [InlineData("run 'it'\\''s' 'a b'", "it's", "a b")]
    public void Arguments_are_quoted_for_the_shell(string command, params string[] words) =>
        Assert.Equal(command, new BatchJobRequest(Activity(), new SlurmSystem()).Command(words));

    [Theory]
    [InlineData("srun --mpi=pmix", "2", true)]
    [InlineData("srun -n 2 --mpi pmix_v4", "1", true)]
    [InlineData("srun -n 1 --mpi=pmix", "2", false)]
    [InlineData("srun --mpi=pmi2", "2", true)]
    [InlineData("nice -n 1 /opt/mpi/bin/mpirun", "1", true)]
    [InlineData("valgrind", "2", false)]
    [InlineData("", "2", false)]
    public void Several_ranks_cannot_fall_back_to_running_alone(string launcher, string nodes, bool isGuarded)
    {
        BatchJobRequest request = new(Activity(("launcher", launcher), ("nodes", nodes)), new SlurmSystem());

        Assert.Equal(isGuarded, request.MpiSetup.Contains("export PMI_PORT=", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_a_launcher_nothing_runs_outside_the_sandbox_with_the_PATH_of_the_activity() =>
        Assert.Empty(new BatchJobRequest(Activity(("nodes", "2")), new SlurmSystem()).MpiSetup);

    [Fact]
    public void The_launcher_precedes_the_sandbox_and_the_program()
    {
        BatchJobRequest request = new(Activity(("launcher", "srun --mpi=pmi2")), new SlurmSystem());

        Assert.Equal("run 'srun' '--mpi=pmi2' 'x'", request.Command(["x"]));
        Assert.Equal("run 'srun' '--mpi=pmi2' 'in' 'x'", request.Command(["x"], new Enclosure(["in"], false)));
        Assert.Equal("exec 'srun' '--mpi=pmi2' 'in' 'x'", request.Command(["x"], new Enclosure(["in"], true)));
    }

    [Theory]
    [InlineData("launcher", "srun -n 4 --mpi=pmix", false)]
    [InlineData("launcher", "mpirun", false)]
    [InlineData("launcher", "sh evil", true)]
    [InlineData("launcher", "srun --task-prolog=evil", true)]
    [InlineData("flags", "--export=ALL", true)]
    [InlineData("flags", "--signal=B:USR1@30", false)]
    [InlineData("flags", "--signal=B:USR1@30 --export=ALL", true)]
    [InlineData("flags", "--signal=B:KILL@30", true)]
    public void Options_that_can_escape_the_sandbox_are_detected(string option, string value, bool reachesOut)
    {
        ActivitySpec plain = Activity((option, value));
        ActivitySpec withPath = plain with { Environment = new Dictionary<string, string> { ["PATH"] = "evil" } };

        Assert.Equal(reachesOut, BatchJobRequest.GetEscape(plain) is not null);
        Assert.Equal(reachesOut || option == "launcher", BatchJobRequest.GetEscape(withPath) is not null);
    }

    [Theory]
    [InlineData("48:00:00", 48 * 60)]
    [InlineData("2-00:30:00", (48 * 60) + 30)]
    [InlineData("2.00:00:00", 48 * 60)]
    [InlineData("0:00:00", null)]
    [InlineData("1:60:00", null)]
    public void A_walltime_is_read_as_batch_users_write_it(string text, int? minutes)
    {
        BatchJobRequest request = new(Activity(("walltime", text)), new SlurmSystem());

        Assert.Equal((minutes, minutes is null ? 1 : 0), (request.Needs.WalltimeMinutes, request.Problems.Count));
    }

    [Theory]
    [InlineData("srun", "2", true)]
    [InlineData("srun -n 2", "2", true)]
    [InlineData("", "2", true)]
    [InlineData("srun -n 4", "1", false)]
    [InlineData("", "1", false)]
    public void Srun_gets_the_cores_per_task_unless_it_starts_other_tasks(string launcher, string tasks, bool isSet) =>
        Assert.Equal(
            isSet,
            new BatchJobRequest(Activity(("launcher", launcher), ("tasks-per-node", tasks)), new SlurmSystem())
                .Prologue.Contains("SRUN_CPUS_PER_TASK", StringComparison.Ordinal));

    private static ActivitySpec Activity(params (string Name, string Value)[] options) => new()
    {
        Name = "job",
        Plugin = "slurm",
        Arguments = ["x"],
        Options = options.ToDictionary(option => option.Name, option => option.Value),
    };
}
