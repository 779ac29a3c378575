using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// Builds one step of a campaign. The methods return the activity for chaining. Validation errors are reported together
/// when the campaign is dispatched.
/// </summary>
public sealed partial class Activity
{
    private readonly ActivityDraft _draft;

    internal Activity(Campaign campaign, ActivityDraft draft)
    {
        Campaign = campaign;
        _draft = draft;
        Output = new Output(draft.Name) { Owner = this };
    }

    /// <summary>The activity's name, unique in the campaign.</summary>
    public string Name => _draft.Name;

    /// <summary>The activity's output. An activity that reads it depends on this one.</summary>
    public Output Output { get; }

    internal Campaign Campaign { get; }

    internal ActivityDraft Draft => _draft;

    private ActivityDraft Unsent => _draft.SentAs is null ? _draft : throw new SwarmException(
        ErrorCode.CampaignInvalid,
        $"'{Printable.Of(Name, 60)}' cannot be changed, because an await has sent it. Give a step its settings where "
        + "you add it, and add steps from one thread at a time.");

    /// <summary>Declares inputs. Each is staged into the working directory before the activity starts.</summary>
    /// <param name="inputs">Data references, or outputs of other activities, which become dependencies.</param>
    public Activity Reads(params Input[] inputs)
    {
        Unsent.Inputs.AddRange(inputs.Select(input => new InputDraft(input)));
        return this;
    }

    /// <summary>Declares outputs. The attempt fails if one is missing when the program exits.</summary>
    /// <param name="outputs">
    /// Files or folders: a path in the output directory, <c>@outputdir</c>, <c>@agentdir/…</c>, or <c>AGENT://…</c>.
    /// </param>
    public Activity Writes(params string[] outputs)
    {
        Unsent.Outputs.AddRange(outputs);
        return this;
    }

    /// <summary>Declares outputs that it does not always write. Readers get those that exist.</summary>
    /// <remarks>
    /// If the output was not written, its reader finds no file there, or an empty folder if it reads the whole output
    /// under a name of its own.
    /// </remarks>
    /// <param name="outputs">Files or folders, as for <see cref="Writes(string[])"/>.</param>
    public Activity MayWrite(params string[] outputs)
    {
        Unsent.OptionalOutputs = [.. Unsent.OptionalOutputs, .. outputs];
        return this;
    }

    /// <summary>Declares the files and folders that match a pattern as outputs.</summary>
    /// <remarks>
    /// Wildcards do not match a leading dot, and a backslash escapes the next character. A matching folder is kept
    /// whole, and inputs never match. In a later command, the activity stands for a folder with all of its outputs
    /// except the logs.
    /// </remarks>
    /// <param name="pattern">
    /// A pattern relative to the output directory, with <c>*</c>, <c>?</c>, <c>[...]</c> and <c>**</c>.
    /// </param>
    /// <param name="optional">Whether the activity completes although nothing matches.</param>
    public Activity WritesMatching(string pattern, bool optional = false)
    {
        Unsent.OutputPatterns = [.. Unsent.OutputPatterns, new OutputPattern(pattern, optional)];
        return this;
    }

    /// <summary>Reads one file and gives it to the program as standard input.</summary>
    /// <remarks>
    /// Every element of a task array or a job array reads the whole file. A Dask task array, a transfer and an
    /// executable plugin take no standard input.
    /// </remarks>
    public Activity Stdin(Input file)
    {
        Unsent.StandardInput = file;
        return Reads(file);
    }

    /// <summary>Writes the program's standard output to a file, which is an output.</summary>
    /// <remarks>
    /// The stream is then not in <c>swarm activity logs</c>, and is not truncated at <c>execution.maxLogBytes</c>. Task
    /// arrays, job arrays, transfers and executable plugins cannot redirect their streams.
    /// </remarks>
    /// <param name="path">A path below the working directory.</param>
    public Activity Stdout(string path)
    {
        Unsent.StandardOutput = path;
        return this;
    }

    /// <summary>Writes the program's standard error to a file, which is an output.</summary>
    /// <param name="path">A path below the working directory; it may be that of standard output.</param>
    public Activity Stderr(string path)
    {
        Unsent.StandardError = path;
        return this;
    }

    /// <summary>Fails the attempt if the program prints a matching line, even if it exits with 0.</summary>
    /// <remarks>
    /// The attempt fails with <c>ExitCode</c>, and its message quotes the line. A batch job also fails if its log was
    /// truncated before the check. Job arrays, Dask task arrays, transfers and executable plugins do not support it.
    /// </remarks>
    /// <param name="pattern">A regular expression, searched in each line of standard output and standard error.</param>
    public Activity FailsOn([StringSyntax(StringSyntaxAttribute.Regex)] string pattern)
    {
        Unsent.FailurePatterns = [.. Unsent.FailurePatterns, pattern];
        return this;
    }

    /// <summary>
    /// Saves files of an unfinished attempt and gives them to the next attempt, on any agent. They are saved
    /// periodically, after SIGTERM at a time limit, drain or preemption, and when the program exits with 85.
    /// </summary>
    /// <remarks>
    /// A path may also start with <c>@agentdir</c> or <c>@outputdir</c>. The next attempt starts from the beginning if
    /// its inputs have changed, or if no agent holds the checkpoint. An interruption after which the checkpoint has
    /// advanced resets the count of requeues.
    /// </remarks>
    /// <param name="paths">Files or folders below the working directory.</param>
    public Activity Checkpoint(params string[] paths)
    {
        CheckpointPolicy before = Unsent.Checkpoint ?? new CheckpointPolicy([]);
        Unsent.Checkpoint = before with { Paths = [.. before.Paths, .. paths] };
        return this;
    }

    /// <summary>Sets when the files of <see cref="Checkpoint"/> are saved.</summary>
    /// <remarks>
    /// The defaults are 10 minutes, and 20 s or the agent's <c>execution.killGrace</c> if that is longer. Keep the
    /// grace period below that of <c>swarm agent stop</c>, and leave time for the copy. A batch job has the grace
    /// period of its batch system, which must be the longer one if the job runs in a podman container. Files that keep
    /// changing while they are copied are left to the next interval.
    /// </remarks>
    /// <param name="interval">The time between saves while it runs.</param>
    /// <param name="grace">The time that the program has between SIGTERM and SIGKILL; null for the default.</param>
    public Activity CheckpointEvery(TimeSpan interval, TimeSpan? grace = null)
    {
        Unsent.Checkpoint = new CheckpointPolicy(Unsent.Checkpoint?.Paths ?? [], interval, grace);
        return this;
    }

    /// <summary>Sets its priority among your ready activities. It does not affect the share of other users.</summary>
    /// <remarks>
    /// The activities that it depends on do not inherit the priority.
    /// </remarks>
    /// <param name="priority">-1000 to 1000; higher runs first. The default is 0.</param>
    public Activity Priority(int priority)
    {
        Unsent.Priority = priority;
        return this;
    }

    /// <summary>Limits how many of your activities with this limit run at a time, on all agents together.</summary>
    /// <remarks>
    /// An activity counts from its assignment to the end of its attempt, which includes fetching inputs but not the
    /// delay before a retry. It can have several limits. If activities give different values for one name, each waits
    /// by its own value. A canceled program may still be shutting down when the next one starts.
    /// </remarks>
    /// <param name="name">The limit's name, such as <c>"downloads"</c>; it is shared by all your campaigns.</param>
    /// <param name="max">How many may run at a time.</param>
    public Activity Limit(string name, int max)
    {
        Unsent.Limits = [.. Unsent.Limits.Where(limit => limit.Name != name), new ConcurrencyLimit(name, max)];
        return this;
    }

    /// <summary>Sets the working directory, by default <c>@agentdir/NAME</c>.</summary>
    public Activity WorksIn(string folder)
    {
        Unsent.WorkingDirectory = folder;
        return this;
    }

    /// <summary>
    /// Sets the output directory, by default the working directory. Relative outputs start there. If the activity
    /// declares no outputs, the whole folder is its output.
    /// </summary>
    /// <remarks>
    /// <c>Writes("@outputdir")</c> adds the folder to declared outputs. The activity gets a warning if it leaves no
    /// file there. If its command or script mentions <c>@agentdir</c>, <c>@workingdir</c> or <c>@outputdir</c>, the
    /// working directory has a symbolic link of that name. Write <c>@outputdir/</c> for <c>find</c> and <c>tar</c>, and
    /// use <c>$SWARM_OUTPUTDIR</c> after a <c>cd</c>.
    /// </remarks>
    public Activity LeavesIn(string folder)
    {
        Unsent.OutputDirectory = folder;
        return this;
    }

    /// <summary>Adds dependencies on activities without reading their outputs.</summary>
    public Activity After(params Activity[] activities)
    {
        Unsent.After.AddRange(activities);
        return this;
    }

    /// <summary>
    /// Makes it a hook, which runs on an event and is otherwise skipped. Its outcome does not affect the campaign's.
    /// </summary>
    /// <remarks>
    /// A campaign can have 32 hooks of its own, and nothing can wait for a hook. A hook may read outputs, and is
    /// skipped if their producer fails. It queues for a core like other work, so give it a priority to run it first. In
    /// an open campaign, the hooks of the end wait for the program's end, and a failure that the program has caught
    /// does not count. A map or a reduction of functions cannot have a hook.
    /// </remarks>
    /// <param name="on">The event.</param>
    /// <param name="of">The activity whose event it is; null for the campaign.</param>
    public Activity AsHook(HookEvent on, Activity? of = null)
    {
        bool isStartOfBlock = on == HookEvent.Start && of?.Draft.Block is not null;
        Unsent.Hook = new ActivityHook(on, isStartOfBlock ? Expansion.GeneratorOf(of!.Name) : of?.Name);
        return this;
    }

    /// <summary>Sets the resource request.</summary>
    /// <remarks>
    /// If any process of the attempt is killed for memory, the attempt fails even if its script exits with 0. A request
    /// of one core and nothing else equals the default, and so sets no thread variables. <c>Env</c> overrides the
    /// thread and GPU variables, and setting <c>OMP_NUM_THREADS</c> suppresses the other thread variables. Without a
    /// memory request, the scheduler prefers agents that can hold the step's peak in earlier runs.
    /// </remarks>
    /// <param name="cores">Processor cores; fractions are allowed.</param>
    /// <param name="memory">
    /// Memory with its unit, such as <c>"2 GiB"</c> or <c>"500 MB"</c>; null for no request.
    /// </param>
    /// <param name="gpus">The number of GPUs.</param>
    public Activity Needs(double cores = 1, string? memory = null, int gpus = 0)
    {
        Unsent.Needs = new NeedsDraft(cores, memory, gpus);
        return this;
    }

    /// <summary>Restricts where the activity runs.</summary>
    /// <param name="place">
    /// The name or an alias of an agent, or <c>tag:NAME</c>. For a linked site, <c>site:SITE</c>, which
    /// <c>/AGENT</c> or <c>/tag:NAME</c> may follow.
    /// </param>
    public Activity On(string place)
    {
        Unsent.Place = place;
        return this;
    }

    /// <summary>
    /// Keeps the activity at the site where the campaign is submitted: it is never delegated to a linked one.
    /// </summary>
    public Activity StayAtSite()
    {
        Unsent.StaysAtSite = true;
        return this;
    }

    /// <summary>
    /// Lets the activity's outputs go to a linked site although they are computed from data that
    /// <see cref="Campaign.KeepAtSite"/> keeps. The activity itself still runs where that data is.
    /// </summary>
    public Activity ReleaseFromSite()
    {
        Unsent.ReleasesOutputs = true;
        return this;
    }

    /// <summary>
    /// Names the result folders of <see cref="Campaign.ForEachLine"/> or <c>ForEachFile</c> so that a
    /// glob lists them in the order of the items: <c>00001</c> for the first line, <c>00001-KEY</c> for the first file.
    /// Files are ordered by their paths, with <c>part2</c> before <c>part10</c>.
    /// </summary>
    public Activity InOrder()
    {
        Unsent.IsInOrder = true;
        return this;
    }

    /// <summary>Retries the activity when it fails. Infrastructure failures do not use up retries.</summary>
    /// <param name="times">The number of retries, 0 to 1000.</param>
    public Activity Retry(int times)
    {
        Unsent.Retries = times;
        return this;
    }

    /// <summary>Retries the activity when it fails, with raised limits or after a delay.</summary>
    /// <remarks>
    /// A batch job's <c>walltime</c> grows with the time limit. A limit is raised only as far as some agent allows, and
    /// stays raised for <c>swarm campaign retry</c>. The backoff grows to at most one day.
    /// </remarks>
    /// <param name="times">The number of retries, 0 to 1000.</param>
    /// <param name="memoryFactor">Multiplies the memory limit each time it runs out of memory; 1 to 100.</param>
    /// <param name="timeFactor">Multiplies the time limit each time it runs out of time; 1 to 100.</param>
    /// <param name="backoff">The wait before the first retry. It doubles with each further failure.</param>
    public Activity Retry(int times, double memoryFactor = 1, double timeFactor = 1, TimeSpan backoff = default)
    {
        RetryPolicy policy = new((int)Math.Round(memoryFactor * 100), (int)Math.Round(timeFactor * 100), backoff);
        Unsent.RetryPolicy = policy == new RetryPolicy() ? null : policy;
        return Retry(times);
    }

    /// <summary>Limits how long one attempt may run.</summary>
    public Activity Within(TimeSpan limit)
    {
        Unsent.TimeLimit = limit;
        return this;
    }

    /// <summary>
    /// Requests only the memory and time that earlier runs of this step needed for an input of this size. What
    /// <see cref="Needs"/> and <see cref="Within"/> declare is the request of the first run, and the most that it gets.
    /// </summary>
    /// <remarks>
    /// An attempt that is killed below the declared limit runs again with that limit, without using a retry. For a
    /// batch job, the time is its walltime. The time of an activity with a checkpoint is not sized. The activity is not
    /// sent to a linked site.
    /// </remarks>
    /// <param name="memory">Whether to size the memory request, if it declares one.</param>
    /// <param name="time">Whether to size the time limit, if it declares one.</param>
    public Activity AutoSize(bool memory = true, bool time = true)
    {
        Unsent.Automatic = (memory ? AutomaticLimits.Memory : default) | (time ? AutomaticLimits.Time : default);
        return this;
    }

    /// <summary>
    /// Sets how long a running attempt is awaited when its host becomes unreachable, up to 30 days. With zero it starts
    /// again elsewhere at once. By default the lease grows with the work that would be lost.
    /// </summary>
    public Activity Lease(TimeSpan time)
    {
        Unsent.Lease = time;
        return this;
    }

    /// <summary>
    /// Limits how long it waits for an absent source agent, a server or disk space, up to 30 days. The default is three
    /// days, or five minutes for a server that has never answered.
    /// </summary>
    /// <remarks>
    /// Servers and disks are tried at least every five minutes, and each try is a new attempt. The limit also applies
    /// to a finished program whose outputs cannot be stored or uploaded. By default, if that may be a problem of one
    /// host and another agent could run the activity, the result waits only as long as the program ran, and at least a
    /// minute. The activity then runs again on the other agent.
    /// </remarks>
    public Activity WaitsUpTo(TimeSpan limit)
    {
        Unsent.WaitLimit = limit;
        return this;
    }

    /// <summary>
    /// Sets the expected runtime on an agent of speed 1. The scheduler starts the critical path first.
    /// </summary>
    public Activity Takes(TimeSpan expected)
    {
        Unsent.ExpectedTime = expected;
        return this;
    }

    /// <summary>
    /// Declares that the same command and inputs give the same outputs. An agent that ran it before reuses the cached
    /// result, unless the campaign is run with <c>--no-reuse</c>. Do not use it for programs that depend on the time,
    /// on randomness or on undeclared files.
    /// </summary>
    /// <remarks>
    /// The cache key has the modification times of the folders <c>site-packages</c>, <c>dist-packages</c> and
    /// <c>conda-meta</c>, so installing or removing a package changes it, but editing one does not. The Python option
    /// <c>module</c>, and images that another engine's workflow names, count only by name. A result that had a warning
    /// about a killed background process, a full disk or half-written files is not reused.
    /// </remarks>
    public Activity Repeatable()
    {
        Unsent.IsRepeatable = true;
        return this;
    }

    /// <summary>
    /// Lets its program start at most once, as for a measurement that consumes its sample. Where Swarm would start it
    /// again, it fails with <see cref="ErrorCode.AlreadyStarted"/>. Only <c>--rerun</c>, or a
    /// <c>swarm campaign retry</c> that names it, allows another start.
    /// </summary>
    /// <remarks>
    /// The start counts from when the inputs are staged and the step is handed to its program, worker or batch system.
    /// If one of its inputs is later made again with other content, it keeps its result, and the producer gets a
    /// warning. It cannot be a hook, run at a linked site, or have <c>Retry</c>, <c>Checkpoint</c>, <c>Intermediate</c>
    /// or <c>Repeatable</c>. On a map it applies to each call.
    /// </remarks>
    public Activity AtMostOnce()
    {
        Unsent.StartsOnce = true;
        return this;
    }

    /// <summary>
    /// Runs it at the agent that has an instrument, while no other step of any user uses that instrument and no other
    /// campaign holds it (<see cref="Campaign.HoldAsync"/>). On a map it applies to each call.
    /// </summary>
    /// <param name="instrument">A name in an agent's setting <c>instruments</c>. A step can use one.</param>
    public Activity Uses(string instrument)
    {
        ArgumentNullException.ThrowIfNull(instrument);
        if (Unsent.Instrument is { } other && other.Name != instrument)
        {
            Unsent.Problems = [.. Unsent.Problems, ("it uses two instruments", "hold them with HoldAsync instead")];
        }

        Unsent.Instrument = new(instrument);
        return this;
    }

    /// <summary>
    /// Marks the outputs as intermediate: they are not published, and are deleted once their readers have succeeded.
    /// </summary>
    /// <remarks>
    /// Every agent deletes its replica 30 s after the last reader has succeeded, and the outputs can be reused only
    /// until then. If they are a reader's optional inputs, they are kept until the campaign has completed. The activity
    /// can have no <c>Result</c> or <c>Log</c>, and its outputs get no copies.
    /// </remarks>
    public Activity Intermediate()
    {
        Unsent.IsIntermediate = true;
        return this;
    }

    /// <summary>
    /// Keeps the outputs and logs on this many agents, from 1 to 16, so that they outlive the host that made them. The
    /// copies are made before the activity completes, and again after an agent is lost.
    /// </summary>
    /// <remarks>
    /// It replaces the swarm's own count. Only agents of this site whose <c>allow</c> names the owner keep copies, and
    /// an activity with more than one copy is not sent to a linked site. A campaign that asks for more copies than
    /// there are such agents is refused. If too few agents take a copy later, the activity completes with a warning. On
    /// a block, the count covers the results that the block gathers.
    /// </remarks>
    public Activity Copies(int count)
    {
        Unsent.Copies = count;
        return this;
    }

    /// <summary>Sets an environment variable for the program.</summary>
    /// <remarks>
    /// A batch job refuses names that start with <c>swarm_</c>. A container refuses a value of several lines, and keeps
    /// the image's own <c>PATH</c>, <c>HOME</c>, <c>USER</c> and <c>TMPDIR</c>.
    /// </remarks>
    public Activity Env(string name, string value)
    {
        Unsent.Environment[name] = value;
        return this;
    }

    /// <summary>
    /// Runs the same command with another plugin. For example, <c>slurm</c> runs a <c>shell</c> command as a batch job.
    /// </summary>
    /// <param name="plugin">The plugin's name, as <c>swarm plugin list</c> shows it.</param>
    public Activity By(string plugin)
    {
        Unsent.Plugin = plugin;
        return this;
    }

    /// <summary>
    /// Adds metadata for provenance exports and <c>swarm data ls --where</c>. It does not affect the reuse of results.
    /// </summary>
    /// <param name="key">A letter, then up to 63 letters, digits, '-' and '_'. An activity has at most 32 keys.</param>
    /// <param name="value">At most 1,024 characters, on one line.</param>
    public Activity Metadata(string key, string value)
    {
        (Unsent.Metadata ??= new MetadataDraft()).Set(key, value);
        return this;
    }

    /// <summary>Adds metadata to an output file, or to all files of an output folder.</summary>
    /// <param name="output">An output as given to <see cref="Writes(string[])"/>, or a path below it.</param>
    /// <param name="key">The key, as for <see cref="Metadata"/>.</param>
    /// <param name="value">The value.</param>
    public Activity OutputMetadata(string output, string key, string value)
    {
        (Unsent.Metadata ??= new MetadataDraft()).Set(output, key, value);
        return this;
    }

    /// <summary>Sets a plugin option.</summary>
    public Activity With(string option, string value)
    {
        Unsent.Options[option] = value;
        return this;
    }

    /// <summary>Gives a map one element for each value. Repeated calls produce the Cartesian product.</summary>
    /// <param name="names">
    /// The placeholder's name in the command; several space-separated names if each value has several space-separated
    /// fields.
    /// </param>
    /// <param name="values">The values; numbers are formatted in the invariant culture.</param>
    public Activity ForEach<T>(string names, IEnumerable<T> values)
    {
        string[] texts = [.. values.Select(value => string.Create(CultureInfo.InvariantCulture, $"{value}"))];
        Unsent.UnencodableValue ??= texts.FirstOrDefault(ElementGrid.ContainsSeparator);
        Unsent.HasGrid = true;
        Unsent.Options[ElementGrid.Option] = ElementGrid.Multiply(
            Unsent.Options.GetValueOrDefault(ElementGrid.Option), names, texts);
        return this;
    }

    /// <summary>
    /// Gives a map one element for each row of a sample sheet. The command names a column as <c>{column}</c>, with
    /// <c>_</c> for each space or brace in the column's name.
    /// </summary>
    public Activity ForEach(SampleSheet sheet)
    {
        // A column that is repeated, or has notes with line breaks, matters only if the command uses it.
        string command = string.Join(' ', Unsent.Arguments);
        (int Column, string Name)[] columns =
        [
            .. from column in sheet.Named
               group column by Placeholder(sheet.NameOf(column)) into alike
               let isUsed = IsUsed(alike.Key)
               let column = isUsed ? sheet.OneOf(alike.Key, [.. alike]) : alike.First()
               where isUsed || !sheet.Any(row => ElementGrid.ContainsSeparator(row.Cells[column]))
               select (column, alike.Key),
        ];
        sheet.RefuseTitle(title => IsUsed(Placeholder(title)) && columns.All(one => one.Name != Placeholder(title)));
        Unsent.UnencodableValue ??= sheet.SelectMany(row => columns.Select(one => row.Cells[one.Column]))
            .FirstOrDefault(ElementGrid.ContainsSeparator);
        Unsent.HasGrid = true;
        Unsent.Options[ElementGrid.Option] = ElementGrid.Multiply(
            Unsent.Options.GetValueOrDefault(ElementGrid.Option),
            [.. columns.Select(one => one.Name)],
            [.. sheet.Select(row => string.Join('\t', columns.Select(one => row.Cells[one.Column])))]);
        return this;

        bool IsUsed(string name) => command.Contains($"{{{name}}}", StringComparison.Ordinal);

        static string Placeholder(string column) =>
            string.Concat(column.Select(c => char.IsWhiteSpace(c) || c is '{' or '}' ? '_' : c));
    }

    /// <summary>Gives a map this many elements, which differ only in <c>{index}</c>.</summary>
    public Activity ForEach(int count) => With("count", count.ToString(CultureInfo.InvariantCulture));

    /// <summary>The activity's name.</summary>
    public override string ToString() => Name;
}
