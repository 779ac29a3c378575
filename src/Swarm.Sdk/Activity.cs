using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// One step of a campaign while it is being written. Every verb answers the activity itself; what is wrong is reported
/// all at once when the campaign is dispatched.
/// </summary>
public sealed class Activity
{
    private readonly ActivityDraft _draft;

    internal Activity(Campaign campaign, ActivityDraft draft)
    {
        Campaign = campaign;
        _draft = draft;
        Output = new Output(draft.Name);
    }

    /// <summary>Its name, unique in the campaign.</summary>
    public string Name => _draft.Name;

    /// <summary>What it will leave behind: data and dependency in one word.</summary>
    public Output Output { get; }

    internal Campaign Campaign { get; }

    internal ActivityDraft Draft => _draft;

    /// <summary>Names what it reads; each input lies in its working directory before it starts.</summary>
    /// <param name="inputs">References as text, or outputs of other activities, which it then waits for.</param>
    public Activity Reads(params Input[] inputs)
    {
        _draft.Inputs.AddRange(inputs.Select(input => new InputDraft(input)));
        return this;
    }

    /// <summary>Names what it leaves behind; one that is missing at the end is a failure.</summary>
    /// <param name="outputs">
    /// Files or folders: a path in the output directory, <c>@agentdir/…</c>, or <c>AGENT://…</c>.
    /// </param>
    public Activity Writes(params string[] outputs)
    {
        _draft.Outputs.AddRange(outputs);
        return this;
    }

    /// <summary>Declares outputs that it does not always write. Readers get those that exist.</summary>
    /// <param name="outputs">Files or folders, as for <see cref="Writes"/>.</param>
    public Activity MayWrite(params string[] outputs)
    {
        _draft.OptionalOutputs = [.. _draft.OptionalOutputs, .. outputs];
        return this;
    }

    /// <summary>Declares the files and folders that match a pattern as outputs.</summary>
    /// <param name="pattern">
    /// A pattern relative to the output directory, with <c>*</c>, <c>?</c>, <c>[...]</c> and <c>**</c>.
    /// </param>
    /// <param name="optional">Whether the activity completes although nothing matches.</param>
    public Activity WritesMatching(string pattern, bool optional = false)
    {
        _draft.OutputPatterns = [.. _draft.OutputPatterns, new OutputPattern(pattern, optional)];
        return this;
    }

    /// <summary>Reads one file and gives it to the program as standard input.</summary>
    public Activity Stdin(Input file)
    {
        _draft.StandardInput = file;
        return Reads(file);
    }

    /// <summary>Writes the program's standard output to a file, which is an output.</summary>
    /// <param name="path">A path below the working directory.</param>
    public Activity Stdout(string path)
    {
        _draft.StandardOutput = path;
        return this;
    }

    /// <summary>Writes the program's standard error to a file, which is an output.</summary>
    /// <param name="path">A path below the working directory; it may be that of <see cref="Stdout"/>.</param>
    public Activity Stderr(string path)
    {
        _draft.StandardError = path;
        return this;
    }

    /// <summary>Fails the attempt if the program prints a matching line, even if it exits with 0.</summary>
    /// <param name="pattern">A regular expression, searched in each line of standard output and standard error.</param>
    public Activity FailsOn([StringSyntax(StringSyntaxAttribute.Regex)] string pattern)
    {
        _draft.FailurePatterns = [.. _draft.FailurePatterns, pattern];
        return this;
    }

    /// <summary>
    /// Saves files of an unfinished attempt and gives them to the next attempt, on any agent. They are saved
    /// periodically, and after SIGTERM at a time limit, drain or preemption.
    /// </summary>
    /// <param name="paths">Files or folders below the working directory.</param>
    public Activity Checkpoint(params string[] paths)
    {
        CheckpointPolicy before = _draft.Checkpoint ?? new CheckpointPolicy([]);
        _draft.Checkpoint = before with { Paths = [.. before.Paths, .. paths] };
        return this;
    }

    /// <summary>Sets when the files of <see cref="Checkpoint"/> are saved.</summary>
    /// <param name="interval">The time between saves while it runs.</param>
    /// <param name="grace">The time that the program has between SIGTERM and SIGKILL; null for the default.</param>
    public Activity CheckpointEvery(TimeSpan interval, TimeSpan? grace = null)
    {
        _draft.Checkpoint = new CheckpointPolicy(_draft.Checkpoint?.Paths ?? [], interval, grace);
        return this;
    }

    /// <summary>Sets its priority among your ready activities. It does not affect the share of other users.</summary>
    /// <param name="priority">-1000 to 1000; higher runs first. The default is 0.</param>
    public Activity Priority(int priority)
    {
        _draft.Priority = priority;
        return this;
    }

    /// <summary>Limits how many of your activities with this limit run at a time, on all agents together.</summary>
    /// <param name="name">The limit's name, such as <c>"downloads"</c>; it is shared by all your campaigns.</param>
    /// <param name="max">How many may run at a time.</param>
    public Activity Limit(string name, int max)
    {
        _draft.Limits = [.. _draft.Limits.Where(limit => limit.Name != name), new ConcurrencyLimit(name, max)];
        return this;
    }

    /// <summary>Sets the working directory, by default <c>@agentdir/NAME</c>.</summary>
    public Activity WorksIn(string folder)
    {
        _draft.WorkingDirectory = folder;
        return this;
    }

    /// <summary>Sets the directory in which relative outputs lie, by default the working directory.</summary>
    public Activity LeavesIn(string folder)
    {
        _draft.OutputDirectory = folder;
        return this;
    }

    /// <summary>Waits for activities although no data comes from them.</summary>
    public Activity After(params Activity[] activities)
    {
        _draft.After.AddRange(activities);
        return this;
    }

    /// <summary>Says what it needs while it runs.</summary>
    /// <param name="cores">Processor cores; fractions are allowed.</param>
    /// <param name="memory">Memory with its unit, such as <c>"2 GiB"</c> or <c>"500 MB"</c>; null for no wish.</param>
    /// <param name="gpus">Whole accelerators.</param>
    public Activity Needs(double cores = 1, string? memory = null, int gpus = 0)
    {
        _draft.Needs = new NeedsDraft(cores, memory, gpus);
        return this;
    }

    /// <summary>Says where it runs.</summary>
    /// <param name="place">The name or an alias of an agent, or <c>tag:NAME</c>.</param>
    public Activity On(string place)
    {
        _draft.Place = place;
        return this;
    }

    /// <summary>Tries it again after a failure of its own; what the machines do wrong does not count.</summary>
    /// <param name="times">How often, 0 to 1000.</param>
    public Activity Retry(int times)
    {
        _draft.Retries = times;
        return this;
    }

    /// <summary>Retries it after a failure of its own, with raised limits or after a delay.</summary>
    /// <param name="times">How often, 0 to 1000.</param>
    /// <param name="memoryFactor">Multiplies the memory limit each time it runs out of memory; 1 to 100.</param>
    /// <param name="timeFactor">Multiplies the time limit each time it runs out of time; 1 to 100.</param>
    /// <param name="backoff">The wait before the first retry. It doubles with each further failure.</param>
    public Activity Retry(int times, double memoryFactor = 1, double timeFactor = 1, TimeSpan backoff = default)
    {
        RetryPolicy policy = new((int)Math.Round(memoryFactor * 100), (int)Math.Round(timeFactor * 100), backoff);
        _draft.RetryPolicy = policy == new RetryPolicy() ? null : policy;
        return Retry(times);
    }

    /// <summary>Limits how long one attempt may run.</summary>
    public Activity Within(TimeSpan limit)
    {
        _draft.TimeLimit = limit;
        return this;
    }

    /// <summary>Says how long it is expected to run on an agent of speed 1: the longest way is started first.</summary>
    public Activity Takes(TimeSpan expected)
    {
        _draft.ExpectedTime = expected;
        return this;
    }

    /// <summary>
    /// Says that the same command with the same inputs leaves the same outputs. An agent that ran it before then uses
    /// what it left, unless the campaign is run with <c>--no-reuse</c>. Not for what depends on the time, on chance or
    /// on files that it does not declare.
    /// </summary>
    public Activity Repeatable()
    {
        _draft.IsRepeatable = true;
        return this;
    }

    /// <summary>
    /// Says that its outputs are only for other activities: they are not shown, and are removed when those have ended
    /// well.
    /// </summary>
    public Activity Intermediate()
    {
        _draft.IsIntermediate = true;
        return this;
    }

    /// <summary>Sets a variable of its program's environment.</summary>
    public Activity Env(string name, string value)
    {
        _draft.Environment[name] = value;
        return this;
    }

    /// <summary>Has another plugin run the same words: <c>slurm</c> runs what <c>shell</c> does, as a job.</summary>
    /// <param name="plugin">The plugin's name, as <c>swarm plugin list</c> shows it.</param>
    public Activity By(string plugin)
    {
        _draft.Plugin = plugin;
        return this;
    }

    /// <summary>Sets an option of its plugin.</summary>
    public Activity With(string option, string value)
    {
        _draft.Options[option] = value;
        return this;
    }

    /// <summary>
    /// Gives a map its elements: one for each value. Said more than once, there is one for each combination.
    /// </summary>
    /// <param name="names">
    /// The name by which the command asks for the value; several with blanks between them for values of several words.
    /// </param>
    /// <param name="values">The values; numbers are written with a decimal point.</param>
    public Activity ForEach<T>(string names, IEnumerable<T> values)
    {
        string[] texts = [.. values.Select(value => string.Create(CultureInfo.InvariantCulture, $"{value}"))];
        _draft.TornValue ??= texts.FirstOrDefault(ElementGrid.IsTorn);
        _draft.HasGrid = true;
        _draft.Options[ElementGrid.Option] = ElementGrid.Multiply(
            _draft.Options.GetValueOrDefault(ElementGrid.Option), names, texts);
        return this;
    }

    /// <summary>
    /// Gives a map one element for each row of a sample sheet. The command names a column as <c>{column}</c>, with
    /// <c>_</c> for each space or brace in the column's name.
    /// </summary>
    public Activity ForEach(SampleSheet sheet)
    {
        // A column of notes with line breaks cannot be sent, which matters only if the command uses it.
        string command = _draft.Line ?? string.Join(' ', _draft.Arguments);
        (string Column, string Name)[] columns =
        [
            .. sheet.Columns
                .Select(column => (Column: column, Name: string.Concat(
                    column.Select(c => char.IsWhiteSpace(c) || c is '{' or '}' ? '_' : c))))
                .Where(one => command.Contains($"{{{one.Name}}}", StringComparison.Ordinal)
                    || !sheet.Any(row => ElementGrid.IsTorn(row[one.Column]))),
        ];
        _draft.TornValue ??= sheet.SelectMany(row => columns.Select(one => row[one.Column]))
            .FirstOrDefault(ElementGrid.IsTorn);
        _draft.HasGrid = true;
        _draft.Options[ElementGrid.Option] = ElementGrid.Multiply(
            _draft.Options.GetValueOrDefault(ElementGrid.Option),
            [.. columns.Select(one => one.Name)],
            [.. sheet.Select(row => string.Join('\t', columns.Select(one => row[one.Column])))]);
        return this;
    }

    /// <summary>Gives a map so many elements, which differ by their <c>{index}</c> alone.</summary>
    public Activity ForEach(int count) => With("count", count.ToString(CultureInfo.InvariantCulture));

    /// <summary>Its name.</summary>
    public override string ToString() => Name;
}
