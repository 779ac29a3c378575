using Swarm.Agent.Advising;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Flux;
using Swarm.Plugins.Batch.HTCondor;
using Swarm.Plugins.Batch.Lsf;
using Swarm.Plugins.Batch.Pbs;
using Swarm.Plugins.Batch.Slurm;
using Swarm.Plugins.Movers;
using Swarm.Plugins.Program;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>What other programs print: batch systems, job scripts, rsync, plugins and language models.</summary>
public sealed class AnswerProperties
{
    private static readonly Dictionary<string, (IBatchSystem System, string[] Answers)> s_systems = new()
    {
        ["slurm"] = (new SlurmSystem(),
        [
            "17;cluster\n",
            "17|RUNNING|None|0:0|v1|p|n;\n18_3|FAILED|RaisedSignal|0:9|v1|p|b;\n19_[1-4%2]|PENDING|None|0||p|c;\n",
        ]),
        ["lsf"] = (new LsfSystem(),
        [
            "Job <17> is submitted.\n", "17|0|DONE|-|-|-|h|n\n18|2|EXIT|140|TERM_RUNLIMIT: killed|-|h|a[2]\n",
        ]),
        ["pbs"] = (new PbsSystem(),
        [
            "17[].s\n",
            "Job Id: 17[3].s\n    Job_Name = n\n    job_state = X\n    array_index = 3\n    Exit_status = 271\n\n",
        ]),
        ["flux"] = (new FluxSystem(), ["f17\n", "f17|RUN||||h|n+0[1]\nf18|INACTIVE|FAILED|1792||h|n\n"]),
        ["htcondor"] = (new HTCondorSystem(),
        [
            "17.0 - 17.0\n",
            """[{"ClusterId": 17, "ProcId": 0, "SwarmJob": "n", "JobStatus": 4, "ExitCode": 0}]""",
            """[{"ClusterId": 7, "ProcId": 2, "JobStatus": 5, "HoldReasonCode": 34, "HoldReason": "memory"}]""",
        ]),
    };

    public static TheoryData<string> Systems => [.. s_systems.Keys];

    [Theory]
    [MemberData(nameof(Systems))]
    public async Task A_batch_system_s_answer_gives_jobs_or_nothing(string name)
    {
        (IBatchSystem system, string[] answers) = s_systems[name];
        JobSpec job =
            new() { Name = "n", Script = "/s", WorkingDirectory = "/w", SystemLogPath = "/o", Needs = new() };

        await Fuzz.CheckAsync($"Batch-{name}", 500, Mutations.OfText(answers), text =>
        {
            Assert.NotEqual("", system.ReadId(job, text));
            Assert.DoesNotContain(null, system.ReadOffers(text));
            IReadOnlyList<JobStatus>? jobs = system.ReadList(0, text, "");
            Assert.DoesNotContain(jobs ?? [], one => one.Id.Length == 0);
            return jobs?.Count > 0;
        });
    }

    [Fact]
    public Task A_job_s_exit_record_gives_a_code_or_nothing() =>
        Fuzz.CheckAsync("JobExitRecord", 1000, Mutations.OfText("peak:12\n1m2.5s 0m0.25s\n137\n"), text =>
        {
            JobExitRecord? record = JobExitRecord.Read(text);
            Assert.False(record?.Code < 0);
            return record is not null;
        });

    [Fact]
    public Task An_rsync_listing_gives_files_or_is_refused() => Fuzz.CheckAsync(
        "RsyncListing",
        1000,
        Mutations.OfText("drwxr-xr-x    4096 2026/01/02 03:04:05 d\n-rwxr-xr-x   12 2026/01/02 03:04:05 d/a b\n"),
        text => Fuzz.Accepts<SwarmException>(() => RsyncListing.Read(text.Split('\n'), DateTimeOffset.UnixEpoch)));

    [Fact]
    public Task A_line_of_a_plugin_program_is_a_response_or_not() => Fuzz.CheckAsync(
        "ProgramResponse",
        1000,
        Mutations.OfText("""{"done": true, "fraction": 0.5, "offers": ["a"], "sizeBytes": 7, "failed": "x"}"""),
        text => ProgramResponse.Read(text) is not null);

    [Fact]
    public async Task A_model_s_answer_gives_advice_or_is_refused()
    {
        QueueSnapshot.Work work = new(new ActivityId(CampaignId.Parse("c"), 0), "a", "a", "ann", new(), null, 0);
        QueueSnapshot queue = new(7, "short waits", [], [work], 1, []);

        await Fuzz.CheckAsync(
            "AdviceParser",
            1000,
            Mutations.OfText("""{a}</think>{"decisions": [{"id": 1, "action": "start", "reason": "fits"}]}"""),
            text => Fuzz.Accepts<FormatException>(() => AdviceParser.Parse(text, queue, reason => reason)));
    }
}
