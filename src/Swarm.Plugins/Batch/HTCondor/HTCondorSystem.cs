using System.Text.RegularExpressions;

namespace Swarm.Plugins.Batch.HTCondor;

/// <summary>HTCondor's vanilla universe, in a pool that shares a file system with the agent.</summary>
/// <remarks>The submit description is passed as arguments, one submit command each.</remarks>
internal sealed partial class HTCondorSystem : IBatchSystem
{
    // A job that has ended stays listed for five minutes, so that its end can be read.
    private const string Recent = "time() - EnteredCurrentStatus < 300";

    private static readonly string[] s_transient =
    [
        "Can't find address", "Failed to connect", "Failed to fetch ads", "Extra Info", "SCHEDD_ADDRESS_FILE",
        "MAX_JOBS_PER_OWNER", "MAX_JOBS_SUBMITTED", "timed out",
    ];

    /// <inheritdoc/>
    public string Name => "htcondor";

    /// <inheritdoc/>
    public string Title => "HTCondor";

    /// <inheritdoc/>
    public bool KeepsQuotes => true;

    /// <inheritdoc/>
    public IReadOnlyList<string> Tools { get; } = ["condor_submit", "condor_q", "condor_rm", "condor_version"];

    /// <inheritdoc/>
    public IReadOnlyList<string> VersionCommand { get; } = ["condor_version"];

    /// <summary>Lists no offers, but shows whether the schedd responds.</summary>
    public IReadOnlyList<string>? OffersCommand { get; } = ["condor_q", "-totals"];

    /// <inheritdoc/>
    public string ElementIndex => "$1";

    /// <inheritdoc/>
    public IReadOnlyList<string> ListCommand { get; } =
        ["condor_q", "-constraint", "SwarmJob =!= undefined", "-json", "-attributes", JobAds.Attributes];

    /// <inheritdoc/>
    public IReadOnlyList<string> Validate(JobRequirements needs)
    {
        List<string> objections =
        [
            .. BatchFlags.Unknown(
                Title,
                ("partition or queue", needs.Queue),
                ("qos", needs.Qos),
                ("reservation", needs.Reservation),
                ("exclusive", needs.IsExclusive ? "yes" : "")),
        ];
        if (needs.Nodes > 1)
        {
            objections.Add("an HTCondor job runs on one machine; leave out nodes");
        }

        // A line break would start another submit command, and $$( is expanded when the job is matched.
        (string Option, string Value)[] texts =
            [("account", needs.Account), ("licenses", needs.Licenses), ("constraint", needs.Constraint)];
        objections.AddRange(texts
            .Where(text => text.Value.Any(char.IsControl) || text.Value.EndsWith('\\')
                || text.Value.Contains("$$(", StringComparison.Ordinal))
            .Select(text => $"the option {text.Option} has a control character, '$$(' or a final backslash, which "
                + "HTCondor would interpret; remove it"));
        return objections;
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> ValidateArray(JobRequirements needs, int atOnce) =>
        atOnce > 0 ? ["HTCondor cannot limit concurrent elements; remove the option at-once, or use licenses"] : [];

    /// <inheritdoc/>
    public IReadOnlyList<string> SubmitCommand(JobSpec job)
    {
        JobRequirements needs = job.Needs;
        string log = Literal(Path.GetFileName(job.SystemLogPath)) + job.LogSuffix("$(ProcId)");
        string constraint = needs.Constraint.Length > 0 ? $" && ({Literal(needs.Constraint)})" : "";

        // The scratch folder and the configuration are those of the execute machine.
        IEnumerable<string> variables = job.Variables.Where(
            name => name != "TMPDIR" && !BatchText.ContainsAny(name, "CONDOR_") && VariableName().IsMatch(name));
        return
        [
            "condor_submit", "-terse", "universe=vanilla", "transfer_executable=false", "should_transfer_files=NO",

            // HTCondor sends SIGTERM to a job's first process only. "timeout 0" has no limit, and forwards the signal
            // to the whole process group.
            "executable=/usr/bin/timeout", $"arguments=\"0 /bin/sh {Argument(job.Script)} $(ProcId)\"",
            $"initialdir={Literal(Path.GetDirectoryName(job.SystemLogPath)!)}", $"output={log}", $"error={log}",
            $"batch_name={job.Name}", $"MY.SwarmJob=\"{job.Name}\"", "notification=never",
            $"request_cpus={needs.TasksPerNode * needs.CoresPerTask}",

            // A job starts once: Swarm decides whether and where an evicted one runs again.
            $"requirements=NumJobStarts == 0{constraint}",
            $"periodic_remove={JobAds.IsStopped} && !({Recent})",
            $"leave_in_queue={Recent}",
            .. BatchFlags.Of(
                ("MY.SwarmElement={0}", job.Elements > 0 ? "$(ProcId)" : null),
                ("getenv={0}", string.Join(',', variables.Order(StringComparer.Ordinal))),
                ("request_memory={0}", needs.MemoryMib),
                ("request_gpus={0}", needs.GpusPerNode),
                ("accounting_group={0}", Literal(needs.Account)),
                ("concurrency_limits={0}", Literal(needs.Licenses)),

                // allowed_execute_duration is ignored for a job that starts in the same second as its shadow.
                ("allowed_job_duration={0}", needs.WalltimeMinutes * 60L)),
            .. needs.Flags,
            "/dev/null", "-queue", $"{Math.Max(1, job.Elements)}",
        ];
    }

    /// <inheritdoc/>
    public string? ReadId(JobSpec job, string output) =>
        Submitted().Match(output) is { Success: true } found ? found.Groups[1].Value : null;

    /// <inheritdoc/>
    public bool IsTransient(string error) => BatchText.ContainsAny(error, s_transient);

    /// <inheritdoc/>
    public ArrayLimit LimitIn(string error) =>
        BatchText.ContainsAny(error, "MAX_JOBS_PER_SUBMISSION") ? ArrayLimit.Size
        : BatchText.ContainsAny(error, "MAX_JOBS_") ? ArrayLimit.QueuedJobs : ArrayLimit.None;

    /// <inheritdoc/>
    public IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error) =>
        exitCode == 0 ? JobAds.Read(output) : null;

    /// <inheritdoc/>
    public IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed) =>
        ["condor_rm", .. ids];

    /// <inheritdoc/>
    public IReadOnlyList<string> ReadOffers(string output) => [];

    // condor_submit expands $(NAME), $ENV(NAME) and the like in every value.
    private static string Literal(string text) => text.Replace("$", "$(DOLLAR)", StringComparison.Ordinal);

    // Within arguments, either kind of quote is escaped by doubling it.
    private static string Argument(string text) => "'"
        + Literal(text).Replace("'", "''", StringComparison.Ordinal).Replace("\"", "\"\"", StringComparison.Ordinal)
        + "'";

    // The first and the last job of the cluster: "17.0 - 17.4".
    [GeneratedRegex(@"^([0-9]+)\.0 - \1\.[0-9]+\r?\n", RegexOptions.Multiline)]
    private static partial Regex Submitted();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex VariableName();
}
