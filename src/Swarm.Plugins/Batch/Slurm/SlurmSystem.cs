using System.Globalization;
using Swarm.Model;

namespace Swarm.Plugins.Batch.Slurm;

/// <summary>Slurm, driven through its commands, which change less between releases than its REST API.</summary>
internal sealed class SlurmSystem : IBatchSystem
{
    private const int Columns = 7;
    private const string InvalidAccount = "InvalidAccount";
    private const string Elsewhere = "another cluster of the federation";

    private static readonly string[] s_transient =
    [
        "Unable to contact", "Socket timed out", "Connection refused", "Connection reset", "Communication connection",
        "temporarily", "MaxSubmit", "GrpSubmit", "Zero Bytes were transmitted", "Message receive failure",
        "Message send failure", "Rate limit exceeded", "standby mode", "try again", "Communication shutdown failure",
        "Connection timed out", "Transport endpoint is not connected",
    ];

    // Pending reasons that persist until an administrator changes the site. Per-job and per-node limits have names like
    // QOSMaxCpuPerJobLimit; per-user and per-account limits are temporary.
    private static readonly string[] s_unsatisfiable =
    [
        "PartitionConfig", "PartitionTimeLimit", "BadConstraints", "DependencyNeverSatisfied", "InvalidQOS",
        "AccountNotAllowed", "QOSNotAllowed", "PerJob", "PerNode", "QOSMin", "MaxMemPerLimit",
    ];

    /// <inheritdoc/>
    public string Name => "slurm";

    /// <inheritdoc/>
    public string Title => "Slurm";

    /// <inheritdoc/>
    public IReadOnlyList<string> Tools { get; } = ["sbatch", "squeue", "scancel"];

    /// <inheritdoc/>
    public IReadOnlyList<string> VersionCommand { get; } = ["sbatch", "--version"];

    /// <inheritdoc/>
    public IReadOnlyList<string>? OffersCommand { get; } =
        ["sinfo", "--noheader", "--format=%P|%a|%l|%D|%c|%m|%G|%f|%s"];

    /// <inheritdoc/>
    public string ElementIndex => "$SLURM_ARRAY_TASK_ID";

    /// <inheritdoc/>
    public IReadOnlyList<string> Validate(JobRequirements needs) => [];

    /// <inheritdoc/>
    public ArrayLimit LimitIn(string error) =>
        BatchText.ContainsAny(error, "Invalid job array specification") ? ArrayLimit.Size
        : BatchText.ContainsAny(error, "MaxSubmit", "GrpSubmit") ? ArrayLimit.QueuedJobs : ArrayLimit.None;

    /// <summary>
    /// In 22.05 and 23.02, srun does not inherit <c>--cpus-per-task</c>, so the script exports it. It does not when the
    /// launcher asks for more tasks than the job has, because they would not fit.
    /// </summary>
    public string Prologue(JobRequirements needs, IReadOnlyList<string> launcher)
    {
        int tasks = needs.Nodes * needs.TasksPerNode;
        int? ranks = MpiLaunch.TaskCountOf(launcher);
        bool usesOwnTasks = ranks is null ? launcher.Count > 0 || needs.TasksPerNode > 1 : ranks <= tasks;
        return usesOwnTasks ? "export SRUN_CPUS_PER_TASK=\"${SLURM_CPUS_PER_TASK:-1}\"\n" : "";
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> SubmitCommand(JobSpec job)
    {
        JobRequirements needs = job.Needs;
        string array = job.Elements == 0 ? "" : $"0-{job.Elements - 1}{job.Throttle}";
        return
        [
            "sbatch",
            "--parsable",
            "--no-requeue",
            $"--job-name={job.Name}",
            $"--chdir={job.WorkingDirectory}",
            $"--output={Literal(job.SystemLogPath)}{job.LogSuffix("%a")}",
            "--open-mode=append",
            $"--nodes={needs.Nodes}",
            $"--ntasks-per-node={needs.TasksPerNode}",
            $"--cpus-per-task={needs.CoresPerTask}",
            .. BatchFlags.Of(
                ("--time={0}", needs.WalltimeMinutes?.ToString(CultureInfo.InvariantCulture)),
                ("--mem={0}M", needs.MemoryMib),
                ("--gpus-per-node={0}", needs.GpusPerNode),
                ("--partition={0}", needs.Queue),
                ("--account={0}", needs.Account),
                ("--qos={0}", needs.Qos),
                ("--licenses={0}", needs.Licenses),
                ("--constraint={0}", needs.Constraint),
                ("--reservation={0}", needs.Reservation),
                ("--array={0}", array)),
            .. needs.IsExclusive ? ["--exclusive"] : Array.Empty<string>(),
            .. needs.Flags,
            job.Script,
        ];
    }

    /// <inheritdoc/>
    public string? ReadId(JobSpec job, string output)
    {
        // The last line is ID or ID;CLUSTER; the site's plugins may print lines above it.
        string id = BatchText.LastCompleteLine(output).Split(';')[0].Trim();
        return id.Length > 0 && id.All(char.IsAsciiDigit) ? id : null;
    }

    /// <inheritdoc/>
    public bool IsTransient(string error) => BatchText.ContainsAny(error, s_transient);

    /// <inheritdoc/>
    public JobRequirements? Rephrase(JobRequirements needs, string refusal) => MemoryPerCore.For(needs, refusal);

    /// <inheritdoc/>
    public bool IsUserJobLimit(string error) =>
        error.Contains("MaxSubmit", StringComparison.Ordinal)
        && !error.Contains("PerAccount", StringComparison.Ordinal);

    /// <inheritdoc/>
    public IReadOnlyList<string> ListCommand { get; } =
    [
        // Without --all, only a privileged user sees jobs in hidden partitions.
        "squeue", "--noheader", "--me", "--all", "--states=all", "--array",
        "--Format=JobArrayID:|,State:|,Reason:|,exit_code:|,NodeList:|,Partition:|,Name:;",
    ];

    /// <inheritdoc/>
    public IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error) =>
        // The last line of a job wins, so sort a revoked copy before the one that runs.
        exitCode == 0 && BatchText.ReadLines(output, ReadLine) is { } jobs
            ? [.. jobs.OrderBy(job => job.Note != Elsewhere)] : null;

    /// <inheritdoc/>
    public IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed) =>
        ["scancel", .. ids];

    /// <inheritdoc/>
    public IReadOnlyList<string> ReadOffers(string output) =>
        [.. OffersIn(output).Select(cells =>
            $"partition {cells[0]} ({cells[1]}): {cells[3]} nodes of {cells[4]} cores and {cells[5]} MiB"
            + $"{(cells[6] is "(null)" or "" ? "" : $", {cells[6]}")}"
            + $"{(cells[7] is "(null)" or "" ? "" : $", features {cells[7]}")}, at most {cells[2]}")];

    /// <inheritdoc/>
    public IReadOnlyList<QueueSize> ReadQueues(string output) => [.. OffersIn(output).Select(PartitionLimits.SizeIn)];

    /// <inheritdoc/>
    public bool FitsNoQueue(JobStatus job, JobRequirements needs, string offers) =>
        job.Note == InvalidAccount ? needs.Account.Length > 0
        : PartitionLimits.ExcludeAll(job, needs, OffersIn(offers));

    private static IEnumerable<string[]> OffersIn(string output) =>
        output.Split('\n').Select(line => line.Split('|')).Where(cells => cells.Length is 8 or 9);

    // In file names Slurm replaces %j and the like.
    private static string Literal(string path) => path.Replace("%", "%%", StringComparison.Ordinal);

    private static JobStatus? ReadLine(string line)
    {
        string[] cells = line.Split('|', Columns);
        if (cells.Length < Columns || cells[0] is not [>= '0' and <= '9', ..])
        {
            return null;
        }

        // 17, or 17_3 for an element of an array.
        string[] id = cells[0].Split('_');
        bool isElement = id.Length == 2
            && int.TryParse(id[1], NumberStyles.None, CultureInfo.InvariantCulture, out int _);
        string reason = cells[2] is "None" or "(null)" ? "" : cells[2];
        JobStatus job = new(id[0], cells[6].TrimEnd().TrimEnd(';'), JobState.Active)
        {
            Element = isElement ? int.Parse(id[1], CultureInfo.InvariantCulture) : null,
        };
        JobStatus? status = WithState(job with { Note = cells[4] }, cells[1].Trim(), reason, WaitStatusIn(cells[3]));

        // The program is missing or not executable, which may be so on only this node.
        if (status is { Code: ErrorCode.ExitCode, ExitCode: 126 or 127 } && cells[4] is [_, ..] nodes)
        {
            return status with
            {
                Remedy = $"it ran on {nodes}. If that is broken, use .With(\"flags\", \"--exclude={nodes}\")",
            };
        }

        // Slurm also gives this reason while nodes are down, so only the partition's limits can tell.
        if (status is { State: JobState.Queued, Note: PartitionLimits.NodeLimit })
        {
            return status with
            {
                DoubtfulQueues = cells[5],
                Remedy = "the partition does not allow or have that many nodes; change the option nodes or partition",
            };
        }

        // Without accounting, 23.11 also gives this reason to valid jobs, until its backfill scheduler starts them.
        if (status is { State: JobState.Queued, Note: InvalidAccount })
        {
            return status with { DoubtfulQueues = cells[5] };
        }

        // Slurm keeps one reason for all partitions of a job, which may be that of one where it need not run.
        return status is { IsUnsatisfiable: true, Note: not "DependencyNeverSatisfied" }
            && cells[5].Contains(',') ? status with { IsUnsatisfiable = false, DoubtfulQueues = cells[5] } : status;
    }

    // Up to 22.05 squeue prints the raw wait status, since 23.02 CODE:SIGNAL.
    private static int WaitStatusIn(string cell) => cell.Split(':').Select(NumberIn).ToArray() switch
    {
        [int code, int signal] => ((code & 0xff) << 8) | (signal & 0x7f),
        [int status] => status,
        _ => 0,
    };

    private static int NumberIn(string text) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out int number) ? number : 0;

    // The states are those of 'man squeue'. An unknown state counts as active until the job leaves the listing.
    private static JobStatus? WithState(JobStatus job, string state, string reason, int waitStatus) => state switch
    {
        "" => null,
        "PENDING" or "CONFIGURING" or "REQUEUED" or "REQUEUE_HOLD" or "REQUEUE_FED" or "RESV_DEL_HOLD"
            or "SPECIAL_EXIT" => job with
            {
                State = JobState.Queued,
                Note = reason,
                IsUnsatisfiable = s_unsatisfiable.Any(word => reason.Contains(word, StringComparison.Ordinal)),
            },
        "COMPLETED" => job with { State = JobState.Completed, Note = "" },
        "FAILED" => (job with { State = JobState.Failed, Note = reason }).EndedWith(waitStatus),
        "TIMEOUT" or "DEADLINE" => Failed(job, ErrorCode.TimedOut, state),
        "OUT_OF_MEMORY" => Failed(job, ErrorCode.OutOfMemory, state),
        "NODE_FAIL" or "BOOT_FAIL" or "PREEMPTED" => Failed(job, ErrorCode.JobLost, state),

        // A sibling cluster has started the job; the script's markers will show how it ends.
        "REVOKED" => job with { Note = Elsewhere },
        "CANCELLED" => job with { State = JobState.Canceled, Code = ErrorCode.Canceled, Note = reason },
        _ => job with { IsSuspended = state is "SUSPENDED" or "STOPPED" },
    };

    private static JobStatus Failed(JobStatus job, ErrorCode code, string state) =>
        job with { State = JobState.Failed, Code = code, Note = state };
}
