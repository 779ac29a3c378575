using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Batch.Pbs;

/// <summary>PBS Professional, as its manual describes it; tested only against a fake.</summary>
internal sealed partial class PbsSystem : IBatchSystem
{
    // Without ids, qstat lists all users' jobs, including those that ended weeks ago. A server without job history
    // rejects -H and -x. Its JSON is not used: one odd variable in any job makes all of it invalid (openpbs #2603).
    private const string ListOwn = """
        set -f; user=$(id -un); history=-x
        open=$(qselect -u "$user") || exit
        ended=$(qselect -H -u "$user" "-tm.gt.$(date -d '-15 minutes' +%Y%m%d%H%M)" 2>/dev/null) || history=
        [ -z "$open$ended" ] || exec qstat $history -t -f $open $ended
        """;

    private static readonly string[] s_transient =
    [
        "cannot connect", "Connection refused", "would exceed", "Maximum number of jobs", "Premature end of message",
        "Communication failure", "End of File", "timed out",
    ];

    // PBS keeps a job that fits no node in its queue, and holds one whose start has failed 21 times.
    private static readonly string[] s_unsatisfiable = ["Can Never Run", "too many failed attempts to run"];

    /// <inheritdoc/>
    public string Name => "pbs";

    /// <inheritdoc/>
    public string Title => "PBS";

    /// <inheritdoc/>
    public IReadOnlyList<string> Tools { get; } = ["qsub", "qstat", "qselect", "qdel"];

    /// <inheritdoc/>
    public IReadOnlyList<string> VersionCommand { get; } = ["qstat", "--version"];

    /// <inheritdoc/>
    public IReadOnlyList<string>? OffersCommand { get; } = ["qstat", "-Q", "-f"];

    /// <inheritdoc/>
    public string ElementIndex => "${PBS_ARRAY_INDEX:-0}";

    /// <inheritdoc/>
    public IReadOnlyList<string> Validate(JobRequirements needs) => BatchFlags.Unknown(
        Title,
        ("qos", needs.Qos),
        ("licenses", needs.Licenses),
        ("constraint", needs.Constraint),
        ("reservation", needs.Reservation));

    /// <inheritdoc/>
    public IReadOnlyList<string> SubmitCommand(JobSpec job)
    {
        JobRequirements needs = job.Needs;
        string chunk = $"select={needs.Nodes}:ncpus={needs.TasksPerNode * needs.CoresPerTask}"
            + $":mpiprocs={needs.TasksPerNode}"
            + (needs.MemoryMib > 0 ? $":mem={needs.MemoryMib}mb" : "")
            + (needs.GpusPerNode > 0 ? $":ngpus={needs.GpusPerNode}" : "");
        string? walltime = needs.WalltimeMinutes is { } minutes ? $"{minutes / 60:00}:{minutes % 60:00}:00" : null;

        // By default several chunks may share one host.
        bool scatters = needs.Nodes > 1 && !needs.Flags.Any(flag => flag.Contains("place=", StringComparison.Ordinal));
        string place = $"{(scatters ? "scatter" : "")}:{(needs.IsExclusive ? "excl" : "")}".Trim(':');

        // An array needs at least two elements and must be rerunnable; the script prevents an actual rerun.
        string[] kind = job.Elements > 1 ? ["-r", "y", "-J", $"0-{job.Elements - 1}{job.Throttle}"] : ["-r", "n"];

        // PBS delivers the output when the job has ended, in place of the file.
        string log = job.WritesOwnLog ? "/dev/null" : job.SystemLogPath + job.LogSuffix("^array_index^");
        return
        [
            "qsub", .. kind, "-N", job.Name, "-j", "oe", "-o", log, "-l", chunk,
            .. BatchFlags.Of(("-l walltime={0}", walltime), ("-q {0}", needs.Queue), ("-A {0}", needs.Account)),
            .. BatchFlags.Of(("-l place={0}", place)),
            .. needs.Flags,
            job.Script,
        ];
    }

    /// <inheritdoc/>
    public string? ReadId(JobSpec job, string output)
    {
        string last = BatchText.LastCompleteLine(output);
        return JobId().IsMatch(last) ? last : null;
    }

    /// <inheritdoc/>
    public bool IsTransient(string error) => BatchText.ContainsAny(error, s_transient);

    /// <inheritdoc/>
    public ArrayLimit LimitIn(string error) =>
        BatchText.ContainsAny(error, "Array job exceeds") ? ArrayLimit.Size
        : BatchText.ContainsAny(error, "would exceed", "Maximum number of jobs") ? ArrayLimit.QueuedJobs
        : ArrayLimit.None;

    /// <inheritdoc/>
    public IReadOnlyList<string> ListCommand { get; } = ["sh", "-c", ListOwn];

    /// <inheritdoc/>
    public IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error)
    {
        // A job purged since qselect makes qstat fail, although it still lists the others.
        bool isAnswer = exitCode == 0 || error.Contains("Unknown Job Id", StringComparison.OrdinalIgnoreCase)
            || error.Contains("Job has finished", StringComparison.OrdinalIgnoreCase);
        JobStatus[] jobs = [.. Blocks(output, "Job Id").Select(job => Read(job.Name, job.Attributes))];

        // An empty line ends each job. A finished one that is cut before its Exit_status would read as canceled.
        bool isWhole = string.IsNullOrWhiteSpace(output)
            || (jobs.Length > 0 && output.EndsWith("\n\n", StringComparison.Ordinal));
        return isAnswer && isWhole && jobs.All(job => job.Id.Length > 0) ? jobs : null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed) =>
        ["qdel", .. ids];

    /// <inheritdoc/>
    public IReadOnlyList<string> ReadOffers(string output) =>
        [.. Blocks(output, "Queue").Select(queue => $"queue {queue.Name}")];

    // The format is "KIND: NAME", then " KEY = VALUE" for each attribute; long lines continue after a tab.
    private static IEnumerable<(string Name, ILookup<string, string> Attributes)> Blocks(string output, string kind) =>
        from block in $"\n{output}".Replace("\n\t", "", StringComparison.Ordinal).Split($"\n{kind}: ").Skip(1)
        let lines = block.Split('\n', StringSplitOptions.TrimEntries)
        select (lines[0], lines.Skip(1).Select(line => line.Split(" = ", 2)).ToLookup(one => one[0], one => one[^1]));

    private static JobStatus Read(string id, ILookup<string, string> job)
    {
        // 7[3].server is an element of 7[].server.
        Match index = Index().Match(id);
        JobStatus status = new(id.Remove(index.Index, index.Length), Text(job, "Job_Name"), JobState.Active)
        {
            Element = index.Success ? int.Parse(index.Value, CultureInfo.InvariantCulture) : null,
            Note = Text(job, "comment"),
        };
        return Text(job, "job_state") switch
        {
            "Q" or "W" or "T" or "H" or "M" => status with
            {
                State = JobState.Queued,
                IsUnsatisfiable = BatchText.ContainsAny(status.Note, s_unsatisfiable),
            },
            "F" or "X" or "C" => WithExitStatus(status with { State = JobState.Failed }, job),
            var state => status with { Note = Text(job, "exec_host"), IsSuspended = state is "S" or "U" },
        };
    }

    private static JobStatus WithExitStatus(JobStatus failed, ILookup<string, string> job)
    {
        JobStatus canceled = failed with { State = JobState.Canceled, Code = ErrorCode.Canceled };
        if (failed.Element is not null && !job.Contains("array_index"))
        {
            // The element's own record is gone and these are its array's attributes; the script's markers supply the
            // rest.
            return failed.Note.EndsWith("terminated", StringComparison.Ordinal) ? canceled : failed;
        }

        // A negative status means that PBS killed or never started the job; 256 and above means a signal.
        return !int.TryParse(Text(job, "Exit_status"), CultureInfo.InvariantCulture, out int status)
            ? canceled
            : status switch
            {
                0 => failed with { State = JobState.Completed },
                -28 or -29 => failed with { Code = ErrorCode.TimedOut },
                -26 or -27 => failed with { Code = ErrorCode.OutOfMemory },
                < 0 => failed with { Code = ErrorCode.JobLost },
                256 + 15 => ExceededWalltime(job) ? failed with { Code = ErrorCode.TimedOut } : canceled,
                > 128 => failed with { Code = ErrorCode.Signal, ExitCode = status % 128 },
                _ => failed with { Code = ErrorCode.ExitCode, ExitCode = status },
            };
    }

    // Some releases kill a job that exceeds its walltime in the same way as qdel.
    private static bool ExceededWalltime(ILookup<string, string> job) =>
        SecondsIn(Text(job, "Resource_List.walltime")) is > 0 and long limit
        && SecondsIn(Text(job, "resources_used.walltime")) >= limit;

    private static long SecondsIn(string time) => time.Split(':').Aggregate(
        0L, (sum, part) => (sum * 60) + (int.TryParse(part, CultureInfo.InvariantCulture, out int more) ? more : 0));

    private static string Text(ILookup<string, string> job, string name) => job[name].FirstOrDefault("");

    [GeneratedRegex(@"(?<=\[)[0-9]{1,9}(?=\])")]
    private static partial Regex Index();

    [GeneratedRegex(@"^[0-9]+(\[\])?(\.\S+)?$")]
    private static partial Regex JobId();
}
