using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Flux;
using Swarm.Plugins.Batch.HTCondor;
using Swarm.Plugins.Batch.Lsf;
using Swarm.Plugins.Batch.Pbs;
using Swarm.Plugins.Batch.Slurm;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>Every batch adapter with garbage, empty, truncated and slow answers.</summary>
public sealed class BadAnswerTests : IDisposable
{
    private static readonly string[] s_garbage =
    [
        "<html>503 Service Unavailable</html>\n", "\0\u0001\ufffd\n", "||||||||||\n", "a|b|c|d|e|f|g|h\n", "[1, 2]\n",
        "{}\n", "[{\"ClusterId\": \"x\"}]\n", "failed\u001b[0m to fork\n", "502 Bad Gateway\n", new('[', 100_000),
        "Job Id: \n    job_state = F\n\n",
    ];

    private static readonly Dictionary<string, Answers> s_answers = new()
    {
        ["slurm"] = new(new SlurmSystem(), "17\n", "17|RUNNING|None|0:0|v1|p|n;\n", "17|COMPLETED|None|0:0|v1|p|n;\n"),
        ["lsf"] = new(
            new LsfSystem(), "Job <17> is submitted.\n", "17|0|RUN|-|-|-|h|n\n", "17|0|DONE|-|-|-|h|n\n"),
        ["pbs"] = new(
            new PbsSystem(),
            "17.s\n",
            "Job Id: 17.s\n    Job_Name = n\n    job_state = R\n\n",
            "Job Id: 17.s\n    Job_Name = n\n    job_state = F\n    Exit_status = 0\n\n"),
        ["flux"] = new(new FluxSystem(), "f17\n", "f17|RUN||||h|n\n", "f17|INACTIVE|COMPLETED|0||h|n\n"),
        ["htcondor"] = new(
            new HTCondorSystem(),
            "17.0 - 17.0\n",
            """[{"ClusterId": 17, "ProcId": 0, "SwarmJob": "n", "JobStatus": 2}]""",
            """[{"ClusterId": 17, "ProcId": 0, "SwarmJob": "n", "JobStatus": 4, "ExitCode": 0}]"""),
    };

    private static readonly ActivitySpec s_activity = new() { Name = "job", Plugin = "batch", Arguments = ["true"] };

    private static readonly JobSpec s_job =
        new()
        {
            Name = "n",
            Script = "/s",
            WorkingDirectory = "/w",
            SystemLogPath = "/o",
            Needs = new JobRequirements()
        };

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-batch-").FullName;

    public static TheoryData<string> Systems => [.. s_answers.Keys];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Every_built_in_batch_system_is_covered() => Assert.Equal(
        BuiltInPlugins.All().OfType<BatchPlugin>().Select(plugin => plugin.Name).Order(), s_answers.Keys.Order());

    [Theory]
    [MemberData(nameof(Systems))]
    public void Garbage_parses_as_no_listing_id_or_offer(string name) => Assert.All(s_garbage, text =>
    {
        IBatchSystem system = SystemOf(name);
        Assert.Null(system.ReadList(0, text, ""));
        Assert.Null(system.ReadList(1, "", text));
        Assert.Null(system.ReadId(s_job, text));
        Assert.InRange(system.ReadOffers(text).Count, 0, 1);
    });

    [Theory]
    [MemberData(nameof(Systems))]
    public void A_truncated_answer_never_gives_a_wrong_id_or_state(string name)
    {
        (IBatchSystem system, string submitted, _, string completed) = s_answers[name];
        string?[] ids = [null, system.ReadId(s_job, submitted)];

        Assert.NotNull(ids[1]);
        Assert.Equal(JobState.Completed, Assert.Single(system.ReadList(0, completed, "")!).State);
        Assert.All(Prefixes(submitted), cut => Assert.Contains(system.ReadId(s_job, cut), ids));
        Assert.All(Prefixes(completed), cut => Assert.Null(system.ReadList(0, cut, "")));
    }

    [Theory]
    [MemberData(nameof(Systems))]
    public async Task A_job_survives_bad_listings(string name)
    {
        Answers answers = s_answers[name];
        Commands commands = new(answers, Printed(answers.Submitted), [.. Bad(answers), Printed(answers.Completed)]);
        await using BatchPlugin plugin = Begin(answers, commands);

        Assert.Equal(PluginOutcome.Done, await plugin.ExecuteAsync(ContextOf(commands), default));
        Assert.Equal((1, 0, 0), (commands.Submissions, commands.Cancels, commands.Listings.Count));
    }

    [Theory]
    [MemberData(nameof(Systems))]
    public async Task A_pilot_survives_bad_listings(string name)
    {
        Answers answers = s_answers[name];
        Commands commands = new(answers, Printed(answers.Submitted), [.. Bad(answers), Printed(answers.Running)]);
        await using BatchPlugin plugin = Begin(answers, commands);
        string id = await plugin.SubmitPilotAsync(new PilotOrder("n", "/s", s_activity), _ => { }, default);
        while (commands.Listings.Count > 0)
        {
            IReadOnlyList<PilotJob>? pilots = await plugin.PilotsAsync("n", default);
            Assert.True(pilots is null || Assert.Single(pilots).Id == id);
        }
    }

    [Theory]
    [MemberData(nameof(Systems))]
    public async Task A_submission_with_a_bad_answer_is_found_by_its_name(string name)
    {
        Answers answers = s_answers[name];
        ProcessResult[] replies =
        [
            Printed(""), Printed(s_garbage[0]), Printed(answers.Submitted[..1]),
            new(ProcessEnd.TimedOut, 9, "", ""), new(ProcessEnd.Signaled, 9, "", ""),
        ];
        foreach (ProcessResult reply in replies)
        {
            Commands commands = new(answers, reply, [Printed(s_garbage[0]), Printed(answers.Running)]);
            await using BatchPlugin plugin = Begin(answers, commands);
            string id = await plugin.SubmitPilotAsync(new PilotOrder("n", "/s", s_activity), _ => { }, default);

            Assert.Equal((answers.System.ReadId(s_job, answers.Submitted), 1), (id, commands.Submissions));
        }
    }

    internal static IBatchSystem SystemOf(string name) => s_answers[name].System;

    private static IEnumerable<string> Prefixes(string text) =>
        Enumerable.Range(1, text.Length - 1).Select(length => text[..length]);

    // An empty listing is also what a system without jobs prints, so only a few in a row are tolerated.
    private static IEnumerable<ProcessResult> Bad(Answers answers) =>
    [
        Printed(""), Printed(answers.Running), Printed(""), Printed(""), .. s_garbage.Select(Printed),
        .. Prefixes(answers.Completed).Select(Printed),
        .. Enumerable.Repeat(new ProcessResult(ProcessEnd.TimedOut, 9, "", ""), 10),
        .. Enumerable.Repeat(new ProcessResult(ProcessEnd.Exited, 1, "", ""), 10),
    ];

    private static ProcessResult Printed(string output) => new(ProcessEnd.Exited, 0, output, "");

    private BatchPlugin Begin(Answers answers, Commands commands)
    {
        BatchPlugin plugin = new(answers.System);
        plugin.Begin(new PluginSite
        {
            Agent = AgentId.Parse("alpha"),
            Folder = _folder,
            Environment = new Dictionary<string, string>(),
            Processes = commands,
            Time = new ShortPauses(),
        });
        return plugin;
    }

    private ActivityContext ContextOf(Commands commands) => new()
    {
        Id = new ActivityId(CampaignId.New(), 0),
        Attempt = Attempt.First,
        Spec = s_activity,
        Arguments = s_activity.Arguments,
        Folder = _folder,
        WorkingDirectory = _folder,
        Inputs = [],
        OutputPaths = [],
        Environment = new Dictionary<string, string>(),
        OutputLogPath = Path.Combine(_folder, "out"),
        ErrorLogPath = Path.Combine(_folder, "err"),
        Processes = commands,
        Time = TimeProvider.System,
        Progress = new Progress<ActivityProgress>(),
        RememberAsync = (_, _) => ValueTask.CompletedTask,
    };

    private sealed record Answers(IBatchSystem System, string Submitted, string Running, string Completed);

    /// <summary>A clock whose timers fire at once, so that the pauses between listings cost nothing.</summary>
    private sealed class ShortPauses : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }

    /// <summary>Gives the listings in order, and repeats the last one.</summary>
    private sealed class Commands(Answers answers, ProcessResult submitted, ProcessResult[] listings) : IProcessRunner
    {
        internal Queue<ProcessResult> Listings { get; } = new(listings);

        internal int Submissions { get; private set; }

        internal int Cancels { get; private set; }

        public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
        {
            if (process.OutputPath is { } path)
            {
                ProcessResult listing = Listings.TryDequeue(out ProcessResult? next) ? next : listings[^1];
                await File.WriteAllTextAsync(path, listing.OutputTail, cancellationToken);
                return listing;
            }

            IReadOnlyList<string> cancel = answers.System.CancelCommand([], []);
            bool isCancel = process.Arguments.Prepend(process.FileName).Take(cancel.Count).SequenceEqual(cancel);
            Cancels += isCancel ? 1 : 0;
            Submissions += isCancel ? 0 : 1;
            return submitted;
        }
    }
}
