using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Flux;
using Swarm.Plugins.Batch.Lsf;
using Swarm.Plugins.Batch.Pbs;
using Swarm.Plugins.Batch.Slurm;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>
/// Parsing of batch system output. The Slurm lines come from Slurm 22.05.8, except those with CODE:SIGNAL, which follow
/// the source of 23.02. For other systems, a line with a source (OWNER/REPOSITORY#ISSUE on GitHub) has the values that
/// a real installation printed, in the columns that Swarm requests; the rest follow the manuals.
/// </summary>
public sealed class BatchSystemTests
{
    private static readonly JobSpec s_job = new()
    {
        Name = "swarm-c-0-1",
        Script = "/r/job/script",
        WorkingDirectory = "/r/view/100%",
        SystemLogPath = "/r/job/%words",
        Needs = new JobRequirements
        {
            Nodes = 2,
            TasksPerNode = 4,
            CoresPerTask = 3,
            MemoryMib = 512,
            GpusPerNode = 4,
            Walltime = TimeSpan.FromSeconds(5401),
            Queue = "main",
            Account = "lab",
            IsExclusive = true,
            Flags = ["--mine"],
        },
    };

    [Theory]
    [InlineData("6|COMPLETED|None|0|v3|p|swarm-f;", "6", null, "Completed", "None", 0, "")]
    [InlineData("1|FAILED|NonZeroExitCode|1792|v1|p|swarm-a;", "1", null, "Failed", "ExitCode", 7, "NonZeroExitCode")]
    [InlineData("2|FAILED|JobLaunchFailure|9|v1|p|swarm-b;", "2", null, "Failed", "Signal", 9, "JobLaunchFailure")]
    [InlineData("5_2|PENDING|JobArrayTaskLimit|0||p|we|rd;", "5", 2, "Queued", "None", 0, "JobArrayTaskLimit")]
    [InlineData("3|CANCELLED|None|15|v2|p|swarm-c;", "3", null, "Canceled", "Canceled", 0, "")]
    [InlineData("12|RUNNING|None|0|v[1-2]|p|swarm-t;", "12", null, "Active", "None", 0, "v[1-2]")]
    [InlineData("12|TIMEOUT|TimeLimit|15|v1|p|swarm-t;", "12", null, "Failed", "TimedOut", 0, "TIMEOUT")]
    [InlineData("8|NODE_FAIL|NodeDown|0|v1|p|x;", "8", null, "Failed", "JobLost", 0, "NODE_FAIL")]
    [InlineData("8|PREEMPTED|None|0|v1|p|x;", "8", null, "Failed", "JobLost", 0, "PREEMPTED")]
    [InlineData("8|OUT_OF_MEMORY|OutOfMemory|125|v1|p|x;", "8", null, "Failed", "OutOfMemory", 0, "OUT_OF_MEMORY")]
    [InlineData("1|FAILED|NonZeroExitCode|143:0|v1|p|a;", "1", null, "Failed", "ExitCode", 143, "NonZeroExitCode")]
    [InlineData("1|FAILED|NonZeroExitCode|75:0|v1|p|a;", "1", null, "Failed", "ExitCode", 75, "NonZeroExitCode")]
    [InlineData("2|FAILED|RaisedSignal|0:9|v1|p|b;", "2", null, "Failed", "Signal", 9, "RaisedSignal")]
    [InlineData("8|REVOKED|None|0:0||p|x;", "8", null, "Active", "None", 0, "another cluster of the federation")]
    [InlineData("8|SOMETHING_NEW|None|0|v1|p|x;", "8", null, "Active", "None", 0, "v1")]
    public void Slurm(string line, string id, int? element, string state, string code, int exit, string note)
    {
        JobStatus job = Assert.Single(new SlurmSystem().ReadList(0, $"{line}\nnonsense\n\n", "")!);
        Assert.Equal((id, element), (job.Id, job.Element));
        Check(job, state, code, exit, note);
        Assert.DoesNotContain(';', job.Name);
    }

    [Theory]
    [InlineData("261871|0|DONE|-|-|-|h|a", "Completed", "None", 0, "")] // gc3pie/gc3pie#514
    [InlineData("2667165|1|RUN|-|-|-|48*s14|1485505963[1]", "Active", "None", 0, "48*s14")] // BSC-ES/autosubmit#223
    [InlineData( // DataBiosphere/toil#4321
        "101|0|EXIT|130|TERM_MEMLIMIT: job killed after reaching LSF memory usage limit|-|h|a", "Failed", "OutOfMemory",
        0, "TERM_MEMLIMIT: job killed after reaching LSF memory usage limit")]
    [InlineData( // mskcc/ridgeback, tests/test_lsf_client.py
        "101|0|PEND|-|-|New job is waiting for scheduling;|-|a", "Queued", "None", 0,
        "New job is waiting for scheduling;")]
    [InlineData( // the same
        "101|0|EXIT|-|TERM_OWNER: job killed by owner|-|h|a", "Canceled", "Canceled", 0,
        "TERM_OWNER: job killed by owner")]
    [InlineData("101|0|RUN|-|-|-|hostA:hostA:hostB|a", "Active", "None", 0, "hostA:hostB")]
    [InlineData("101|0|USUSP|-|-|-|hostA|a", "Active", "None", 0, "hostA")]
    [InlineData("101|0|ZOMBI|-|-|-|h|a", "Failed", "JobLost", 0, "ZOMBI")]
    [InlineData("101|0|EXIT|7|-|-|h|a", "Failed", "ExitCode", 7, "")]
    [InlineData("101|0|EXIT|137|-|-|h|a", "Failed", "Signal", 9, "")]
    [InlineData(
        "101|0|EXIT|140|TERM_RUNLIMIT: job killed after reaching LSF run time limit|-|h|a", "Failed", "TimedOut",
        0, "TERM_RUNLIMIT: job killed after reaching LSF run time limit")]
    [InlineData("101|0|EXIT|130|TERM_PREEMPT: job killed after preemption|-|h|a", "Failed", "JobLost", 0,
        "TERM_PREEMPT: job killed after preemption")]
    public void Lsf(string line, string state, string code, int exit, string note) =>
        Check(Assert.Single(new LsfSystem().ReadList(0, line + "\n", "")!), state, code, exit, note);

    [Theory]
    [InlineData("RUNNING", "RUN", "R", false)]
    [InlineData("SUSPENDED", "SSUSP", "S", true)]
    [InlineData("STOPPED", "USUSP", "U", true)]
    public void A_suspended_job_stays_active(string slurm, string lsf, string pbs, bool isSuspended) => Assert.All(
        [
            new SlurmSystem().ReadList(0, $"7|{slurm}|None|0|v1|p|a;\n", "")![0],
            new LsfSystem().ReadList(0, $"7|0|{lsf}|-|-|-|h|a\n", "")![0],
            new PbsSystem().ReadList(0, $"Job Id: 7.server\n    Job_Name = a\n    job_state = {pbs}\n\n", "")![0],
        ],
        job => Assert.Equal((JobState.Active, isSuspended), (job.State, job.IsSuspended)));

    [Theory]
    [InlineData( // argonne-lcf/user-guides#340
        "7", "Q;comment = Not Running: Node is in an inelig\n\tible state: down", "Queued", "None", 0,
        "Not Running: Node is in an ineligible state: down")]
    [InlineData("7", "F;Exit_status = -20", "Failed", "JobLost", 0, "")] // QutEcoacoustics/baw-server#880
    [InlineData( // the page "pbs_errors" of hpc.research.uts.edu.au
        "7", "F;Exit_status = 271;resources_used.walltime = 00:02:32;Resource_List.walltime = 00:02:00", "Failed",
        "TimedOut", 0, "")]
    [InlineData( // openpbs/openpbs#2603
        "7", "F;Variable_List = FOO1=.123,FOO2=123.,\n\tFOO3=00;Exit_status = 0", "Completed", "None", 0, "")]
    [InlineData("7", "R;exec_host = hopper-04/0*12", "Active", "None", 0, "hopper-04/0*12")]
    [InlineData("7", "F;Exit_status = 7", "Failed", "ExitCode", 7, "")]
    [InlineData("7", "F;Exit_status = 265", "Failed", "Signal", 9, "")]
    [InlineData("7", "F;Exit_status = -29", "Failed", "TimedOut", 0, "")]
    [InlineData("7", "F;Exit_status = -27", "Failed", "OutOfMemory", 0, "")]
    [InlineData("7", "F;Exit_status = 271;Resource_List.walltime = 00:02:00", "Canceled", "Canceled", 0, "")]
    [InlineData("7", "F", "Canceled", "Canceled", 0, "")]
    [InlineData("7[3]", "X;array_index = 3;Exit_status = 0", "Completed", "None", 0, "")]
    [InlineData("7[3]", "X;comment = Subjob finished;Exit_status = 0", "Failed", "None", 0, "Subjob finished")]
    [InlineData("7[3]", "X;comment = Subjob terminated", "Canceled", "Canceled", 0, "Subjob terminated")]
    public void Pbs(string id, string attributes, string state, string code, int exit, string note)
    {
        string listing = $"Job Id: {id}.server;Job_Name = swarm-a;job_state = {attributes}\n\n".Replace(";", "\n    ");
        JobStatus job = Assert.Single(new PbsSystem().ReadList(0, listing, "")!);
        Assert.Equal(id == "7" ? ("7.server", (int?)null) : ("7[].server", 3), (job.Id, job.Element));
        Check(job, state, code, exit, note);
    }

    [Theory]
    [InlineData( // flux-framework/flux-core#6653, but for the status
        "fdFmCpYwQZ5|INACTIVE|FAILED|9|node-failure|elcap8767|a", "Failed", "JobLost", 0, "node-failure")]
    [InlineData( // flux-framework/flux-core#4496
        "ƒ5R5zqyP9aw|INACTIVE|FAILED|32512|exec|corona[293-294]|a", "Failed", "ExitCode", 127, "exec")]
    [InlineData("f1|INACTIVE|FAILED|256|exec|n7|a", "Failed", "JobLost", 0, "exec")]
    [InlineData("f1|INACTIVE|FAILED|256||n7|a", "Failed", "ExitCode", 1, "")]
    [InlineData("ƒ2oMwWJ|SCHED||||||a", "Queued", "None", 0, "")]
    [InlineData("ƒ2oMwWJ|RUN||||n[0-1]|a", "Active", "None", 0, "n[0-1]")]
    [InlineData("ƒ2oMwWJ|INACTIVE|COMPLETED|0||n0|a", "Completed", "None", 0, "")]
    [InlineData("ƒ2oMwWJ|INACTIVE|FAILED|1792||n0|a", "Failed", "ExitCode", 7, "")]
    [InlineData("ƒ2oMwWJ|INACTIVE|FAILED||alloc||a", "Failed", "PluginRefused", 0, "alloc")]
    [InlineData("ƒ2oMwWJ|INACTIVE|TIMEOUT|36608|timeout|n0|a", "Failed", "TimedOut", 0, "timeout")]
    [InlineData("ƒ2oMwWJ|INACTIVE|CANCELED||cancel||a", "Canceled", "Canceled", 0, "cancel")]
    public void Flux(string line, string state, string code, int exit, string note) =>
        Check(Assert.Single(new FluxSystem().ReadList(0, line + "\n", "")!), state, code, exit, note);

    [Fact]
    public void Each_system_parses_its_ids_and_rejects_errors()
    {
        Assert.Equal("17", new SlurmSystem().ReadId(s_job, "17;cluster\n"));
        Assert.Equal("17", new LsfSystem().ReadId(s_job, "Job <17> is submitted to default queue <normal>.\n"));
        Assert.Equal("17.server", new PbsSystem().ReadId(s_job, "17.server\n"));
        Assert.Equal("f2oMwWJ", new FluxSystem().ReadId(s_job, "ƒ2oMwWJ\n"));
        Assert.All<IBatchSystem>(
            [new SlurmSystem(), new LsfSystem(), new PbsSystem(), new FluxSystem()],
            system =>
            {
                Assert.Null(system.ReadId(s_job, "error: nothing of the kind\n"));
                Assert.Null(system.ReadList(1, "", "cannot connect"));
            });
        Assert.Empty(new LsfSystem().ReadList(255, "", "No job found")!);
        Assert.Empty(new PbsSystem().ReadList(153, "", "qstat: Unknown Job Id 17.server")!);
    }

    [Fact]
    public void Each_system_maps_requirements_to_its_flags()
    {
        Assert.Equal(
            "sbatch --parsable --no-requeue --job-name=swarm-c-0-1 --chdir=/r/view/100% --output=/r/job/%%words "
            + "--open-mode=append --nodes=2 --ntasks-per-node=4 --cpus-per-task=3 --time=91 --mem=512M "
            + "--gpus-per-node=4 --partition=main --account=lab --exclusive --mine /r/job/script",
            string.Join(' ', new SlurmSystem().SubmitCommand(s_job)));
        Assert.Equal(
            "bsub -rn -J swarm-c-0-1 -cwd /r/view/100% -o /r/job/%words -n 24 -R span[ptile=12] -W 91 -M 1024MB -hl "
            + "-gpu num=4 -q main -P lab -x --mine /r/job/script",
            string.Join(' ', new LsfSystem().SubmitCommand(s_job)));
        Assert.Equal(
            "qsub -r n -N swarm-c-0-1 -j oe -o /r/job/%words -l select=2:ncpus=12:mpiprocs=4:mem=512mb:ngpus=4 "
            + "-l walltime=01:31:00 -q main -A lab -l place=scatter:excl --mine /r/job/script",
            string.Join(' ', new PbsSystem().SubmitCommand(s_job)));
        Assert.Equal(
            "flux batch --job-name=swarm-c-0-1 --output=/r/job/%words --nodes=2 --nslots=8 --cores-per-slot=3 "
            + "--gpus-per-slot=1 --time-limit=91m --queue=main --setattr=bank=lab --exclusive --mine /r/job/script",
            string.Join(' ', new FluxSystem().SubmitCommand(s_job)));
    }

    [Theory]
    [InlineData(false, null, 60, "submit", null)]
    [InlineData(false, 20, 60, "submit", "--signal=TERM@20s")]
    [InlineData(false, 600, 1, "submit", "--signal=TERM@30s")]
    [InlineData(true, 20, 60, "batch", "--signal=TERM@20s")]
    public void Flux_submits_one_task_directly_and_warns_a_job_with_a_checkpoint(
        bool hasLauncher, int? graceSeconds, int minutes, string command, string? warning)
    {
        IReadOnlyList<string> words = new FluxSystem().SubmitCommand(s_job with
        {
            Needs = new JobRequirements { Walltime = TimeSpan.FromMinutes(minutes) },
            HasLauncher = hasLauncher,
            Grace = graceSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        });

        Assert.Equal(command, words[1]);
        Assert.Equal(warning, words.FirstOrDefault(word => word.StartsWith("--signal", StringComparison.Ordinal)));
    }

    [Fact]
    public void Flux_reports_its_version_alone() =>
        Assert.Equal("0.88.0", new FluxSystem().ReadVersion("commands:    \t\t0.88.0\nlibflux-core:\t\t0.88.0\n"));

    [Theory]
    [InlineData("", false)]
    [InlineData("lab", true)]
    public void An_invalid_account_ends_only_a_job_that_names_one(string account, bool isGivenUp)
    {
        SlurmSystem slurm = new();
        JobStatus job = Assert.Single(slurm.ReadList(0, "1|PENDING|InvalidAccount|0||p|a;\n", "")!);

        Assert.Equal((false, "p"), (job.IsUnsatisfiable, job.DoubtfulQueues));
        Assert.Equal(isGivenUp, slurm.FitsNoQueue(job, new JobRequirements { Account = account }, ""));
    }

    [Theory]
    [InlineData("Q", "Can Never Run: Insufficient amount of resource: ncpus (R: 99 A: 8 T: 8)", true)]
    [InlineData("H", "job held, too many failed attempts to run", true)]
    [InlineData("Q", "Not Running: Insufficient amount of resource: ncpus (R: 8 A: 0 T: 8)", false)]
    [InlineData("H", "Job held by user", false)]
    public void Pbs_recognises_a_job_that_cannot_start(string state, string comment, bool isUnsatisfiable)
    {
        string listing = $"Job Id: 7.server\n    job_state = {state}\n    comment = {comment}\n\n";

        Assert.Equal(isUnsatisfiable, Assert.Single(new PbsSystem().ReadList(0, listing, "")!).IsUnsatisfiable);
    }

    [Fact]
    public void Pbs_does_not_replace_the_log_that_a_script_writes_itself() =>
        Assert.DoesNotContain(s_job.SystemLogPath, new PbsSystem().SubmitCommand(s_job with { WritesOwnLog = true }));

    [Fact]
    public void Elements_are_one_array()
    {
        SlurmSystem slurm = new();
        Assert.Contains("--array=0-999", slurm.SubmitCommand(s_job with { Elements = 1000 }));
        Assert.Contains("--array=0-9%3", slurm.SubmitCommand(s_job with { Elements = 10, AtOnce = 3 }));
        JobSpec ten = s_job with { Elements = 10, AtOnce = 3 };
        Assert.Contains("swarm-c-0-1[1-10]%3", new LsfSystem().SubmitCommand(ten));
        Assert.Equal(["qsub", "-r", "y", "-J", "0-9%3"], new PbsSystem().SubmitCommand(ten).Take(5));
        Assert.Equal(2, new FluxSystem().ValidateArray(ten.Needs, ten.AtOnce).Count);
    }

    [Fact]
    public void Flux_cancels_only_the_unfinished_elements_of_an_array()
    {
        FluxSystem flux = new();
        string second = flux.ReadId(s_job with { Elements = 2, Part = 1 }, "ƒC\nƒB\n")!;
        IReadOnlyList<JobStatus> listed = flux.ReadList(
            0,
            """
            ƒA|RUN||||h|swarm-c-0-1+0[1]
            ƒB|INACTIVE|COMPLETED|0||h|swarm-c-0-1+1[0]
            ƒC|SCHED|||||swarm-c-0-1+1[1]

            """,
            "")!;

        Assert.All(listed, job => Assert.Equal(s_job.Name, job.Name));
        Assert.Equal(["flux", "cancel", "fZ", "fC"], flux.CancelCommand(["fZ", second], listed));
    }

    [Theory]
    [InlineData("Cannot connect to LSF. Please wait ...", true)] // DataBiosphere/toil#3097
    [InlineData("Batch system concurrent query limit exceeded ... retrying", true)] // Ensembles/ert#1453
    [InlineData("rhel7: No such queue. Job not submitted.", false)] // equinor/ert#8774
    public void Lsf_tells_transient_errors_from_final_ones(string error, bool passes) =>
        Assert.Equal(passes, new LsfSystem().IsTransient(error));

    [Theory]
    [InlineData("Rate limit exceeded, please retry later", true)]
    [InlineData("Slurm backup controller in standby mode", true)]
    [InlineData("Message send failure", true)]
    [InlineData("Unable to create job record, try again", true)]
    [InlineData("Invalid account or account/partition combination specified", false)]
    public void Slurm_tells_transient_errors_from_final_ones(string error, bool isTransient) => Assert.Equal(
        isTransient, new SlurmSystem().IsTransient($"sbatch: error: Batch job submission failed: {error}"));

    [Fact]
    public void A_revoked_copy_does_not_hide_the_job_of_a_sibling_cluster() => Assert.Equal(
        JobState.Completed,
        new SlurmSystem().ReadList(0, "8|COMPLETED|None|0:0|v1|p|x;\n8|REVOKED|None|0:0||p|x;\n", "")![^1].State);

    [Theory]
    [InlineData("slurm", "sbatch: error: Batch job submission failed: Invalid job array specification", "Size")]
    [InlineData("slurm", "sbatch: error: MaxSubmitJobsPerAccount", "QueuedJobs")]
    [InlineData("slurm", "sbatch: error: AssocGrpSubmitJobsLimit", "QueuedJobs")]
    [InlineData("slurm", "sbatch: error: QOSMaxCpuPerJobLimit", "None")]
    [InlineData("pbs", "qsub: Array job exceeds server or queue size limit", "Size")]
    [InlineData("pbs", "qsub: would exceed queue generic's per-user limit", "QueuedJobs")]
    [InlineData("lsf", "Job array index too large. Job not submitted.", "Size")]
    [InlineData("htcondor", "Number of submitted jobs would exceed MAX_JOBS_PER_OWNER", "QueuedJobs")]
    public void A_refusal_names_its_array_limit(string system, string error, string limit) =>
        Assert.Equal(limit, BadAnswerTests.SystemOf(system).LimitIn(error).ToString());

    private static void Check(JobStatus job, string state, string code, int exit, string note) => Assert.Equal(
        (state, code, exit, note), (job.State.ToString(), job.Code.ToString(), job.ExitCode, job.Note));
}
