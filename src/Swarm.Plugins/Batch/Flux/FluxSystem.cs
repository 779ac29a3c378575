using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Batch.Flux;

/// <summary>Flux, as flux-core 0.88.0 behaves; the tests use a fake.</summary>
/// <remarks>
/// Flux has no arrays, but can submit many copies of a job at once. They are named <c>NAME+PART[PLACE]</c>, and
/// <c>NAME+PART</c> serves as the id of the whole set.
/// </remarks>
internal sealed partial class FluxSystem : IBatchSystem
{
    private const int Columns = 7;

    // The wait status of a job script that SIGTERM has stopped.
    private const int Terminated = (JobSignals.ExitCodeBase + 15) << 8;

    // 'flux batch' follows SIGTERM with SIGHUP after a second, which would end the grace period. It ends the job after
    // five, and programs that ignore SIGHUP would outlive that.
    private const string OutlastHangUp = """
        swarm_heed=${swarm_heed:+$swarm_heed --ignore-signal=HUP}
        swarm_on_stop() {
          [ $1 = 1 ] || return
          for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do swarm_find; [ "$swarm_found" ] || return; swarm_pause; done
          kill -9 $swarm_found
        }

        """;

    /// <inheritdoc/>
    public string Name => "flux";

    /// <inheritdoc/>
    public string Title => "Flux";

    /// <inheritdoc/>
    public IReadOnlyList<string> Tools { get; } = ["flux"];

    /// <inheritdoc/>
    public IReadOnlyList<string> VersionCommand { get; } = ["flux", "--version"];

    /// <inheritdoc/>
    public IReadOnlyList<string>? OffersCommand => null;

    /// <inheritdoc/>
    public string ElementIndex => "$FLUX_JOB_CC";

    /// <summary>The first line is <c>commands:</c>, then tabs and the version.</summary>
    public string ReadVersion(string output) => output.Split('\n')[0].Split(':')[^1].Trim();

    /// <inheritdoc/>
    public string Prologue(JobRequirements needs, IReadOnlyList<string> launcher) =>
        NeedsInstance(needs, launcher.Count > 0) ? OutlastHangUp : "";

    /// <inheritdoc/>
    public IReadOnlyList<string> Validate(JobRequirements needs) => BatchFlags.Unknown(
        Title, ("qos", needs.Qos), ("licenses", needs.Licenses), ("reservation", needs.Reservation));

    /// <inheritdoc/>
    public IReadOnlyList<string> ValidateArray(JobRequirements needs, int atOnce) =>
    [
        .. atOnce > 0 ? ["Flux cannot limit concurrent elements; remove the option at-once"] : Array.Empty<string>(),
        .. needs.Nodes * needs.TasksPerNode > 1
            ? ["with Flux an element is one task on one machine; use one activity per element"] : Array.Empty<string>(),
    ];

    /// <inheritdoc/>
    public IReadOnlyList<string> SubmitCommand(JobSpec job)
    {
        JobRequirements needs = job.Needs;
        bool isInstance = job.Elements == 0 && NeedsInstance(needs, job.HasLauncher);
        string unit = isInstance ? "slot" : "task";

        // The walltime itself sends SIGALRM, which no program expects.
        double halfSeconds = (needs.WalltimeMinutes ?? int.MaxValue) * 30.0;
        int warning = job.Grace is { } grace ? (int)Math.Clamp(Math.Ceiling(grace.TotalSeconds), 1, halfSeconds) : 0;

        // A range of one is refused.
        string places = job.Elements > 1 ? $"0-{job.Elements - 1}" : "0";
        string[] kind = job.Elements == 0
            ? [isInstance ? "batch" : "submit", $"--job-name={job.Name}"]
            : ["submit", $"--cc={places}", $"--job-name={ArrayOf(job)}[{{cc}}]"];
        return
        [
            "flux", .. kind, $"--output={job.SystemLogPath}{job.LogSuffix("{cc}")}",
            $"--nodes={needs.Nodes}", $"--n{unit}s={needs.Nodes * needs.TasksPerNode}",
            $"--cores-per-{unit}={needs.CoresPerTask}",
            .. BatchFlags.Of(
                ($"--gpus-per-{unit}={{0}}", (needs.GpusPerNode + needs.TasksPerNode - 1) / needs.TasksPerNode),
                ("--time-limit={0}m", needs.WalltimeMinutes),
                ("--signal=TERM@{0}s", warning),
                ("--queue={0}", needs.Queue),
                ("--setattr=bank={0}", needs.Account),
                ("--requires={0}", needs.Constraint)),
            .. needs.IsExclusive ? ["--exclusive"] : Array.Empty<string>(),
            .. needs.Flags,
            job.Script,
        ];
    }

    /// <inheritdoc/>
    public string? ReadId(JobSpec job, string output)
    {
        string last = BatchText.LastCompleteLine(output);
        bool isId = JobId().IsMatch(last);
        return !isId ? null : job.Elements > 0 ? ArrayOf(job) : NormalizeId(last);
    }

    /// <inheritdoc/>
    public bool IsTransient(string error) => BatchText.ContainsAny(
        error, "Unable to connect", "Connection refused", "Connection reset", "timed out", "temporarily");

    /// <inheritdoc/>
    public IReadOnlyList<string> ListCommand { get; } =
    [
        "flux", "jobs", "-a", "-n", "--count=100000", "-o",
        "{id.f58}|{state}|{result}|{waitstatus}|{exception.type}|{nodelist}|{name}",
    ];

    /// <inheritdoc/>
    public IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error) =>
        exitCode == 0 ? BatchText.ReadLines(output, ReadLine) : null;

    /// <inheritdoc/>
    public IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed) =>
    [
        "flux", "cancel", .. ids.Where(id => !id.Contains('+', StringComparison.Ordinal)),
        .. listed.Where(job => !job.IsFinal && ids.Contains(job.Id)).Select(job => job.ElementId).OfType<string>(),
    ];

    /// <inheritdoc/>
    public IReadOnlyList<string> ReadOffers(string output) => [];

    // 'flux submit' gives the longer grace period, but would run the script once for each task, and a launcher in it
    // would submit another job.
    private static bool NeedsInstance(JobRequirements needs, bool hasLauncher) =>
        hasLauncher || needs.Nodes * needs.TasksPerNode > 1;

    private static string ArrayOf(JobSpec job) => $"{job.Name}+{job.Part}";

    // Which of the two letters is printed depends on the locale; both are understood.
    private static string NormalizeId(string id) => id.Replace('ƒ', 'f');

    private static JobStatus? ReadLine(string line)
    {
        string[] cells = line.Split('|', Columns);
        if (cells.Length < Columns || !JobId().IsMatch(cells[0].Trim()))
        {
            return null;
        }

        JobStatus job = new(NormalizeId(cells[0].Trim()), cells[6].TrimEnd(), JobState.Active) { Note = cells[5] };
        if (Copy().Match(job.Name) is { Success: true } copy)
        {
            job = job with
            {
                Id = copy.Groups["array"].Value,
                Name = copy.Groups["name"].Value,
                Element = int.Parse(copy.Groups["place"].Value, CultureInfo.InvariantCulture),
                ElementId = job.Id,
            };
        }

        return cells[1] switch
        {
            "NEW" or "DEPEND" or "PRIORITY" or "SCHED" => job with { State = JobState.Queued, Note = "" },
            "INACTIVE" => WithResult(job with { Note = cells[4] }, cells[2], cells[3]),
            _ => job,
        };
    }

    private static JobStatus WithResult(JobStatus job, string result, string waitStatus) => result switch
    {
        "COMPLETED" => job with { State = JobState.Completed },
        "CANCELED" => job with { State = JobState.Canceled, Code = ErrorCode.Canceled },
        "TIMEOUT" => job with { State = JobState.Failed, Code = ErrorCode.TimedOut },

        // Flux accepts any request, and fails the job if no resources can satisfy it.
        "FAILED" when job.Note == "alloc" => job with
        {
            State = JobState.Failed,
            Code = ErrorCode.PluginRefused,
            Remedy = "no node has its cores, GPUs or constraint; request less, or change the option constraint",
        },
        "FAILED" => int.TryParse(waitStatus, NumberStyles.None, CultureInfo.InvariantCulture, out int status)
            && !IsNodeFailure(job.Note, status)
            ? (job with { State = JobState.Failed, MayBeWarned = status == Terminated }).EndedWith(status)
            : job with { State = JobState.Failed, Code = ErrorCode.JobLost },
        _ => job,
    };

    // The loss of a critical rank, as that of every job on one machine, raises "exec" with a made-up status. A program
    // that cannot be started raises it too, with the exit code 126 or 127.
    private static bool IsNodeFailure(string exception, int waitStatus) =>
        exception == "node-failure" || (exception == "exec" && waitStatus >> 8 is not (126 or 127));

    [GeneratedRegex("^[ƒf][0-9A-Za-z]{1,16}$")]
    private static partial Regex JobId();

    [GeneratedRegex(@"^(?<array>(?<name>.+)\+[0-9]+)\[(?<place>[0-9]{1,9})\]$")]
    private static partial Regex Copy();
}
