using System.Collections.Concurrent;
using Swarm.Agent.Workers.Allocations;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Slurm;
using Swarm.Plugins.Map;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>Failures around job submission.</summary>
public sealed class BatchPluginTests : IAsyncLifetime
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);
    private static readonly ActivitySpec s_job = new() { Name = "job", Plugin = "slurm", Arguments = ["true"] };

    // One more than Slurm gets in one array.
    private static readonly ActivitySpec s_array = s_job with
    {
        Options = new Dictionary<string, string> { ["elements"] = "1001" },
    };

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-batch-").FullName;
    private readonly ActivityId _id = new(CampaignId.New(), 0);
    private readonly FakeSlurm _slurm = new();
    private readonly BatchPlugin _plugin = new(new SlurmSystem());
    private readonly ConcurrentQueue<string> _progress = [];
    private int _handleSaves;
    private int _failingSave;
    private string _handle = "";
    private bool _isLeft;

    private PluginSite Site => new()
    {
        Agent = AgentId.Parse("alpha"),
        Folder = _folder,
        Environment = new Dictionary<string, string>(),
        Processes = _slurm,
        Time = TimeProvider.System,
    };

    public ValueTask InitializeAsync()
    {
        _plugin.Begin(Site);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _plugin.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(0, ErrorCode.None)]
    [InlineData(7, ErrorCode.ExitCode)]
    public async Task A_job_that_has_ended_before_its_limit_keeps_its_result(int exit, ErrorCode code)
    {
        Directory.CreateDirectory($"{_folder}/job0");
        await File.WriteAllTextAsync($"{_folder}/job0/ended", $"{exit}\n");

        PluginOutcome? outcome = await _plugin.AttachAsync(ContextOf(s_job), "name 1", new CancellationToken(true));

        Assert.Equal(code, outcome?.Code);
    }

    [Fact]
    public async Task A_job_is_tracked_even_if_saving_its_id_fails()
    {
        _slurm.State = "COMPLETED";
        _failingSave = 2;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job));
        Assert.Equal(["sbatch"], _slurm.Calls);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_silent_controller_is_awaited_until_the_activitys_limit()
    {
        _slurm.FailingListings = int.MaxValue;
        ActivityContext context = ContextOf(s_job with { WaitLimit = TimeSpan.FromMilliseconds(400) }, attempt: 2);

        SwarmException failure =
            await Assert.ThrowsAsync<SwarmException>(() => _plugin.ExecuteAsync(context, default).AsTask());

        Assert.Equal((ErrorCode.WaitExpired, "Slurm"), (failure.Code, failure.Facts.Wait?.Subject));
        Assert.Equal(WaitKind.BatchSystem, OlderTexts.OfNote(_progress.First()).Wait?.Kind);
    }

    [Fact]
    public async Task An_array_that_cannot_be_submitted_whole_leaves_no_part_running()
    {
        _failingSave = 3;
        SwarmException failure = await Assert.ThrowsAsync<SwarmException>(() => ExecuteAsync(s_array));

        Assert.Equal(ErrorCode.DiskFull, failure.Code);
        Assert.Equal(["sbatch", "scancel 1"], _slurm.Calls);
    }

    [Fact]
    public async Task An_array_of_which_a_part_is_refused_fails_at_once()
    {
        _slurm.Refused = 2;
        PluginOutcome outcome = await ExecuteAsync(s_array);

        Assert.Equal(ErrorCode.PluginRefused, outcome.Code);
        Assert.Equal(["sbatch", "sbatch", "scancel 1"], _slurm.Calls);
    }

    [Fact]
    public async Task An_earlier_job_is_canceled_before_the_next_despite_a_brief_outage()
    {
        _slurm.Add(7, $"swarm-{_id.Campaign}-0-1", "RUNNING");
        _slurm.State = "COMPLETED";
        _slurm.FailingListings = 2;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job, attempt: 2));
        Assert.Equal(["scancel 7", "sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task A_job_submitted_and_canceled_during_a_slow_listing_is_canceled()
    {
        await using BatchQueue queue = new(new SlurmSystem(), Site);
        List<Task<bool>> ends = [];
        _slurm.WhileListing = () =>
        {
            _slurm.WhileListing = () => { };
            _slurm.Add(7, "late", "RUNNING");
            ends.Add(queue.CancelAsync(["7"], s_timeout).AsTask());
        };
        await queue.NextAsync();

        Assert.True(await Assert.Single(ends));
        Assert.Equal(["scancel 7"], _slurm.Calls);
    }

    [Fact]
    public async Task A_job_is_found_by_name_when_sbatch_prints_no_id()
    {
        _slurm.State = "COMPLETED";
        _slurm.IsQuiet = true;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job));
        Assert.Equal(["sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task A_required_sandbox_refuses_a_launcher_that_could_escape_it()
    {
        ActivitySpec launched = s_job with { Options = new Dictionary<string, string> { ["launcher"] = "sh evil" } };
        PluginOutcome outcome = await ExecuteAsync(launched);

        Assert.Equal(ErrorCode.PluginRefused, outcome.Code);
        Assert.Empty(_slurm.Calls);
    }

    [Fact]
    public async Task A_submit_limit_with_no_jobs_queued_is_a_refusal()
    {
        PluginOutcome outcome = await ExecuteAsync(Limited("AssocMaxSubmitJobLimit"));

        Assert.Equal(ErrorCode.PluginRefused, outcome.Code);
        Assert.Contains("AssocMaxSubmitJobLimit", outcome.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Jobs_blocked_by_a_limit_do_not_block_other_jobs()
    {
        _slurm.State = "COMPLETED";
        using CancellationTokenSource cancel = new();
        Task<PluginOutcome>[] waiting =
        [
            .. Enumerable.Range(1, 8).Select(
                index => ExecuteAsync(Limited("QOSGrpSubmitJobsLimit"), 1, index, cancel.Token)),
        ];

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job));
        Assert.All(waiting, job => Assert.False(job.IsCompleted));

        // An idle allocation makes way for them.
        IReadOnlyList<PilotJob> listed = (await _plugin.PilotsAsync("", default))!;
        Assert.Contains(listed, job => !job.HasBegun && GroupRemedies.WaitsForRoom(job.Note));
        await cancel.CancelAsync();
        foreach (Task<PluginOutcome> job in waiting)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => job);
        }

        Assert.Empty((await _plugin.PilotsAsync("", default))!);
    }

    [Fact]
    public async Task An_array_refuses_a_file_that_collides_with_its_journal()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, ElementJournal.FileName), "x\n0\t64\t0\t32\tfoo\n");
        IActivityPlugin plugin = _plugin;

        Assert.Equal(ErrorCode.PluginRefused, (await plugin.PrepareAsync(ContextOf(s_array), default)).Code);
        Assert.Equal(PluginOutcome.Done, await plugin.PrepareAsync(ContextOf(s_job), default));
    }

    [Fact]
    public async Task A_queued_array_is_reattached_after_a_restart()
    {
        Assert.Equal(PluginOutcome.Done, await RestartAndAttachAsync());
        Assert.Equal(["sbatch", "sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task A_partly_finished_array_is_reattached_after_a_restart()
    {
        using (ElementJournal journal = new(_folder, 1001))
        {
            journal.Add(new ElementResult(7, 1, 0, 0, ""));
        }

        Assert.Equal(PluginOutcome.Done, await RestartAndAttachAsync());
        Assert.Equal(["sbatch"], _slurm.Calls);
        Assert.Equal(1002, File.ReadAllLines(Path.Combine(_folder, ElementJournal.FileName)).Length);
    }

    [Fact]
    public async Task An_array_above_the_submit_limit_runs_in_parts_that_wait_for_room()
    {
        _slurm.SubmitLimit = 400;
        _slurm.WhileListing = _slurm.EndAll;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(Elements(600)));
        Assert.Equal([300, 300], _slurm.Sizes);
        Assert.Equal(601, File.ReadAllLines(Path.Combine(_folder, ElementJournal.FileName)).Length);
    }

    [Fact]
    public async Task At_once_holds_across_the_parts_of_an_array()
    {
        List<int> submitted = [];
        _slurm.WhileListing = () =>
        {
            submitted.Add(_slurm.Sizes.Length);
            _slurm.EndAll();
        };

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(Elements(1001, atOnce: "50")));
        Assert.Equal([1, 1, 2], submitted.Take(3));
    }

    [Fact]
    public async Task After_a_restart_the_submitted_part_is_kept_and_only_the_rest_is_left_to_run()
    {
        _slurm.SubmitLimit = 1000;

        Assert.Null(await RestartAndAttachAsync());
        Assert.DoesNotContain(_slurm.Calls, call => call.StartsWith("scancel", StringComparison.Ordinal));
        using ElementJournal journal = new(_folder, 1001);
        Assert.Equal([1000], journal.Open);
    }

    [Fact]
    public async Task An_element_has_its_own_error_output_and_can_be_killed_for_memory()
    {
        (_slurm.Killed, _slurm.State) = (2, "COMPLETED");
        Directory.CreateDirectory(Path.Combine(_folder, "job0", "began0"));
        Directory.CreateDirectory(Path.Combine(_folder, "job0", "began1"));
        Directory.CreateDirectory(Path.Combine(_folder, "element-logs"));
        await File.WriteAllTextAsync(Path.Combine(_folder, "element-logs", "job0-0.err"), "oops\n");
        await File.WriteAllTextAsync(Path.Combine(_folder, "job0", "words1"), "error: Exceeded job memory limit\n");

        PluginOutcome outcome = await ExecuteAsync(Elements(3));

        Assert.Equal(ErrorCode.OutOfMemory, outcome.Code);
        Assert.StartsWith(
            "2 of 3 elements failed: 0 (ended by signal 9 (SIGKILL), stderr ends: oops), 1 (job 1_1 of Slurm exceeded",
            outcome.Message);
    }

    [Theory]
    [InlineData(40, "")]
    [InlineData(1001, "50")]
    public async Task An_array_is_canceled_at_the_limit_on_failures(int count, string atOnce)
    {
        _slurm.Killed = 2;
        Directory.CreateDirectory(Path.Combine(_folder, "job0", "began0"));
        Directory.CreateDirectory(Path.Combine(_folder, "job0", "began1"));
        ActivityContext context = ContextOf(Elements(count, atOnce), maxFailed: 2);

        PluginOutcome outcome = await _plugin.ExecuteAsync(context, default).AsTask().WaitAsync(s_timeout);

        Assert.EndsWith($"; StopAfterFailures canceled {count - 2} others", outcome.Message);
        Assert.Equal(["sbatch", "scancel 1"], _slurm.Calls.Distinct());
        Assert.Equal("", _handle);
    }

    [Fact]
    public async Task A_queued_array_names_idle_workers_and_when_stopped_its_unfinished_elements()
    {
        using CancellationTokenSource stop = new();
        _slurm.Reason = "Resources";
        ((IPilotHost)_plugin).SetBlocking("cpu", true);
        Task<PluginOutcome> run = ExecuteAsync(Elements(2), ct: stop.Token);
        while (!run.IsCompleted && !_progress.Any(line => line.StartsWith("queued", StringComparison.Ordinal)))
        {
            await Task.Yield();
        }

        await stop.CancelAsync();

        Assert.Contains("queued as job 1 of Slurm: Resources, while the group 'cpu' keeps idle workers", _progress);
        Assert.Equal(
            "; 2 of 2 elements had not succeeded: 0, 1",
            (await Assert.ThrowsAsync<ProgramStoppedException>(() => run)).Unfinished);
    }

    private static ActivitySpec Elements(int count, string atOnce = "") =>
        s_job with { Options = new Dictionary<string, string> { ["elements"] = $"{count}", ["at-once"] = atOnce } };

    // The agent dies while the array is queued, and the array ends before the next process starts.
    private async Task<PluginOutcome?> RestartAndAttachAsync()
    {
        using CancellationTokenSource crash = new();
        Task<PluginOutcome> run = ExecuteAsync(s_array, ct: crash.Token);
        while (!_progress.Any(line => line.Contains("queued as job", StringComparison.Ordinal)))
        {
            await Task.Yield();
        }

        _isLeft = true;
        await crash.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        _slurm.EndAll();
        await using BatchPlugin next = new(new SlurmSystem());
        next.Begin(Site);
        return await next.AttachAsync(ContextOf(s_array), _handle, CancellationToken.None);
    }

    private static ActivitySpec Limited(string limit) =>
        s_job with { Options = new Dictionary<string, string> { ["partition"] = limit } };

    private Task<PluginOutcome> ExecuteAsync(
        ActivitySpec spec, int attempt = 1, int index = 0, CancellationToken ct = default) =>
        _plugin.ExecuteAsync(ContextOf(spec, attempt, index), ct).AsTask()
            .WaitAsync(s_timeout, CancellationToken.None);

    private ActivityContext ContextOf(ActivitySpec spec, int attempt = 1, int index = 0, int maxFailed = 9) => new()
    {
        MaxFailedElements = maxFailed,
        Id = new ActivityId(_id.Campaign, index),
        Attempt = new Attempt(attempt),
        Spec = spec,
        Arguments = spec.Arguments,
        Folder = _folder,
        WorkingDirectory = _folder,
        Inputs = [],
        OutputPaths = [],
        Enclosure = new Enclosure(["in"], false) { IsRequired = true },
        Environment = new Dictionary<string, string>(),
        OutputLogPath = Path.Combine(_folder, "out"),
        ErrorLogPath = Path.Combine(_folder, "err"),
        Processes = _slurm,
        Time = TimeProvider.System,
        Progress = new ProgressRecorder(_progress),
        TryLeaveRunning = () => _isLeft,
        RememberAsync = (handle, _) =>
        {
            _handle = handle;
            return ++_handleSaves == _failingSave
                ? throw new SwarmException(ErrorCode.DiskFull, "the disk is full") : ValueTask.CompletedTask;
        },
    };

    private sealed class ProgressRecorder(ConcurrentQueue<string> lines) : IProgress<ActivityProgress>
    {
        public void Report(ActivityProgress value) => lines.Enqueue(value.Line);
    }
}
