using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>Attempts as jobs of a real cluster, through an agent's runner.</summary>
public sealed class SlurmTests(SlurmFixture slurm) : SlurmTestBase(slurm), IClassFixture<SlurmFixture>
{
    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_works_in_the_attempts_folder_and_its_outputs_are_kept()
    {
        RunOrder order = Orders.Single(Job(
            "echo \"$SLURM_JOB_NUM_NODES $SLURM_CPUS_PER_TASK $GREETING it's\" > x; echo said; echo err >&2",
            ("nodes", "2")) with
        {
            Outputs = [DataRef.Parse("x")],
            Resources = new Resources(4000),
            Environment = new Dictionary<string, string> { ["GREETING"] = "it's \"me\" $HOME" },
        });
        await _site.Succeed(order);

        Assert.Equal("2 2 it's \"me\" $HOME it's\n", _site.Read($"campaigns/{order.Activity.Campaign}/job/x"));
        Assert.Equal("said\n", File.ReadAllText(_site.Folders.OutputLog(order.Activity, order.Attempt)));
        Assert.Equal("err\n", File.ReadAllText(_site.Folders.ErrorLog(order.Activity, order.Attempt)));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Each_kind_of_job_failure_has_its_error_code_and_message()
    {
        // Slurm 22.05 queues a job with too many nodes, and 24.11 refuses it.
        string tooManyNodes = (await Cluster.RunAsync("sbatch", "--version")).Contains(" 22.", StringComparison.Ordinal)
            ? "PartitionConfig"
            : "node configuration is not available";
        (string Line, (string, string)[] Options, ErrorCode Code, string Says)[] ends =
        [
            ("echo oh >&2; exit 7", [], ErrorCode.ExitCode, "exit code 7; stderr ends:\noh"),
            ("no-such-tool", [], ErrorCode.ExitCode, "--exclude=v"),
            ("kill -9 $$", [], ErrorCode.Signal, "SIGKILL"),
            ("true", [("partition", "nope")], ErrorCode.PluginRefused, "partition"),
            ("true", [("nodes", "9")], ErrorCode.PluginRefused, tooManyNodes),
            ("true", [("licenses", "nope")], ErrorCode.PluginRefused, "license"),
            ("scancel $SLURM_JOB_ID; sleep 60", [], ErrorCode.Canceled, "was canceled outside Swarm"),
        ];
        ActivityOutcome.Failed[] failed = await Task.WhenAll(
            ends.Select(end => _site.Fail(Orders.Single(Job(end.Line, end.Options)))));

        Assert.Equal(ends.Select(end => end.Code), failed.Select(end => end.Code));
        Assert.All(ends.Zip(failed), pair =>
            Assert.Contains(pair.First.Says, pair.Second.Message, StringComparison.Ordinal));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Each_task_of_srun_has_its_share_of_the_cores()
    {
        // This cluster binds no tasks to cores, so the test reads what srun was told and that the step fits.
        RunOrder order = Orders.Single(Job(
            "[ $SLURM_PROCID != 0 ] || { echo $SRUN_CPUS_PER_TASK; scontrol show step $SLURM_JOB_ID.0; } > x",
            ("tasks-per-node", "2"),
            ("launcher", "srun")) with
        {
            Outputs = [DataRef.Parse("x")],
            Resources = new Resources(4000),
        });
        await _site.Succeed(order);

        string shown = _site.Read($"campaigns/{order.Activity.Campaign}/job/x");
        Assert.StartsWith("2\n", shown, StringComparison.Ordinal);
        Assert.Contains("CPUs=4 Tasks=2", shown, StringComparison.Ordinal);
    }

    // Slurm hides nothing from root, so the commands run as another user.
    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "setpriv", AsRoot = true)]
    public async Task A_job_in_a_hidden_partition_is_listed_and_canceled()
    {
        using TempFolder tools = new();
        foreach (string tool in (string[])["sbatch", "squeue", "scancel"])
        {
            tools.Write(
                tool,
                "#!/bin/sh\nexec setpriv --reuid=65534 --regid=65534 --clear-groups "
                + $"{RequiresToolAttribute.Find(tool)} \"$@\"\n",
                executable: true);
        }

        // The job is held: its user could not write a log into the cluster's folder.
        await Cluster.RunAsync("scontrol", "create", "partitionname=secret", "nodes=ALL", "hidden=yes");
        try
        {
            string script = Path.Combine(Path.GetDirectoryName(Cluster.Configuration)!, "hidden.sh");
            await File.WriteAllTextAsync(script, "#!/bin/sh\n");
            _net.Variables["PATH"] = $"{tools.Below("")}:{Environment.GetEnvironmentVariable("PATH")}";
            IPilotHost host = (IPilotHost)_net.Add("beta").Plugin("slurm");
            string id = await host.SubmitPilotAsync(
                new PilotOrder("hidden", script, Job("true", ("partition", "secret"), ("flags", "--hold"))),
                _ => { },
                default);

            Assert.Equal("", await Cluster.RunAsync(tools.Below("squeue"), "--me", "--noheader"));
            Assert.Equal([new PilotJob(id, "hidden", false, "JobHeldUser")], await host.PilotsAsync("hidden", default));
            Assert.True(await host.EndPilotsAsync([id], TimeSpan.FromMinutes(1)));
            Assert.DoesNotContain(id, await Cluster.JobsAsync());
        }
        finally
        {
            await Cluster.RunAsync("scancel", "--partition=secret");
            await Cluster.RunAsync("scontrol", "delete", "partitionname=secret");
        }
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_holds_the_license_that_it_asked_for()
    {
        RunOrder order = Orders.Single(
            Job("squeue --noheader --job $SLURM_JOB_ID --format=%W > x", ("licenses", "beam")) with
            {
                Outputs = [DataRef.Parse("x")],
            });
        await _site.Succeed(order);

        Assert.Equal("beam", _site.Read($"campaigns/{order.Activity.Campaign}/job/x").Trim());
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_that_exceeds_its_memory_fails_with_OutOfMemory()
    {
        ActivitySpec greedy = Job("head -c 300M /dev/zero | tail -c 299M | sleep 30") with
        {
            Resources = new Resources(1000, 64L << 20),
        };
        ActivitySpec array = greedy with
        {
            Options = new Dictionary<string, string>(greedy.Options) { ["elements"] = "2" },
        };
        ActivityOutcome.Failed[] failed =
            await Task.WhenAll(_site.Fail(Orders.Single(greedy)), _site.Fail(Orders.Single(array)));
        Assert.All(failed, one => Assert.Equal(ErrorCode.OutOfMemory, one.Code));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task An_array_is_one_submission_and_every_element_counts()
    {
        ActivitySpec array = Job(
            "echo $SWARM_ELEMENT $element > $SWARM_ELEMENT.txt", ("elements", "12"), ("at-once", "8")) with
        {
            Outputs = [DataRef.Parse("0.txt"), DataRef.Parse("11.txt")],

            // Names that the job script might use itself, and some of the shell's.
            Environment = new[] { "element", "marks", "began", "ended", "code", "heed", "IFS", "UID" }
                .ToDictionary(name => name, name => "Fe"),
        };
        RunOrder order = Orders.Single(array);
        await _site.Succeed(order);
        Assert.Equal("11 Fe\n", _site.Read($"campaigns/{order.Activity.Campaign}/job/11.txt"));

        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(
            Job("[ $SWARM_ELEMENT -lt 3 ] || exit $SWARM_ELEMENT", ("elements", "5"))));
        Assert.Equal(ErrorCode.ExitCode, failed.Code);
        Assert.Equal("2 of 5 elements failed: 3 (exit code 3), 4 (exit code 4)", failed.Message);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_map_runs_as_an_array_with_its_values_unchanged()
    {
        const string Awkward = "it's ;; esac) $HOME `x` \\";
        RunOrder order = Orders.Single(Job("", ("each", $"word\nbeam\n{Awkward}")) with
        {
            Arguments = ["/bin/sh", "-c", "printf %s \"$1\" > $SWARM_ELEMENT.txt", "sh", "{word}"],
            Outputs = [DataRef.Parse("0.txt"), DataRef.Parse("1.txt")],

            // The wrapper must start no helper from PATH, because every element of a large array would pay for it.
            Environment = new Dictionary<string, string> { ["PATH"] = "/nowhere" },
        });
        await _site.Succeed(order);

        Assert.Equal(Awkward, _site.Read($"campaigns/{order.Activity.Campaign}/job/1.txt"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_retried_map_runs_only_the_failed_elements()
    {
        string runs = _site.WriteOutside("count/runs", "");
        string line = "echo {n} >> $RUNS; test {n} != d || test $SWARM_ATTEMPT = 2 && echo {n} > {index}";
        CampaignGraph graph = Orders.Graph([], Job(line, ("each", "n\na\nb\nc\nd\ne"), ("continue", "yes")) with
        {
            Outputs = [DataRef.Parse("0"), DataRef.Parse("3"), DataRef.Parse("elements.tsv")],
            Environment = new Dictionary<string, string> { ["RUNS"] = runs },
        });
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Of(graph, "job"));
        await _site.Succeed(Orders.Of(graph, "job", attempt: 2));

        Assert.Equal("1 of 5 elements failed: 3 [n=d] (exit code 1)", failed.Message);
        Assert.Equal(["a", "b", "c", "d", "d", "e"], (await File.ReadAllLinesAsync(runs)).Order());
        Assert.Equal("a\n", _site.Read($"campaigns/{graph.Id}/job/0"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task The_run_time_of_a_job_is_that_between_its_markers()
    {
        // The job backdates its start, so only the markers can give this time.
        const string Line = "find \"$SWARM_AGENTDIR/..\" -name \"began$SWARM_ELEMENT\" -exec touch -d '-2 hours' {} +";

        ActivityOutcome[] outcomes = await Task.WhenAll(
            _site.Start(Orders.Single(Job(Line))), _site.Start(Orders.Single(Job(Line, ("elements", "2")))));

        Assert.All(outcomes, outcome =>
            Assert.Equal(2, Assert.IsType<ActivityOutcome.Succeeded>(outcome).Figures.RunMicros / 3.6e9, 0.1));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task A_job_waits_unless_all_its_partitions_are_too_short()
    {
        await Cluster.RunAsync("scontrol", "create", "partitionname=short", "nodes=ALL", "maxtime=10");
        await Cluster.RunAsync("scontrol", "create", "partitionname=brief", "nodes=ALL", "maxtime=20");
        string busy = await Cluster.RunAsync("sbatch", "--parsable", "--exclusive", "-wv1", "--wrap=sleep 300");
        try
        {
            Task<ActivityOutcome> waiting = _site.Start(In("main,short"));
            await Cluster.HoldsAsync(
                async () => await Cluster.RunAsync("squeue", "-h", "-t", "pending", "-o", "%r") == "PartitionTimeLimit",
                "the job waits with the reason of the short partition");

            // A later job that is given up shows that enough listings have passed.
            Assert.All(
                await Task.WhenAll(_site.Fail(In("short")), _site.Fail(In("short,brief"))),
                failed => Assert.Contains("will never run it (PartitionTimeLimit)", failed.Message));
            await Cluster.RunAsync("scancel", busy);

            Assert.IsType<ActivityOutcome.Succeeded>(await waiting);
        }
        finally
        {
            await Cluster.RunAsync("scancel", busy);
            await Cluster.RunAsync("scontrol", "delete", "partitionname=short");
            await Cluster.RunAsync("scontrol", "delete", "partitionname=brief");
        }

        static RunOrder In(string partitions) =>
            Orders.Single(Job("true", ("partition", partitions), ("walltime", "0:30:00"), ("flags", "--nodelist=v1")));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task A_job_with_more_nodes_than_its_partition_allows_fails_with_the_remedy()
    {
        await Cluster.RunAsync("scontrol", "create", "partitionname=narrow", "nodes=ALL", "maxnodes=1");
        (string, string)[] wide = [("partition", "narrow"), ("nodes", "2")];

        ActivityOutcome.Failed[] failed = await Task.WhenAll(
            _site.Fail(Orders.Single(Job("true", wide))),
            _site.Fail(Orders.Single(Job("true", [.. wide, ("elements", "2")]))));

        Assert.All(failed, one => Assert.Matches("PartitionNodeLimit.*change the option nodes", one.Message));
        await EarlierJobsAreGoneAsync();
        await Cluster.RunAsync("scontrol", "delete", "partitionname=narrow");
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_gets_the_folders_of_the_site_but_not_the_TMPDIR_of_the_login_node()
    {
        (_net.Variables["SCRATCH"], _net.Variables["TMPDIR"]) = ("/scratch/ada", "/var/tmp");
        TestSite site = _net.Add("beta");
        RunOrder order = Orders.Single(Job("echo $SCRATCH $TMPDIR"));

        await site.Succeed(order);

        Assert.Equal("/scratch/ada /tmp\n", File.ReadAllText(site.Folders.OutputLog(order.Activity, order.Attempt)));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_reattached_map_retries_only_the_failed_elements()
    {
        string runs = _site.WriteOutside("count/runs", "");
        string line = "echo {index} >> $RUNS; test {index} != 1 || "
            + "{ while [ ! -e $RUNS.go ]; do sleep 0.1; done; test $SWARM_ATTEMPT = 3; }";
        CampaignGraph graph = Orders.Graph([], Job(line, ("count", "3")) with
        {
            Environment = new Dictionary<string, string> { ["RUNS"] = runs },
        });
        RunOrder first = Orders.Of(graph, "job");
        _ = _site.Start(first);
        await Cluster.HoldsAsync(
            () => Task.FromResult(_site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen =>
                seen.Report.Note.Contains("2 of 3 elements", StringComparison.Ordinal))),
            "two elements ended");
        _site.Runner.Cancel(first.Activity, first.Attempt, "the swarm went on without this agent", leavesJobs: true);
        await File.WriteAllTextAsync($"{runs}.go", "");

        await _site.Fail(Orders.Of(graph, "job", attempt: 2));
        await _site.Succeed(Orders.Of(graph, "job", attempt: 3));

        Assert.Equal(["0", "1", "1", "2"], (await File.ReadAllLinesAsync(runs)).Order());
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_log_is_truncated_at_its_limit_while_the_job_keeps_writing()
    {
        const int Cap = 1 << 20;
        TestSite site = _net.Add("beta", new ExecutionOptions { MaxLogBytes = Cap });
        RunOrder order = Orders.Single(Job(
            $"head -c 3M /dev/zero; while [ $(stat -Lc %s /proc/$$/fd/1) -gt {Cap} ]; do sleep 0.1; done; echo end"));
        await site.Succeed(order);

        Assert.Equal(Cap, new FileInfo(site.Folders.OutputLog(order.Activity, order.Attempt)).Length);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_canceled_attempt_leaves_no_job()
    {
        await EarlierJobsAreGoneAsync();
        RunOrder order = Orders.Single(Job("sleep 300"));
        _ = _site.Start(order);
        await Cluster.HoldsAsync(async () => (await Cluster.JobsAsync()).Length == 1, "it is submitted");

        _site.Runner.Cancel(order.Activity, order.Attempt, "test");
        await _site.WaitUntilIdleAsync();

        Assert.Empty(await Cluster.JobsAsync());
        Assert.False(Directory.Exists(_site.Folders.Run(order.Activity, order.Attempt)));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task A_controller_that_logs_much_still_answers()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await cluster.RunAsync("scontrol", "setdebug", "debug5");

        // More than an unread pipe can hold.
        using CancellationTokenSource late = new(TimeSpan.FromSeconds(60));
        while (cluster.LoggedBytes <= 256 * 1024)
        {
            await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => cluster.JobsAsync())).WaitAsync(late.Token);
        }

        Assert.Equal("v1", await cluster.RunAsync("sinfo", "-h", "-o", "%N"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task A_job_outlives_its_controller()
    {
        // A separate cluster: a killed controller may reuse job ids that its nodes remember.
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        _net.Variables["SLURM_CONF"] = cluster.Configuration;
        TestSite site = _net.Add("beta");
        string gate = Path.Combine(site.Root, "gate");
        string line = $"echo > {site.Root}/begun; while [ ! -e {gate} ]; do sleep 0.1; done; echo 1 > x";
        Task<OutputManifest> run = site.Succeed(Orders.Single(Job(line) with { Outputs = [DataRef.Parse("x")] }));

        // The controller reports the job as running before it has told the node.
        await cluster.HoldsAsync(() => Task.FromResult(site.Has("begun")), "it runs");
        await cluster.KillControllerAsync();
        await cluster.HoldsAsync(
            () => Task.FromResult(site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen =>
                seen.Report.Note.Contains("is not responding", StringComparison.Ordinal))),
            "the outage is reported");
        await File.WriteAllTextAsync(gate, "");
        cluster.StartController();

        Assert.Equal(1, (await run).Count);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_whose_node_fails_is_retryable()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        _net.Variables["SLURM_CONF"] = cluster.Configuration;
        TestSite site = _net.Add("beta");
        Task<ActivityOutcome.Failed> run = site.Fail(Orders.Single(Job($"echo > {site.Root}/begun; sleep 300")));

        // Before the program starts, Slurm itself would requeue the job for another node.
        await cluster.HoldsAsync(() => Task.FromResult(site.Has("begun")), "its program has begun");
        await cluster.HoldsAsync(
            async () => (await cluster.RunAsync("squeue", "-h", "-o", "%T %M")).Split(' ') is ["RUNNING", not "0:00"],
            "it has run for a second");
        await cluster.LoseNodeAsync("v1");
        ActivityOutcome.Failed failed = await run;

        Assert.Equal(ErrorCode.JobLost, failed.Code);
        Assert.True(failed.Code.IsInfrastructure() && failed.Code.IsRetryable());
    }

    private static ActivitySpec Job(string line, params (string Name, string Value)[] options) => new()
    {
        Name = "job",
        Plugin = "slurm",
        Arguments = ["sh", "-c", line],
        Options = options.ToDictionary(option => option.Name, option => option.Value),
    };
}
