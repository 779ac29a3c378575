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
    public async Task The_limit_of_a_suspended_job_is_left_to_the_batch_system_if_that_has_the_same()
    {
        Assert.IsType<ActivityOutcome.Succeeded>(await RunSuspendedAsync(600));
        Assert.Matches(
            "limit of 590 s, which includes a suspension.*walltime",
            Assert.IsType<ActivityOutcome.Failed>(await RunSuspendedAsync(590)).Message);
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_goes_on_that_was_suspended_beyond_its_limit_while_its_agent_was_away()
    {
        RunOrder order = Job("while [ ! -e ../../go ]; do sleep 0.1; done", 600);
        string folder = await DetachAsync(order);
        string began = $"{folder}/job0/began";
        Directory.SetLastWriteTimeUtc(began, Directory.GetLastWriteTimeUtc(began).AddHours(-2));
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
        RunOrder order = Job("while [ ! -e ../../go ]; do sleep 0.1; done", 590);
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
        RunOrder order = Job("sleep 3000", 2990);
        string began = $"{await DetachAsync(order)}/job0/began";
        Directory.SetLastWriteTimeUtc(began, Directory.GetLastWriteTimeUtc(began).AddHours(-2));

        Assert.Equal(ErrorCode.TimedOut, (await _site.Fail(order with { Attempt = new Attempt(2) })).Code);
        await EarlierJobsAreGoneAsync();
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_job_that_was_killed_while_its_agent_was_away_has_not_timed_out()
    {
        RunOrder order = Job("sleep 3000", 2990);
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

    private async Task<ActivityOutcome> RunSuspendedAsync(int limitSeconds)
    {
        string gate = Path.Combine(_site.Root, "gate");
        Task<ActivityOutcome> run = _site.Start(Job(
            $"echo $SLURM_JOB_ID >{gate}.new; mv {gate}.new {gate}; while [ -e {gate} ]; do sleep 0.1; done; "
            + "touch -d '-2 hours' ../../job0/began",
            limitSeconds));
        await Cluster.HoldsAsync(() => Task.FromResult(File.Exists(gate)), "it runs");
        string job = _site.Read("gate").Trim();

        await Cluster.RunAsync("scontrol", "suspend", job);
        await Cluster.HoldsAsync(
            () => Task.FromResult(_site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen =>
                seen.Report.Note.StartsWith($"suspended as job {job}", StringComparison.Ordinal))),
            "the suspension is reported");
        await Cluster.RunAsync("scontrol", "resume", job);
        File.Delete(gate);
        return await run;
    }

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
