using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Batch.Lsf;

/// <summary>IBM Spectrum LSF, as its manual describes it; tested only against a fake.</summary>
internal sealed partial class LsfSystem : IBatchSystem
{
    private const int Columns = 8;

    private static readonly string[] s_transient =
    [
        "LSF is down", "Please wait", "cannot connect", "limit has been reached", "threshold reached", "query limit",
        "not responding", "timed out",
    ];

    /// <inheritdoc/>
    public string Name => "lsf";

    /// <inheritdoc/>
    public string Title => "LSF";

    /// <inheritdoc/>
    public IReadOnlyList<string> Tools { get; } = ["bsub", "bjobs", "bkill"];

    /// <inheritdoc/>
    public IReadOnlyList<string> VersionCommand { get; } = ["lsid"];

    /// <inheritdoc/>
    public IReadOnlyList<string>? OffersCommand { get; } =
        ["bqueues", "-noheader", "-o", "queue_name status delimiter='|'"];

    /// <inheritdoc/>
    public string ElementIndex => "$((LSB_JOBINDEX - 1))";

    /// <inheritdoc/>
    public int FirstIndex => 1;

    /// <inheritdoc/>
    public IReadOnlyList<string> Validate(JobRequirements needs) => BatchFlags.Unknown(
        Title, ("qos", needs.Qos), ("licenses", needs.Licenses));

    /// <inheritdoc/>
    public IReadOnlyList<string> SubmitCommand(JobSpec job)
    {
        JobRequirements needs = job.Needs;
        int slots = needs.TasksPerNode * needs.CoresPerTask;
        string name = job.Elements == 0 ? job.Name : $"{job.Name}[1-{job.Elements}]{job.Throttle}";
        return
        [
            "bsub", "-rn", "-J", name, "-cwd", job.WorkingDirectory, "-o", job.SystemLogPath + job.LogSuffix("%I"),
            "-n", $"{needs.Nodes * slots}", "-R", $"span[ptile={slots}]",
            .. BatchFlags.Of(
                ("-W {0}", needs.WalltimeMinutes),

                // A site enforces -M for a process, for a host or for the whole job. Only the job's total is safe with
                // all three; -hl keeps cgroup enforcement from multiplying it by the slots on a host.
                ("-M {0}MB -hl", needs.MemoryMib * needs.Nodes),
                ("-gpu num={0}", needs.GpusPerNode),
                ("-q {0}", needs.Queue),
                ("-P {0}", needs.Account),
                ("-U {0}", needs.Reservation)),
            .. needs.Constraint.Length > 0 ? ["-R", needs.Constraint] : Array.Empty<string>(),
            .. needs.IsExclusive ? ["-x"] : Array.Empty<string>(),
            .. needs.Flags,
            job.Script,
        ];
    }

    /// <inheritdoc/>
    public string? ReadId(JobSpec job, string output) => Submitted().Match(output) is { Success: true } found
        ? found.Groups[1].Value : null;

    /// <inheritdoc/>
    public bool IsTransient(string error) => BatchText.ContainsAny(error, s_transient);

    /// <inheritdoc/>
    public ArrayLimit LimitIn(string error) =>
        BatchText.ContainsAny(error, "array index too large", "array index error") ? ArrayLimit.Size
        : BatchText.ContainsAny(error, "limit has been reached", "threshold reached") ? ArrayLimit.QueuedJobs
        : ArrayLimit.None;

    /// <inheritdoc/>
    public IReadOnlyList<string> ListCommand { get; } =
    [
        "bjobs", "-a", "-noheader", "-o",
        "jobid jobindex stat exit_code exit_reason pend_reason exec_host job_name delimiter='|'",
    ];

    /// <inheritdoc/>
    public IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error) =>
        output.Trim() == "No job found" ? []
        : exitCode == 0 || BatchText.ContainsAny(error, "No job found") ? BatchText.ReadLines(output, ReadLine) : null;

    /// <inheritdoc/>
    public IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed) =>
        ["bkill", .. ids];

    /// <inheritdoc/>
    public IReadOnlyList<string> ReadOffers(string output) =>
        [.. output.Split('\n').Select(line => line.Split('|')).Where(cells => cells.Length == 2)
            .Select(cells => $"queue {cells[0]} ({cells[1]})")];

    private static JobStatus? ReadLine(string line)
    {
        string[] cells = [.. line.TrimEnd('\r').Split('|', Columns).Select(cell => cell == "-" ? "" : cell)];
        if (cells is not [{ } id, { } index, { } state, { } exit, { } whyEnded, { } whyPending, { } hosts, { } name]
            || NumberIn(id) == 0)
        {
            return null;
        }

        // Elements count from 1, and are called NAME[3].
        JobStatus job = NumberIn(index) is > 0 and int element
            ? new(id, name.Split('[')[0], JobState.Active) { Element = element - 1 }
            : new(id, name, JobState.Active);
        return state switch
        {
            "PEND" or "PROV" or "PSUSP" or "WAIT" => job with { State = JobState.Queued, Note = whyPending },
            "DONE" => job with { State = JobState.Completed },
            "EXIT" => WithExitReason(job with { State = JobState.Failed, Note = whyEnded }, NumberIn(exit)),

            // The job was killed while its host was unreachable, and stays in this state until the host returns.
            "ZOMBI" => job with { State = JobState.Failed, Code = ErrorCode.JobLost, Note = state },

            // A machine may be named once for each slot.
            _ => job with
            {
                Note = string.Join(':', hosts.Split(':').Distinct()),
                IsSuspended = state is "USUSP" or "SSUSP",
            },
        };
    }

    private static int NumberIn(string cell) =>
        int.TryParse(cell, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : 0;

    // An exit code above 128 means a signal, by the shell's convention.
    private static JobStatus WithExitReason(JobStatus job, int code) => job.Note.Split(':')[0] switch
    {
        "TERM_RUNLIMIT" or "TERM_DEADLINE" or "TERM_CPULIMIT" => job with { Code = ErrorCode.TimedOut },
        "TERM_MEMLIMIT" or "TERM_SWAP" => job with { Code = ErrorCode.OutOfMemory },
        "TERM_PREEMPT" or "TERM_ZOMBIE" or "TERM_WINDOW" or "TERM_LOAD" or "TERM_RC_RECLAIM" =>
            job with { Code = ErrorCode.JobLost },
        "TERM_OWNER" or "TERM_FORCE_OWNER" or "TERM_ADMIN" or "TERM_FORCE_ADMIN" or "TERM_BUCKET_KILL" =>
            job with { State = JobState.Canceled, Code = ErrorCode.Canceled },
        _ => code > 128
            ? job with { Code = ErrorCode.Signal, ExitCode = code - 128 }
            : job with { Code = ErrorCode.ExitCode, ExitCode = code },
    };

    [GeneratedRegex(@"Job <(\d+)> is submitted")]
    private static partial Regex Submitted();
}
