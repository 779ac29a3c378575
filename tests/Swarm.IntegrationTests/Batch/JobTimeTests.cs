using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>The times of jobs on a real cluster, whatever the poll interval.</summary>
[Trait("Tier", "Full")]
public sealed class JobTimeTests(SlurmFixture slurm) : SlurmTestBase(slurm), IClassFixture<SlurmFixture>
{
    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_that_overran_and_ended_unseen_has_timed_out()
    {
        const string Line = "[ $SWARM_ATTEMPT = 2 ] || touch -d '-2 hours' ../../job0/began$SWARM_ELEMENT";
        foreach (RunOrder order in (RunOrder[])[Job(Line, 600), Job(Line, 600, ("elements", "2"))])
        {
            Assert.Equal(ErrorCode.TimedOut, (await _site.Fail(order)).Code);
            await _site.Succeed(order with { Attempt = new Attempt(2) });
        }
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_is_stopped_at_its_limit_between_polls()
    {
        TestSite site = _net.Add("beta", new ExecutionOptions { BatchPollInterval = TimeSpan.FromDays(1) });

        ActivityOutcome.Failed failed = await site.Fail(Job("sleep 300", 2, ("flags", "--begin=now+4")));

        Assert.Equal((ErrorCode.TimedOut, "ran longer than its limit of 2 s"), (failed.Code, failed.Message));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_suspension_counts_neither_against_the_limit_nor_as_run_time()
    {
        // Each job suspends itself, so that a slow test does not use up its time.
        string gate = Path.Combine(_site.Root, "gate");
        string line = $"SLURM_CONF={Cluster.Configuration} scontrol suspend $SLURM_JOB_ID; "
            + $"until [ -e {gate} ]; do sleep 0.1; done";
        TestSite site = _net.Add("beta", new ExecutionOptions { BatchPollInterval = TimeSpan.FromSeconds(1) });
        Task<ActivityOutcome>[] runs =
            [site.Start(Job(line, 20, ("elements", "1"))), site.Start(Job($"{line}; sleep 600", 20))];

        await Cluster.HoldsAsync(
            () => Task.FromResult(site.Seen.OfType<AgentInput.RunAdvanced>().Select(seen => seen.Report)
                .Where(one => one.State == ActivityState.StagingIn && one.Note.StartsWith("suspended as job"))
                .DistinctBy(one => one.Activity).Count() == 2),
            "both limits have elapsed");
        await File.WriteAllTextAsync(gate, "");
        await Cluster.RunAsync("scontrol", "resume", string.Join(',', await Cluster.JobsAsync()));

        Assert.InRange(Assert.IsType<ActivityOutcome.Succeeded>(await runs[0]).Figures.RunMicros, 1, 19_000_000);
        Assert.StartsWith(
            "ran longer than its limit of 20 s", Assert.IsType<ActivityOutcome.Failed>(await runs[1]).Message);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_killed_job_has_not_run_while_it_was_suspended()
    {
        RunOrder order = Job("sleep 3000", 600);
        string marks = $"{await DetachAsync(order)}/job0";
        Directory.SetLastWriteTimeUtc($"{marks}/began", Directory.GetLastWriteTimeUtc($"{marks}/began").AddHours(-3));
        await File.WriteAllTextAsync($"{marks}/suspended", "7200 100000\n");

        ActivityOutcome.Failed failed = await _site.Fail(order with { Attempt = new Attempt(2) });

        Assert.Equal(ErrorCode.TimedOut, failed.Code);
        Assert.Equal(1, failed.Figures.RunMicros / 3.6e9, 0.1);
        await EarlierJobsAreGoneAsync();
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_goes_on_that_was_suspended_beyond_its_limit_while_its_agent_was_away()
    {
        RunOrder order = Job("while [ ! -e ../../go ]; do sleep 0.1; done", 20, ("walltime", "1:00:00"));
        await EarlierJobsAreGoneAsync();
        string folder = await DetachAsync(order);
        string job = Assert.Single(await Cluster.JobsAsync());
        await Cluster.RunAsync("scontrol", "suspend", job);
        DateTime due = Directory.GetLastWriteTimeUtc($"{folder}/job0/began").AddSeconds(21);
        await Cluster.HoldsAsync(() => Task.FromResult(TimeProvider.System.GetUtcNow() > due), "the limit is over");
        await Cluster.RunAsync("scontrol", "resume", job);
        RunReport[] Reports() => [.. _site.Seen.OfType<AgentInput.RunAdvanced>().Select(seen => seen.Report)
            .Where(report => report.Attempt.Number == 2 && report.Note.StartsWith("running as"))];

        Task<ActivityOutcome> run = _site.Start(order with { Attempt = new Attempt(2) });
        await Cluster.HoldsAsync(() => Task.FromResult(Reports().Length > 0), "it is followed again");
        await File.WriteAllTextAsync($"{folder}/go", "");

        Assert.IsType<ActivityOutcome.Succeeded>(await run);
        Assert.All(Reports(), report => Assert.Equal(ActivityState.StagingIn, report.State));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_that_ended_in_time_while_its_agent_was_away_succeeds_with_its_real_times()
    {
        RunOrder order = Job("while [ ! -e ../../go ]; do sleep 0.1; done", 600);
        string folder = await DetachAsync(order);
        await File.WriteAllTextAsync($"{folder}/go", "");
        await EarlierJobsAreGoneAsync();
        DateTime end = File.GetLastWriteTimeUtc($"{folder}/job0/ended").AddHours(-2);
        File.SetLastWriteTimeUtc($"{folder}/job0/ended", end);
        Directory.SetLastWriteTimeUtc($"{folder}/job0/began", end.AddSeconds(-5));

        ActivityOutcome outcome = await _site.Start(order with { Attempt = new Attempt(2) });

        RunFigures figures = Assert.IsType<ActivityOutcome.Succeeded>(outcome).Figures;
        Assert.Equal(5_000_000, figures.RunMicros);
        Assert.Equal(2, figures.KeepMicros / 3.6e9, 0.1);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Reattaching_does_not_restart_the_limit()
    {
        RunOrder order = Job("sleep 3000", 3000);
        string began = $"{await DetachAsync(order)}/job0/began";
        Directory.SetLastWriteTimeUtc(began, Directory.GetLastWriteTimeUtc(began).AddHours(-2));

        Assert.Equal(ErrorCode.TimedOut, (await _site.Fail(order with { Attempt = new Attempt(2) })).Code);
        await EarlierJobsAreGoneAsync();
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_that_was_killed_while_its_agent_was_away_has_not_timed_out()
    {
        RunOrder order = Job("sleep 3000", 3000);
        string began = $"{await DetachAsync(order)}/job0/began";
        await Cluster.RunAsync("scancel", await Cluster.JobsAsync());
        await EarlierJobsAreGoneAsync();

        // A job that is killed with its node records no end.
        await File.WriteAllTextAsync($"{began}/../ended", "");
        Directory.SetLastWriteTimeUtc(began, Directory.GetLastWriteTimeUtc(began).AddHours(-2));

        Assert.Equal(ErrorCode.Canceled, (await _site.Fail(order with { Attempt = new Attempt(2) })).Code);
    }

    private static RunOrder Job(string line, int limitSeconds, params (string, string)[] options) =>
        Orders.Single(Orders.Spec("slurm", ["sh", "-c", line], "x", options) with
        {
            Outputs = [],
            TimeLimit = TimeSpan.FromSeconds(limitSeconds),
        });

    // Leaves a job running without its attempt, and returns its folder.
    private async Task<string> DetachAsync(RunOrder order)
    {
        _ = _site.Start(order);
        string folder = _site.Folders.Run(order.Activity, order.Attempt);
        await Cluster.HoldsAsync(
            () => Task.FromResult(Directory.Exists($"{folder}/job0/began")
                && _site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen => seen.Report.State == ActivityState.Running)),
            "it runs");
        _site.Runner.Cancel(order.Activity, order.Attempt, "the agent is gone", leavesJobs: true);
        return folder;
    }
}
