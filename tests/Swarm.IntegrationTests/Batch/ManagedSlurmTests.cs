using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>Site policies: accounts, limits, GPUs, licences and preemption.</summary>
[Trait("Tier", "Full")]
public sealed class ManagedSlurmTests(ManagedSlurmFixture slurm)
    : SlurmTestBase(slurm), IClassFixture<ManagedSlurmFixture>
{
    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task A_job_gets_its_requested_resources_and_is_charged_to_its_account()
    {
        await EarlierJobsAreGoneAsync();
        await Cluster.RunAsync(
            "scontrol", "create", "reservation=beamtime", "starttime=now", "duration=60", "nodes=v1",
            $"users={Environment.UserName}");
        RunOrder order = Orders.Single(Job(
            "scontrol show job $SLURM_JOB_ID > x; echo \"sees $CUDA_VISIBLE_DEVICES\" >> x; echo $SLURM_JOB_ID > id",
            ("qos", "one-job"), ("constraint", "fast"), ("reservation", "beamtime")) with
        {
            Outputs = [DataRef.Parse("x"), DataRef.Parse("id")],
            Resources = new Resources(1000, Gpus: 2),
        });
        await _site.Succeed(order);

        string folder = $"campaigns/{order.Activity.Campaign}/job";
        string shown = _site.Read($"{folder}/x");
        Assert.All(
            ["Account=lab42 QOS=one-job", "Features=fast", "Reservation=beamtime", "gpu:2", "sees 0,1\n"],
            part => Assert.Contains(part, shown, StringComparison.Ordinal));
        string id = _site.Read($"{folder}/id").Trim();
        await Cluster.HoldsAsync(
            async () => (await Cluster.RunAsync(
                "sacct", "-n", "-P", "-X", "-j", id, "-o", "account,qos,state,alloctres"))
                is { } paid && paid.StartsWith("lab42|one-job|COMPLETED|", StringComparison.Ordinal)
                && paid.Contains("gres/gpu=2", StringComparison.Ordinal),
            "sacct lists the job");
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() * 1000;
        CampaignTrace trace = new CampaignTrace(order.Activity.Campaign.Text, "c", []) { NowMicros = now }
            .With([new TraceChange(now - 600_000_000, -1, ActivityState.Created)]);
        SlurmBill bill = Assert.Single(SlurmBill.Read(trace, await Cluster.RunAsync("env", SlurmBill.QueryOf(trace))));
        string seconds = await Cluster.RunAsync("sacct", "-n", "-P", "-X", "-j", id, "-o", "cputimeraw");
        Assert.Equal((1, seconds), (bill.Jobs, $"{Math.Round(bill.CoreHours * 3600)}"));
    }

    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task A_request_that_the_site_forbids_is_refused_with_its_reason()
    {
        ((string Option, string Value) Option, string Says)[] orders =
        [
            (("account", "lab43"), "Invalid account"),
            (("qos", "others"), "Invalid qos"),
            (("qos", "nope"), "Invalid qos"),
            (("reservation", "nope"), "reservation is invalid"),
            (("constraint", "nope"), "Invalid feature"),
            (("flags", "--gpus-per-node=3"), "node configuration is not available"),
            (("qos", "one-core"), "QOSMaxCpuPerJobLimit"),
        ];
        ActivityOutcome.Failed[] failed = await Task.WhenAll(orders.Select(order =>
            _site.Fail(Orders.Single(Job("true", order.Option) with { Resources = new Resources(2000) }))));

        Assert.All(orders.Zip(failed), pair =>
        {
            Assert.Equal(ErrorCode.PluginRefused, pair.Second.Code);
            Assert.Contains(pair.First.Says, pair.Second.Message, StringComparison.Ordinal);
        });
    }

    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task A_second_job_waits_under_a_submit_limit_of_one() =>
        await WaitsFor("QOSMaxSubmitJobPerUserLimit", ("qos", "one-job"));

    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task A_job_waits_for_a_license_that_is_taken() =>
        await WaitsFor("Licenses", ("licenses", "beam"));

    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task A_preempted_job_is_retryable()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Job(
            "sbatch --partition=urgent --exclusive --nodelist=$SLURMD_NODENAME --output=/dev/null --wrap=true; "
            + "sleep 300")));

        Assert.Equal(ErrorCode.JobLost, failed.Code);
        Assert.Contains("PREEMPTED", failed.Message, StringComparison.Ordinal);
        Assert.True(failed.Code.IsInfrastructure() && failed.Code.IsRetryable());
    }

    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task Time_and_memory_limit_kills_get_their_own_error_codes()
    {
        // Slurm counts walltimes in minutes, but an administrator can shorten one.
        Task<ActivityOutcome.Failed> slow = _site.Fail(Orders.Single(Job(
            "scontrol update jobid=$SLURM_JOB_ID endtime=now+5; sleep 300", ("walltime", "0:01:00"))));
        Task<ActivityOutcome.Failed> greedy = _site.Fail(Orders.Single(Job(
            "head -c 300M /dev/zero | tail -c 299M > x") with
        {
            Resources = new Resources(1000, 64L << 20),
        }));

        Assert.Equal(ErrorCode.OutOfMemory, (await greedy).Code);
        if (SlurmCluster.EnforcesMemory)
        {
            Assert.Contains(
                "OUT_OF_MEMORY",
                await Cluster.RunAsync("squeue", "-h", "--states=all", "-o", "%T"),
                StringComparison.Ordinal);
        }

        Assert.Equal(ErrorCode.TimedOut, (await slow).Code);
    }

    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task The_plugin_report_lists_the_partitions()
    {
        PluginReport report = await _site.Plugin("slurm").ReportAsync(CancellationToken.None);

        Assert.Contains(
            "partition main* (up): 2 nodes of 4 cores and 2000 MiB, gpu:2, features fast, at most 1:00:00",
            report.Offers);
    }

    // MaxArraySize is 4 here.
    [RequiresTool("slurmctld", "slurmd", "slurmdbd", "mariadbd", AsRoot = true)]
    public async Task Arrays_above_the_largest_size_or_the_submit_limit_run_each_element_once()
    {
        await Task.WhenAll(RunAsync("normal", 6), RunAsync("two-jobs", 4));

        async Task RunAsync(string qos, int count)
        {
            string ran = _site.WriteOutside(qos, "");
            await _site.Succeed(Orders.Single(
                Job($"echo $SWARM_ELEMENT >> {ran}", ("qos", qos), ("elements", $"{count}"))));
            Assert.Equal(Enumerable.Range(0, count), File.ReadAllLines(ran).Select(int.Parse).Order());
        }
    }

    // The first job runs until the second reports why it is queued; then both complete.
    private async Task WaitsFor(string reason, (string, string) option)
    {
        string gate = Path.Combine(_site.Root, "gate");
        string begun = Path.Combine(_site.Root, "begun");
        Task<OutputManifest> first = _site.Succeed(Orders.Single(
            Job($"echo > {begun}; while [ ! -e {gate} ]; do sleep 0.1; done", option)));
        await Cluster.HoldsAsync(() => Task.FromResult(File.Exists(begun)), "the first one runs");
        Task<OutputManifest> second = _site.Succeed(Orders.Single(Job($"test -e {gate}", option)));
        await Cluster.HoldsAsync(
            () => Task.FromResult(second.IsCompleted || _site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen =>
                seen.Report.Note.Contains(reason, StringComparison.Ordinal))),
            "the second one waits");
        await File.WriteAllTextAsync(gate, "");

        await Task.WhenAll(first, second);
    }

    private static ActivitySpec Job(string line, params (string Name, string Value)[] options) => new()
    {
        Name = "job",
        Plugin = "slurm",
        Arguments = ["sh", "-c", line],
        Options = options.Prepend(("account", "lab42")).GroupBy(option => option.Item1)
            .ToDictionary(same => same.Key, same => same.Last().Item2),
    };
}
