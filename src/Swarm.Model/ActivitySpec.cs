namespace Swarm.Model;

/// <summary>The immutable definition of an activity.</summary>
public sealed record ActivitySpec
{
    /// <summary>The highest value of <see cref="Copies"/>.</summary>
    public const int MaxCopies = 16;

    /// <summary>
    /// The count of <c>swarm init</c>. As a swarm's count it is met where a second agent has room, and a result that
    /// lacks its second copy is no fault. Any other count is a requirement.
    /// </summary>
    internal const int UsualCopies = 2;

    /// <summary>Its name, unique in the campaign.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The plugin that runs it: <c>shell</c>, <c>transfer</c>, <c>noop</c> or a site-specific plugin.
    /// </summary>
    public required string Plugin { get; init; }

    /// <summary>The program and its arguments, or the plugin's positional arguments.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The plugin's named options.</summary>
    public IReadOnlyDictionary<string, string> Options { get; init; } = EmptyMap;

    /// <summary>Variables added to the program's environment.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = EmptyMap;

    /// <summary>The inputs that are staged before it runs.</summary>
    public IReadOnlyList<ActivityInput> Inputs { get; init; } = [];

    /// <summary>The outputs that it produces.</summary>
    public IReadOnlyList<DataRef> Outputs { get; init; } = [];

    /// <summary>The names of activities that must succeed first, although it reads no data from them.</summary>
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>Its working directory; null for <c>@agentdir/ACTIVITY</c>.</summary>
    public DataRef? WorkingDirectory { get; init; }

    /// <summary>Its output directory; null for the working directory.</summary>
    public DataRef? OutputDirectory { get; init; }

    /// <summary>Where it may run.</summary>
    public Placement Placement { get; init; } = Placement.Anywhere;

    /// <summary>The resources that it needs while it runs.</summary>
    public Resources Resources { get; init; } = Resources.OneCore;

    /// <summary>The number of retries after a failure caused by the activity itself.</summary>
    public int Retries { get; init; }

    /// <summary>How long it may run; null for no limit.</summary>
    public TimeSpan? TimeLimit { get; init; }

    /// <summary>Which of its memory request and its time limit are only the ceiling of an automatic one.</summary>
    internal AutomaticLimits Automatic { get; init; }

    /// <summary>With automatic limits, the size of the user's files that it reads in place; otherwise 0.</summary>
    internal long InPlaceBytes { get; init; }

    /// <summary>
    /// How long an attempt is awaited when its host becomes unreachable, at most 30 days. Zero moves it at once. The
    /// default, null, grows with the work that would be lost.
    /// </summary>
    public TimeSpan? Lease { get; init; }

    /// <summary>
    /// How long it waits for an absent source, a server or disk space before it fails, at most 30 days. The default,
    /// null, is three days, or five minutes for a server that has never answered.
    /// </summary>
    public TimeSpan? WaitLimit { get; init; }

    /// <summary>Its expected run time on an agent of speed 1; null if unknown.</summary>
    public TimeSpan? ExpectedTime { get; init; }

    /// <summary>
    /// Whether the same command and inputs produce the same outputs, so that a cached result may be used.
    /// </summary>
    public bool IsRepeatable { get; init; }

    /// <summary>
    /// Whether its outputs are only for other activities. They are not listed, and are deleted once those activities
    /// have succeeded.
    /// </summary>
    public bool IsIntermediate { get; init; }

    /// <summary>
    /// On how many agents its outputs and logs are kept, at most 16. The default, 0, follows the swarm's setting.
    /// </summary>
    public int Copies { get; init; }

    /// <summary>Its priority among the ready activities of its owner; higher runs first. The default is 0.</summary>
    public int Priority { get; init; }

    /// <summary>The named concurrency limits that it counts against while it runs.</summary>
    public IReadOnlyList<ConcurrencyLimit> Limits { get; init; } = [];

    /// <summary>
    /// How a retry differs from the failed attempt; null for an immediate retry with the same limits.
    /// </summary>
    public RetryPolicy? RetryPolicy { get; init; }

    /// <summary>The files that are saved for its next attempt; null for none.</summary>
    public CheckpointPolicy? Checkpoint { get; init; }

    /// <summary>Those of <see cref="Outputs"/> that may be missing when it completes.</summary>
    public IReadOnlyList<DataRef> OptionalOutputs { get; init; } = [];

    /// <summary>Further outputs, whose names are known only after it has run.</summary>
    public IReadOnlyList<OutputPattern> OutputPatterns { get; init; } = [];

    /// <summary>
    /// The file that its program reads as standard input, below the working directory; null for none.
    /// </summary>
    public string? StandardInput { get; init; }

    /// <summary>The file that receives standard output, below the working directory; null for the log.</summary>
    public string? StandardOutput { get; init; }

    /// <summary>The file that receives standard error, below the working directory; null for the log.</summary>
    public string? StandardError { get; init; }

    /// <summary>
    /// Regular expressions that fail the attempt if one matches a line of standard output or standard error, whatever
    /// the exit code. They are valid with <see cref="System.Text.RegularExpressions.RegexOptions.NonBacktracking"/>.
    /// </summary>
    public IReadOnlyList<string> FailurePatterns { get; init; } = [];

    /// <summary>The user's metadata. It affects neither the run nor the reuse of its result.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = EmptyMap;

    /// <summary>The user's metadata on its outputs, by their <see cref="OutputFile.Path"/> or a folder of it.</summary>
    public IReadOnlyList<FileMetadata> OutputMetadata { get; init; } = [];

    /// <summary>The activities that it adds to its campaign when it completes; null for none.</summary>
    public Expansion? Expansion { get; init; }

    /// <summary>The generator that added it; null if its owner submitted it.</summary>
    public string? GeneratedBy { get; init; }

    /// <summary>The event on which it runs; null if it is not a hook.</summary>
    public ActivityHook? Hook { get; init; }

    /// <summary>Whether it waits for its owner's approval once its dependencies have completed.</summary>
    public bool NeedsApproval { get; init; }

    /// <summary>Whether its program starts at most once, unless a retry names it or it is forced to run.</summary>
    public bool StartsOnce { get; init; }

    /// <summary>The time for which it waits once its dependencies have completed; null for none.</summary>
    internal Pause? Pause { get; init; }

    /// <summary>The instrument that it needs for itself; null for none.</summary>
    internal InstrumentUse? Instrument { get; init; }

    /// <summary>The service that it is or calls; null for none.</summary>
    internal ServiceUse? Service { get; init; }

    /// <summary>Whether it is never delegated to another site.</summary>
    public bool StaysAtSite { get; init; }

    /// <summary>Whether its outputs may leave the site although it reads data that is kept there.</summary>
    internal bool ReleasesOutputs { get; init; }

    /// <summary>The files that it stands for in a delegated campaign; null for an activity that runs.</summary>
    public ProvidedOutputs? Provided { get; init; }

    /// <summary>The attempt that it stands for in a delegated campaign; it is ignored in any other.</summary>
    internal DelegatedAttempt? Delegated { get; init; }

    /// <summary>
    /// The step of the pipeline that it belongs to; null to group it with the activities of like names.
    /// </summary>
    public string? Step { get; init; }

    /// <summary>The places of its outputs in the results tree. They do not affect the reuse of its result.</summary>
    public IReadOnlyList<SavedOutput> Results { get; init; } = [];

    /// <summary>Whether it runs even if an earlier or cached result could be reused.</summary>
    public bool IsForced { get; init; }

    /// <summary>The number of the append that added it; 0 if it came with the submission.</summary>
    internal int Append { get; init; }

    /// <summary>A hash by which the program of an open campaign knows it when it runs again; 0 for none.</summary>
    internal long Declaration { get; init; }

    /// <summary>Its program had seen no change from this number on when it added it; 0 if that is not known.</summary>
    internal long Horizon { get; init; }

    /// <summary>The steps whose ends its program has got since it added the activity before, in that order.</summary>
    internal IReadOnlyList<AwaitedStep> Awaited { get; init; } = [];

    /// <summary>
    /// Whether it sets something up or undoes that, so that a resume repeats it and a stop spares it.
    /// </summary>
    internal bool RunsEachTime { get; init; }

    /// <summary>Whether its program has added it after a safe stop had reached that.</summary>
    internal bool IsCleanUp { get; init; }

    /// <summary>Whether a safe stop lets it run. A program that waits for an instrument has nothing to undo.</summary>
    internal bool OutlastsStop => IsCleanUp || (RunsEachTime && Instrument?.Hold != HoldChange.Take);

    /// <summary>If it runs its campaign's program, what that may add; else null.</summary>
    internal ProgramBounds? Steers { get; init; }

    /// <summary>Whether an interruption costs little, so that a draining agent does not wait for it.</summary>
    internal bool CanContinueElsewhere => Checkpoint is not null || Steers is not null
        || Service is { IsHost: true, Recovery: not ServiceRecovery.None };

    /// <summary>What it keeps from others while it runs. A program only waits for steps, which may need all.</summary>
    internal Resources HeldResources => Steers is null ? Resources : new(0);

    /// <summary>Whether that program has added it, so that its owner has signed only the bounds.</summary>
    internal bool IsUnsigned { get; init; }

    /// <summary>Whether an agent that refuses generated work refuses it.</summary>
    internal bool IsGenerated => GeneratedBy is not null || IsUnsigned || Steers is not null;

    /// <summary>Whether it has something that only the growth of a campaign can give it.</summary>
    internal bool IsGrown => GeneratedBy is not null
        || Expansion is { IsDone: true } or { Generated: > 0 } or { SizeBytes: > 0 } or { Round: > 1 };

    /// <summary>The highest value of <see cref="Lease"/> and of <see cref="WaitLimit"/>.</summary>
    internal static TimeSpan MaxWait => TimeSpan.FromDays(30);

    private static IReadOnlyDictionary<string, string> EmptyMap { get; } = new Dictionary<string, string>();

    /// <summary>The names of the activities that it comes after or reads from, possibly repeated.</summary>
    internal IEnumerable<string> Dependencies() =>
        After.Concat(Inputs.Select(input => input.Ref).OfType<DataRef.Output>().Select(output => output.Activity));

    /// <summary>The activity, and those in the bodies that it may add, at any level.</summary>
    internal IEnumerable<ActivitySpec> WithBodies() => Expansion is null
        ? [this]
        : (Expansion.Body?.Activities ?? []).Concat(Expansion.Otherwise?.Activities ?? [])
            .SelectMany(nested => nested.WithBodies()).Prepend(this);
}
