namespace Swarm.Plugins.Batch;

/// <summary>
/// How one batch system is spoken to: command lines out, texts in. Pure, so that each is proven on the texts its tools
/// really print.
/// </summary>
internal interface IBatchSystem
{
    /// <summary>Its name, which is the plugin's.</summary>
    string Name { get; }

    /// <summary>What it is called by people.</summary>
    string Title { get; }

    /// <summary>The programs that must be there; the first one tells its version.</summary>
    IReadOnlyList<string> Tools { get; }

    /// <summary>The command that prints the version.</summary>
    IReadOnlyList<string> VersionCommand { get; }

    /// <summary>The command that prints what the site offers; null when there is none.</summary>
    IReadOnlyList<string>? OffersCommand { get; }

    /// <summary>What a shell expands to an element's place in its array, from 0.</summary>
    string ElementPlace { get; }

    /// <summary>How many elements an array has at most. One that the site refuses as too large is split.</summary>
    int MaxElements => 1000;

    /// <summary>The limit on arrays that a refusal names.</summary>
    ArrayLimit LimitIn(string error) => ArrayLimit.None;

    /// <summary>Shell lines for the job's script, before the activity's variables are set.</summary>
    string Prologue(JobNeeds needs, IReadOnlyList<string> launcher) => "";

    /// <summary>What a job asks for that this system has no word for, one sentence each.</summary>
    IReadOnlyList<string> WhyNot(JobNeeds needs);

    /// <summary>The same for what it cannot do as an array, of which so many elements run at once (0: any).</summary>
    IReadOnlyList<string> WhyNoArray(JobNeeds needs, int atOnce) => [];

    /// <summary>The command that submits a job.</summary>
    IReadOnlyList<string> SubmitCommand(JobSpec job);

    /// <summary>The id of a job, by what submitting it printed; null when there is none.</summary>
    string? ReadId(JobSpec job, string output);

    /// <summary>Whether a refusal is of the moment: the controller is away, or the queue is full for now.</summary>
    bool IsOfTheMoment(string error);

    /// <summary>
    /// Whether it is refused for the jobs that this user has already: once there are none, it never is taken.
    /// </summary>
    bool IsForOwnJobs(string error) => false;

    /// <summary>
    /// The one command that tells of all jobs of the agent's user, also of those that ended a short while ago.
    /// </summary>
    IReadOnlyList<string> ListCommand { get; }

    /// <summary>What the listing says; null when the command failed, or its output is cut off or unreadable.</summary>
    IReadOnlyList<JobStatus>? ReadList(int exitCode, string output, string error);

    /// <summary>The command that cancels jobs. It minds neither ended nor unknown ones.</summary>
    /// <param name="ids">The jobs, and whole arrays.</param>
    /// <param name="listed">What the last listing said.</param>
    IReadOnlyList<string> CancelCommand(IReadOnlyList<string> ids, IEnumerable<JobStatus> listed);

    /// <summary>What the site offers, one line each, from what <see cref="OffersCommand"/> printed.</summary>
    IReadOnlyList<string> ReadOffers(string output);
}
