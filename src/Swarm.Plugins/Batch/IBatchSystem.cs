namespace Swarm.Plugins.Batch;

/// <summary>
/// The adapter for one batch system: it builds command lines and parses their output. It is pure, so each adapter can
/// be tested on real tool output.
/// </summary>
internal interface IBatchSystem
{
    /// <summary>The plugin's name.</summary>
    string Name { get; }

    /// <summary>The display name.</summary>
    string Title { get; }

    /// <summary>The required commands; the first one reports the version.</summary>
    IReadOnlyList<string> Tools { get; }

    /// <summary>The command that prints the version.</summary>
    IReadOnlyList<string> VersionCommand { get; }

    /// <summary>The command that prints what the site offers; null when there is none.</summary>
    IReadOnlyList<string>? OffersCommand { get; }

    /// <summary>The shell expression for an element's 0-based index in its array.</summary>
    string ElementIndex { get; }

    /// <summary>The maximum array size. An array that the site rejects as too large is split.</summary>
    int MaxElements => 1000;

    /// <summary>The version, from what <see cref="VersionCommand"/> printed.</summary>
    string ReadVersion(string output) => output.Split('\n')[0].Trim();

    /// <summary>The limit on arrays that a refusal names.</summary>
    ArrayLimit LimitIn(string error) => ArrayLimit.None;

    /// <summary>The number by which this system calls an array's first element.</summary>
    int FirstIndex => 0;

    /// <summary>Whether quotes in the option <c>flags</c> are part of this system's own syntax.</summary>
    bool KeepsQuotes => false;

    /// <summary>The same request in the form that a site's refusal asks for; null if there is none.</summary>
    JobRequirements? Rephrase(JobRequirements needs, string refusal) => null;

    /// <summary>Shell lines for the job's script, before the activity's variables are set.</summary>
    string Prologue(JobRequirements needs, IReadOnlyList<string> launcher) => "";

    /// <summary>One sentence for each requested feature that this system does not support.</summary>
    IReadOnlyList<string> Validate(JobRequirements needs);

    /// <summary>The same for an array with the given concurrency limit (0 for none).</summary>
    IReadOnlyList<string> ValidateArray(JobRequirements needs, int atOnce) => [];

    /// <summary>The command that submits a job.</summary>
    IReadOnlyList<string> SubmitCommand(JobSpec job);

    /// <summary>Parses the job id from the submit command's output; null if there is none.</summary>
    string? ReadId(JobSpec job, string output);

    /// <summary>Whether an error is transient: the controller is unreachable, or the queue is full.</summary>
    bool IsTransient(string error);

    /// <summary>
    /// Whether the rejection is due to the user's job limit. If the user has no jobs, it is permanent.
    /// </summary>
    bool IsUserJobLimit(string error) => false;

    /// <summary>The command that lists all jobs of the agent's user, including recently finished ones.</summary>
    IReadOnlyList<string> ListCommand { get; }

    /// <summary>Parses a listing; null if the command failed, or its output is truncated or unreadable.</summary>
    IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error);

    /// <summary>The command that cancels jobs. It tolerates finished and unknown ones.</summary>
    /// <param name="ids">The jobs, and whole arrays.</param>
    /// <param name="listed">The last listing.</param>
    IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed);

    /// <summary>What the site offers, one line each, from what <see cref="OffersCommand"/> printed.</summary>
    IReadOnlyList<string> ReadOffers(string output);

    /// <summary>The sizes in that output.</summary>
    IReadOnlyList<QueueSize> ReadQueues(string output) => [];

    /// <summary>Whether that output rules out all of <see cref="JobStatus.DoubtfulQueues"/>.</summary>
    bool FitsNoQueue(JobStatus job, JobRequirements needs, string offers) => false;
}
