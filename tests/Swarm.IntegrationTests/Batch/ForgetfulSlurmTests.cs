using System.Diagnostics;
using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>
/// A controller that forgets jobs or responds late or never. Scripted commands come first on PATH, and each listing
/// returns the test's next response.
/// </summary>
[Trait("Tier", "Full")]
public sealed class ForgetfulSlurmTests : IAsyncLifetime
{
    private const string Forgotten = "true";
    private const string TimesOut = "echo 'slurm_load_jobs error: Socket timed out on send/recv operation' >&2; exit 1";
    private const string Running = "echo '7|RUNNING|None|0|v1|p|n;'";

    // Slurm keeps a copy of the script; the job runs while it is listed.
    private const string RunsNow = "sh copy; " + Running;

    private readonly TempFolder _tools = new();
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _tools.Dispose();
    }

    [Theory]
    [InlineData("echo 1 > x", ErrorCode.None)]
    [InlineData("exit 7", ErrorCode.ExitCode)]
    public async Task The_result_of_a_forgotten_job_is_read_from_its_marker_files(string line, ErrorCode code)
    {
        ActivityOutcome outcome = await SiteWith(RunsNow, Forgotten).Start(Orders.Single(Job(line)));

        Assert.Equal(code, outcome is ActivityOutcome.Failed failed ? failed.Code : ErrorCode.None);
    }

    [Fact]
    public async Task A_job_forgotten_before_it_started_is_lost_and_cannot_start_later()
    {
        ActivityOutcome.Failed failed = await SiteWith(Forgotten).Fail(
            Orders.Single(Job($"touch {_tools.Below("ran")}")));

        Assert.Equal((ErrorCode.JobLost, "Slurm no longer knows job 7"), (failed.Code, failed.Message));
        Assert.InRange(Listings(), 3, int.MaxValue);
        Assert.Equal("7\n", File.ReadAllText(_tools.Below("canceled")));

        // The controller runs the job after all.
        using Process late = Process.Start("sh", _tools.Below("copy"));
        await late.WaitForExitAsync();
        Assert.NotEqual(0, late.ExitCode);
        Assert.False(File.Exists(_tools.Below("ran")));
    }

    [Fact]
    public async Task A_job_is_not_lost_while_the_controller_is_down_or_briefly_omits_it()
    {
        TestSite site = SiteWith(Forgotten, TimesOut, Forgotten, TimesOut, Running, Forgotten, RunsNow);
        OutputManifest made = await site.Succeed(Orders.Single(Job("echo 1 > x")));

        Assert.Equal(1, made.Count);
        Assert.Equal(7, Listings());
        Assert.False(File.Exists(_tools.Below("canceled")));
    }

    [Fact]
    public async Task A_job_is_not_lost_when_a_listing_times_out()
    {
        HeldTimeProvider time = new();
        _net.ProgramTime = time;
        TestSite site = SiteWith("touch hangs; exec sleep 9999", RunsNow);
        Task<OutputManifest> made = site.Succeed(Orders.Single(Job("echo 1 > x")));
        await TempFolder.WaitForFileAsync(_tools.Below("hangs"));
        await Testbed.Until.HoldsAsync(time.FireOne, TimeSpan.FromMinutes(2), "the listing has a timeout");

        await made;

        Assert.Equal(2, Listings());
        Assert.Contains(
            site.Seen.OfType<AgentInput.RunAdvanced>(),
            input => input.Report.Note.Contains("is not responding: it timed out", StringComparison.Ordinal));
        Assert.False(File.Exists(_tools.Below("canceled")));
    }

    [Fact]
    public async Task A_job_is_not_lost_while_the_listing_is_truncated()
    {
        const string Long = "printf '%9999s\\n' x; " + Running;
        Script(Long, Long, Long, Long, RunsNow);
        TestSite site = _net.Add("alpha", new ExecutionOptions { MaxLogBytes = 5000 });
        await site.Succeed(Orders.Single(Job("echo 1 > x")));

        Assert.Equal(5, Listings());
        Assert.False(File.Exists(_tools.Below("canceled")));
    }

    [Fact]
    public async Task A_job_continues_while_the_agents_disk_fails()
    {
        TestSite site = SiteWith(RunsNow);
        string inTheWay = Path.Combine(site.Folders.Plugins, "slurm.jobs");
        Directory.CreateDirectory(inTheWay);
        Task<ActivityOutcome> end = site.Start(Orders.Single(Job("echo 1 > x")));
        await Testbed.Until.HoldsAsync(
            () => end.IsCompleted || site.Seen.OfType<AgentInput.RunAdvanced>().Any(
                input => input.Report.Note.Contains("is not responding", StringComparison.Ordinal)),
            TimeSpan.FromMinutes(2),
            "the failed poll is reported");

        Directory.Delete(inTheWay);

        Assert.IsType<ActivityOutcome.Succeeded>(await end);
    }

    [Fact]
    public async Task A_job_that_does_not_end_in_time_is_canceled_until_it_has_ended()
    {
        TestSite site = SiteWith(TimesOut, Running, "touch last; echo '7|CANCELLED|None|0|v1|p|n;'");
        IPilotHost slurm = (IPilotHost)site.Plugin("slurm");

        Assert.False(await slurm.EndPilotsAsync(["7"], TimeSpan.Zero));
        await TempFolder.WaitForFileAsync(_tools.Below("last"));

        Assert.Equal(["7", "7", "7"], await File.ReadAllLinesAsync(_tools.Below("canceled")));
    }

    [Fact]
    public async Task A_job_whose_submission_reply_was_lost_is_found_by_name_and_not_resubmitted()
    {
        TestSite site = SiteWith("sh copy; echo \"7|RUNNING|None|0|v1|p|$(cat name);\"", Forgotten);
        Write("sbatch", """
            echo x >> submissions
            for script; do case $script in --job-name=*) echo "${script#*=}" > name ;; esac; done
            test $(wc -l < submissions) = 1 || { echo 8; exit; }
            cp "$script" copy
            echo 'sbatch: error: Batch job submission failed: Socket timed out on send/recv operation' >&2
            exit 1
            """);
        OutputManifest made = await site.Succeed(Orders.Single(Job("echo 1 > x")));

        Assert.Equal(1, made.Count);
        Assert.Single(File.ReadAllLines(_tools.Below("submissions")));
    }

    [Fact]
    public async Task A_job_of_an_agent_removed_from_the_view_is_neither_canceled_nor_resubmitted()
    {
        TestSite site = SiteWith($"test ! -e go || sh copy; {Running}");
        Write("sbatch", "echo x >> submissions; for script; do :; done; cp \"$script\" copy; echo 7");
        RunOrder order = Orders.Single(Job("echo 1 > x"));
        Task<ActivityOutcome> first = site.Start(order);
        await Testbed.Until.HoldsAsync(
            () => site.Seen.OfType<AgentInput.RunAdvanced>().Any(
                input => input.Report.Note.Contains("as job 7", StringComparison.Ordinal)),
            TimeSpan.FromMinutes(2),
            "the job is reported");

        site.Runner.Cancel(order.Activity, order.Attempt, "the swarm went on without this agent", leavesJobs: true);
        _tools.Write("go", "");
        OutputManifest made = await site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.False(first.IsCompleted);
        Assert.Equal(1, made.Count);
        Assert.Single(File.ReadAllLines(_tools.Below("submissions")));
        Assert.False(File.Exists(_tools.Below("canceled")));
    }

    private TestSite SiteWith(params string[] answers)
    {
        Script(answers);
        return _net.Add("alpha");
    }

    private void Script(params string[] answers)
    {
        string lines = string.Concat(answers.Select((answer, i) =>
            $"{(i < answers.Length - 1 ? $"{i + 1}" : "*")}) {answer} ;;\n"));
        Write("sbatch", "for script; do :; done; cp \"$script\" copy; echo 7");
        Write("scancel", "echo \"$@\" >> canceled");
        Write("squeue", $"echo x >> listings\ncase $(wc -l < listings) in\n{lines}esac");
        _net.Variables["PATH"] = $"{_tools.Below("")}:{Environment.GetEnvironmentVariable("PATH")}";
    }

    private void Write(string name, string script) =>
        _tools.Write(name, $"#!/bin/sh\ncd \"$(dirname \"$0\")\"\n{script}\n", executable: true);

    private int Listings() => File.ReadAllLines(_tools.Below("listings")).Length;

    private static ActivitySpec Job(string line) => new()
    {
        Name = "job",
        Plugin = "slurm",
        Arguments = ["sh", "-c", line],
        Outputs = line.EndsWith('x') ? [DataRef.Parse("x")] : [],
    };
}
