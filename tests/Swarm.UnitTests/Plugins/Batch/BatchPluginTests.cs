using System.Collections.Concurrent;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Slurm;
using Swarm.Plugins.Map;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>Failures around job submission.</summary>
public sealed class BatchPluginTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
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
    private readonly ConcurrentQueue<string> _told = [];
    private int _notes;
    private int _lostNote;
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

    public Task InitializeAsync()
    {
        _plugin.Begin(Site);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _plugin.DisposeAsync();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_job_whose_id_finds_no_room_on_the_disk_is_followed_all_the_same()
    {
        _slurm.State = "COMPLETED";
        _lostNote = 2;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job));
        Assert.Equal(["sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task An_array_that_cannot_be_submitted_whole_leaves_no_part_running()
    {
        _lostNote = 3;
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
    public async Task An_earlier_job_is_ended_before_the_next_one_although_nobody_answers_for_a_moment()
    {
        _slurm.Add(7, $"swarm-{_id.Campaign}-0-1", "RUNNING");
        _slurm.State = "COMPLETED";
        _slurm.Silences = 2;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job, attempt: 2));
        Assert.Equal(["scancel 7", "sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task A_job_that_came_and_was_canceled_during_a_slow_listing_is_ended()
    {
        await using BatchQueue queue = new(new SlurmSystem(), Site);
        List<Task<bool>> ends = [];
        _slurm.WhileListing = () =>
        {
            _slurm.WhileListing = () => { };
            _slurm.Add(7, "late", "RUNNING");
            ends.Add(queue.CancelAsync(["7"], s_patience).AsTask());
        };
        await queue.NextAsync();

        Assert.True(await Assert.Single(ends));
        Assert.Equal(["scancel 7"], _slurm.Calls);
    }

    [Fact]
    public async Task A_job_is_found_by_its_name_when_nobody_tells_its_id()
    {
        _slurm.State = "COMPLETED";
        _slurm.IsQuiet = true;

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job));
        Assert.Equal(["sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task Where_all_must_be_in_a_sandbox_nothing_reaches_out_of_it()
    {
        ActivitySpec launched = s_job with { Options = new Dictionary<string, string> { ["launcher"] = "sh evil" } };
        PluginOutcome outcome = await ExecuteAsync(launched);

        Assert.Equal(ErrorCode.CannotStart, outcome.Code);
        Assert.Empty(_slurm.Calls);
    }

    [Fact]
    public async Task Who_may_have_no_jobs_waits_for_none_to_end()
    {
        PluginOutcome outcome = await ExecuteAsync(Limited("AssocMaxSubmitJobLimit"));

        Assert.Equal(ErrorCode.PluginRefused, outcome.Code);
        Assert.Contains("AssocMaxSubmitJobLimit", outcome.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Jobs_that_wait_for_others_to_end_hold_up_none_that_has_room()
    {
        _slurm.State = "COMPLETED";
        using CancellationTokenSource enough = new();
        Task<PluginOutcome>[] waiting =
        [
            .. Enumerable.Range(1, 8).Select(
                index => ExecuteAsync(Limited("QOSGrpSubmitJobsLimit"), 1, index, enough.Token)),
        ];

        Assert.Equal(PluginOutcome.Done, await ExecuteAsync(s_job));
        Assert.All(waiting, job => Assert.False(job.IsCompleted));
        await enough.CancelAsync();
        foreach (Task<PluginOutcome> job in waiting)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => job);
        }
    }

    [Fact]
    public async Task An_array_refuses_a_table_that_would_be_taken_for_what_became_of_its_elements()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, ElementJournal.FileName), "x\n0\t64\t0\t32\tfoo\n");
        IActivityPlugin plugin = _plugin;

        Assert.Equal(ErrorCode.PluginRefused, (await plugin.PrepareAsync(ContextOf(s_array), default)).Code);
        Assert.Equal(PluginOutcome.Done, await plugin.PrepareAsync(ContextOf(s_job), default));
    }

    [Fact]
    public async Task An_array_says_why_it_waits_and_is_gone_on_with_by_the_next_process()
    {
        Assert.Equal(PluginOutcome.Done, await DieAndAttachAsync());
        Assert.Equal(["sbatch", "sbatch"], _slurm.Calls);
    }

    [Fact]
    public async Task A_part_of_an_array_is_gone_on_with_by_the_next_process_when_the_rest_was_done_before()
    {
        using (ElementJournal journal = new(_folder, 1001))
        {
            journal.Add(new ElementResult(7, 1, 0, 0, ""));
        }

        Assert.Equal(PluginOutcome.Done, await DieAndAttachAsync());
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

        Assert.Null(await DieAndAttachAsync());
        Assert.DoesNotContain(_slurm.Calls, call => call.StartsWith("scancel", StringComparison.Ordinal));
        using ElementJournal journal = new(_folder, 1001);
        Assert.Equal([1000], journal.Open);
    }

    private static ActivitySpec Elements(int count, string atOnce = "") =>
        s_job with { Options = new Dictionary<string, string> { ["elements"] = $"{count}", ["at-once"] = atOnce } };

    // The agent dies while the array is queued, and the array ends before the next process starts.
    private async Task<PluginOutcome?> DieAndAttachAsync()
    {
        using CancellationTokenSource death = new();
        Task<PluginOutcome> run = ExecuteAsync(s_array, ct: death.Token);
        while (!_told.Any(line => line.Contains("queued as job", StringComparison.Ordinal)))
        {
            await Task.Yield();
        }

        _isLeft = true;
        await death.CancelAsync();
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
            .WaitAsync(s_patience, CancellationToken.None);

    private ActivityContext ContextOf(ActivitySpec spec, int attempt = 1, int index = 0) => new()
    {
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
        Progress = new Told(_told),
        TryLeaveRunning = () => _isLeft,
        RememberAsync = (handle, _) =>
        {
            _handle = handle;
            return ++_notes == _lostNote
                ? throw new SwarmException(ErrorCode.DiskFull, "the disk is full") : ValueTask.CompletedTask;
        },
    };

    private sealed class Told(ConcurrentQueue<string> lines) : IProgress<ActivityProgress>
    {
        public void Report(ActivityProgress value) => lines.Enqueue(value.Line);
    }
}
