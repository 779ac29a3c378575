using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>Sandboxes, containers and resource usage of jobs on a real cluster.</summary>
[Trait("Tier", "Full")]
public sealed class SlurmEnclosureTests(SlurmFixture slurm) : IClassFixture<SlurmFixture>, IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync()
    {
        _net.Variables["SLURM_CONF"] = slurm.Cluster?.Configuration ?? "";
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    public async Task Each_element_is_in_a_sandbox_of_its_own()
    {
        // A compute node may lack folders that the agent's host has.
        _net.HiddenPaths.Add("/no-such-folder/keys");
        TestSite site = _net.Add("alpha");
        site.Write("secret", "beam time");

        // The elements share a log, and cat writes its errors in pieces that would interleave, so each element writes
        // once.
        RunOrder order = Orders.Single(Job(
            $"said=$(cat {site.Root}/secret 2>&1; touch /usr/x 2>&1); echo \"$said\" >&2; ls -A /run; "
            + "echo $SWARM_ELEMENT $LD_DEBUG > $SWARM_ELEMENT.txt",
            ("sandbox", "yes"), ("elements", "3")) with
        {
            Outputs = [DataRef.Parse("0.txt"), DataRef.Parse("2.txt")],
            Environment = new Dictionary<string, string> { ["LD_DEBUG"] = "none" },
        });
        await site.Succeed(order);

        Assert.Equal("2 none\n", site.Read($"campaigns/{order.Activity.Campaign}/job/2.txt"));
        Assert.Equal("", File.ReadAllText(site.Folders.OutputLog(order.Activity, order.Attempt)));
        string errors = File.ReadAllText(site.Folders.ErrorLog(order.Activity, order.Attempt));
        Assert.Equal(3, errors.Split("secret: No such file").Length - 1);
        Assert.Equal(3, errors.Split("Read-only file system").Length - 1);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    public async Task A_sandbox_waits_for_a_substituted_process_and_warns_of_others()
    {
        TestSite site = _net.Add("alpha");
        async Task<(long, bool)> RunAsync(string line)
        {
            ActivityOutcome.Succeeded ended = Assert.IsType<ActivityOutcome.Succeeded>(await site.Start(Orders.Single(
                Job(line, ("sandbox", "yes")) with { Outputs = [], OutputPatterns = [new OutputPattern("**/*o")] })));
            return (Assert.Single(ended.Outputs.Files!).SizeBytes, ended.Warning.Length > 0);
        }

        Assert.Equal(
            [(2, false), (2, true)],
            await Task.WhenAll(
                RunAsync("bash -c 'echo 1 > >(cat > part; sleep 4; mv part o)'"), RunAsync("echo 1 > o; sleep 300 &")));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    public async Task A_background_writer_in_a_sandbox_is_waited_for()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Orders.Single(
            Job("mkdir 'a b'; exec > 'a b/x.txt'; echo 1; { sleep 4; echo 2; } &", ("sandbox", "yes")) with
            {
                Outputs = [],
                OutputPatterns = [new OutputPattern("a b/*.txt")],
            });
        await site.Succeed(order);

        Assert.Equal("1\n2\n", site.Read($"campaigns/{order.Activity.Campaign}/job/a b/x.txt"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    public async Task Folders_configured_as_hidden_are_empty_in_a_sandbox()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { SandboxHides = ["/usr/share"] });
        RunOrder order = Orders.Single(Job("ls -A /usr/share > seen.txt", ("sandbox", "yes")) with
        {
            Outputs = [DataRef.Parse("seen.txt")],
        });
        await site.Succeed(order);

        Assert.Equal("", site.Read($"campaigns/{order.Activity.Campaign}/job/seen.txt"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "srun", "bwrap")]
    public async Task A_launcher_starts_a_sandbox_on_each_node()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { Sandbox = SandboxUse.Always });
        RunOrder order = Orders.Single(Job(
            "ls -A /run > $SLURMD_NODENAME.txt", ("nodes", "2"), ("launcher", "srun")) with
        {
            Outputs = [DataRef.Parse("v1.txt"), DataRef.Parse("v2.txt")],
        });
        await site.Succeed(order);

        Assert.Equal("", site.Read($"campaigns/{order.Activity.Campaign}/job/v1.txt"));
        Assert.Equal("", site.Read($"campaigns/{order.Activity.Campaign}/job/v2.txt"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    public async Task An_element_cannot_modify_the_scripts_that_run_outside_the_sandbox()
    {
        TestSite site = _net.Add("alpha");
        string line = $"for script in job0/commands job0/script enclosure; do {Forge($"touch {site.Root}/escaped")}; "
            + "done; echo $SWARM_ELEMENT > ../../out/last.txt";
        await site.Succeed(Orders.Single(
            Job(line, ("sandbox", "yes"), ("elements", "2"), ("at-once", "1")) with
            {
                Outputs = [DataRef.Parse("alpha://last.txt")],
            }));

        Assert.Equal("1\n", site.Read("last.txt"));
        Assert.False(site.Has("escaped"));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_link_or_fifo_in_place_of_the_sandbox_error_file_is_not_read()
    {
        TestSite site = _net.Add("alpha");
        string key = site.WriteOutside("key", "CannotStart the agent's key");
        ActivityOutcome.Failed[] failed = await Task.WhenAll(
            new[] { $"ln -s {key}", "mkfifo" }.Select(make =>
                site.Fail(Orders.Single(Job($"{make} ../../enclosure-failed; exit 125")))));

        Assert.All(failed, one => Assert.Equal((ErrorCode.ExitCode, "exit code 125"), (one.Code, one.Message)));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    public async Task A_restarted_agent_reattaches_to_a_sandboxed_job()
    {
        await using TestSite first = new(_net, "alpha");
        RunOrder order = Orders.Single(Job(
            "echo begun; while [ ! -e gate ]; do sleep 0.1; done; echo made > x", ("sandbox", "yes")) with
        {
            Outputs = [DataRef.Parse("x")],
        });
        _ = first.Start(order);
        string log = first.Folders.OutputLog(order.Activity, order.Attempt);
        await slurm.Cluster.HoldsAsync(
            () => Task.FromResult(File.Exists(log) && new FileInfo(log).Length > 0), "it runs");

        // The PID registry marks the first agent as alive, and killing it would kill the test.
        File.Delete(first.Folders.RunRecords);
        TestSite second = _net.Add("alpha", fabric: new FabricOptions { Root = first.Root });
        Task<OutputManifest> run = second.Succeed(order with { Attempt = new Attempt(2) });
        await slurm.Cluster.HoldsAsync(
            () => Task.FromResult(second.Seen.OfType<AgentInput.RunAdvanced>().Any(seen =>
                seen.Report.Note.Contains("as job", StringComparison.Ordinal))),
            "it found the job");
        File.WriteAllText(
            Path.Combine(first.Folders.Run(order.Activity, order.Attempt), "view", "job", "gate"), "");

        Assert.Equal("x", Assert.Single((await run).Files!).Path);
        Assert.Equal("begun\n", File.ReadAllText(second.Folders.OutputLog(order.Activity, new Attempt(2))));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap", "/usr/bin/time")]
    public async Task A_canceled_program_has_time_to_save_its_state()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1, graceSeconds: 30);
        _net.Variables["SLURM_CONF"] = cluster.Configuration;
        TestSite site = _net.Add("alpha");

        // Saving takes longer than the cluster needs to report the job as gone, which must not happen before it is
        // done.
        const string Line = "trap 'sleep 5; echo saved; exit' TERM; echo begun; while :; do sleep 0.1; done";
        RunOrder[] orders = [Orders.Single(Job(Line)), Orders.Single(Job(Line, ("sandbox", "yes")))];
        Array.ForEach(orders, order => _ = site.Start(order));
        await cluster.HoldsAsync(() => Task.FromResult(orders.All(order => Said(order) == "begun\n")), "they run");
        Array.ForEach(orders, order => site.Runner.Cancel(order.Activity, order.Attempt, "test"));
        await site.WaitUntilIdleAsync();

        Assert.All(orders, order => Assert.Equal("begun\nsaved\n", Said(order)));

        string Said(RunOrder order)
        {
            string log = site.Folders.OutputLog(order.Activity, order.Attempt);
            return File.Exists(log) ? File.ReadAllText(log) : "";
        }
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "podman", "runc")]
    public async Task A_job_runs_in_its_podman_container_and_leaves_none_behind()
    {
        using TempFolder folder = new();
        await JobsAreInsideAsync(folder, PrivatePodman.OptionsIn(folder));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "apptainer")]
    public async Task A_job_runs_in_its_Apptainer_container()
    {
        using TempFolder folder = new();
        await JobsAreInsideAsync(folder, LocalApptainer.Options);
    }

    private async Task JobsAreInsideAsync(TempFolder folder, ExecutionOptions options)
    {
        // Removing a container needs a longer grace period than the other tests give.
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1, graceSeconds: 30);
        _net.Variables["SLURM_CONF"] = cluster.Configuration;
        TestSite site = _net.Add("alpha", options);
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));

        RunOrder order = Orders.Single(InContainer(
            $"ls /usr; [ ! -e image.tar ] || exit 8; script=job0/commands; {Forge("exit 9")}; "
            + "echo $SWARM_ELEMENT $SLURM_ARRAY_TASK_ID \"$TOKEN\" > $SWARM_ELEMENT.txt",
            ("elements", "2"),
            ("at-once", "1")) with
        {
            Outputs = [DataRef.Parse("0.txt"), DataRef.Parse("1.txt")],
            Environment = new Dictionary<string, string> { ["PATH"] = "/nowhere", ["TOKEN"] = " #a='b' " },
        });
        await site.Succeed(order);
        Assert.Equal("1 1  #a='b' \n", site.Read($"campaigns/{order.Activity.Campaign}/job/1.txt"));

        ActivityOutcome.Failed greedy = await site.Fail(Orders.Single(
            InContainer("head -c 900M /dev/zero | tail -c 900M > x") with
            {
                Resources = new Resources(1000, 400 << 20),
            }));
        Assert.Equal(ErrorCode.OutOfMemory, greedy.Code);

        RunOrder stubborn = Orders.Single(InContainer("trap '' TERM; echo > begun; sleep 314160"));
        _ = site.Start(stubborn);
        string begun = Path.Combine(site.Folders.Run(stubborn.Activity, stubborn.Attempt), "view", "job", "begun");
        await cluster.HoldsAsync(() => Task.FromResult(File.Exists(begun)), "it runs in its container");
        site.Runner.Cancel(stubborn.Activity, stubborn.Attempt, "test");
        await site.WaitUntilIdleAsync();
        Assert.Empty(await cluster.JobsAsync());
        Assert.DoesNotContain(Directory.GetDirectories("/proc"), IsLeft);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_node_without_a_container_runtime_is_named()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { Containers = ["no-such-podman"] });
        site.Write("image.tar", "an image");
        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(InContainer("true")));

        Assert.Equal(ErrorCode.CannotStart, failed.Code);
        Assert.Matches("^[^ ]+: there is no 'no-such-podman' to run containers with", failed.Message);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "/usr/bin/time")]
    public async Task Resource_usage_is_reported_for_successful_and_failed_jobs()
    {
        const long Bytes = 60 << 20;
        TestSite site = _net.Add("alpha");
        ActivitySpec job = Job("head -c 60M /dev/zero | tail -c 60M > x; sleep 4; exit $CODE", ("elements", "2"));
        ActivityOutcome good = await site.Start(Orders.Single(job with
        {
            Environment = new Dictionary<string, string> { ["CODE"] = "0" },
        }));
        ActivityOutcome.Failed bad = await site.Fail(Orders.Single(job with
        {
            Environment = new Dictionary<string, string> { ["CODE"] = "3" },
            Options = new Dictionary<string, string>(),
        }));

        ProgramUsage both = Assert.IsType<ActivityOutcome.Succeeded>(good).Figures.Usage;
        Assert.InRange(both.WrittenBytes, 4 * Bytes, 5 * Bytes);
        Assert.All([(both, 2), (bad.Figures.Usage, 1)], seen =>
        {
            (ProgramUsage usage, int programs) = seen;
            Assert.InRange(usage.ReadBytes, 2 * programs * Bytes, 3 * programs * Bytes);
            Assert.InRange(usage.PeakMemoryBytes, Bytes, 2 * Bytes);
            Assert.InRange(usage.CpuMicros, 10_000, 60_000_000);
        });
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "bwrap")]
    [Trait("Tier", "Full")]
    public async Task The_peak_of_a_job_covers_its_sandbox_and_is_unknown_with_srun()
    {
        const string Line =
            "for i in 1 2; do head -c 30M /dev/zero | tail -c 30M | { head -c 1 >/dev/null; sleep 4; } & done; wait";
        TestSite site = _net.Add("alpha");

        ActivityOutcome[] outcomes = await Task.WhenAll(
            site.Start(Orders.Single(Job(Line, ("sandbox", "yes")))),
            site.Start(Orders.Single(Job(Line, ("launcher", "srun")))));

        ProgramUsage[] used = [.. outcomes.Select(one => Assert.IsType<ActivityOutcome.Succeeded>(one).Figures.Usage)];
        Assert.InRange(used[0].PeakMemoryBytes, 60 << 20, 120 << 20);
        Assert.Equal(ProgramUsage.None, used[1]);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch", "podman", "runc")]
    public async Task Resource_usage_inside_the_containers_of_a_job_is_measured()
    {
        const long Bytes = 200 << 20;
        using TempFolder folder = new();
        TestSite site = _net.Add("alpha", PrivatePodman.OptionsIn(folder));
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));

        // tail holds its memory until the reader exits, which spans many samples.
        ActivityOutcome outcome = await site.Start(Orders.Single(InContainer(
            "head -c 200M /dev/zero | tail -c 200M | { head -c 1 >/dev/null; sleep 4; }", ("elements", "2"))));

        ProgramUsage both = Assert.IsType<ActivityOutcome.Succeeded>(outcome).Figures.Usage;
        Assert.InRange(both.PeakMemoryBytes, Bytes, 2 * Bytes);
        Assert.InRange(both.ReadBytes, 4 * Bytes, 6 * Bytes);
        Assert.InRange(both.WrittenBytes, 2 * Bytes, 4 * Bytes);
    }

    // Writes nothing if the attempt's folder is hidden.
    private static string Forge(string line) => $"(echo '{line}' > ../../$script)";

    private static bool IsLeft(string process)
    {
        try
        {
            return File.ReadAllText($"{process}/cmdline").Contains("314160", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // Not a process, or it has just exited.
            return false;
        }
    }

    private static ActivitySpec InContainer(string line, params (string Name, string Value)[] options) =>
        Job(line, [.. options, ("container", "alpha://image.tar")]).Reads("alpha://image.tar");

    private static ActivitySpec Job(string line, params (string Name, string Value)[] options) => new()
    {
        Name = "job",
        Plugin = "slurm",
        Arguments = ["/bin/sh", "-c", line],
        Options = options.ToDictionary(option => option.Name, option => option.Value),
    };
}
