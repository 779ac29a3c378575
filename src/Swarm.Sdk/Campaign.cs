using System.Globalization;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// A campaign while it is being written: activities, what they read and write, and so what depends on what. A campaign
/// is a C# program; the compiler is its schema, and everything else that is wrong is reported together before anything
/// is sent.
/// </summary>
public sealed class Campaign
{
    /// <summary>The option by which a shell gets the line whole.</summary>
    internal const string ShellOption = "shell";

    /// <summary>What <see cref="Bash"/> puts before a script, on its first line so that line numbers stay.</summary>
    internal const string StrictMode = "set -euo pipefail; ";

    private readonly List<Activity> _activities = [];
    private string? _resumes;

    /// <summary>Begins a campaign.</summary>
    /// <param name="name">What people call it.</param>
    /// <param name="id">
    /// Fixes its id, 1 to 64 of a–z, 0–9, '-' and '_': dispatching the same campaign under the same id twice is one
    /// run. Null for a new id each time it is dispatched.
    /// </param>
    /// <param name="file">The file it is written in, filled in by the compiler; relative inputs lie beside it.</param>
    public Campaign(string name, string? id = null, [CallerFilePath] string file = "")
    {
        Name = name;
        Id = id;
        File = file;
        UncaughtRefusals.Watch();
    }

    /// <summary>What people call it.</summary>
    public string Name { get; }

    /// <summary>Its fixed id, or null.</summary>
    public string? Id { get; }

    /// <summary>Its activities, in the order in which they were added.</summary>
    public IReadOnlyList<Activity> Activities => _activities;

    /// <summary>
    /// Its priority among your campaigns, -1000 to 1000; higher runs first. It does not affect the share of other
    /// users.
    /// </summary>
    public int Priority { get; set; }

    internal string File { get; }

    /// <summary>
    /// Reuses the results of an earlier campaign where nothing has changed, as <c>swarm campaign run --resume</c> does.
    /// </summary>
    /// <param name="earlier">An id, the beginning of one, or a name; null for your last campaign of this name.</param>
    public Campaign Resume(string? earlier = null)
    {
        _resumes = earlier ?? CampaignResume.Last;
        return this;
    }

    /// <summary>Reads a sample sheet: a CSV or TSV file whose first row names the columns.</summary>
    /// <param name="path">Its path; a relative one starts at the folder of the campaign file.</param>
    /// <exception cref="SwarmException">It cannot be read or is malformed; the message names the line.</exception>
    public SampleSheet ReadSheet(string path) =>
        Sheets.SheetReader.Read(CampaignFolder.Of(File).Resolve(path), path);

    /// <summary>
    /// Adds an activity that runs a Bash script with <c>-euo pipefail</c>: a failing command, a failing part of a pipe
    /// or an unset variable fails the activity.
    /// </summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="script">The script's text, of one or more lines.</param>
    /// <param name="program">A program that is fetched into the working directory and made executable.</param>
    public Activity Bash(string name, string script, Input? program = null) =>
        // A campaign file that was saved on Windows has CRLF in its multi-line strings.
        Shell(name, StrictMode + script.Replace("\r\n", "\n", StringComparison.Ordinal), program, "/bin/bash");

    /// <summary>Adds an activity that runs a program by a command line.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="line">
    /// The command line, split by the quoting rules of POSIX. No shell sees it, unless <paramref name="shell"/> names
    /// one.
    /// </param>
    /// <param name="script">A program or script that is fetched into the working directory under its base name.</param>
    /// <param name="shell">
    /// An interpreter that gets the line whole; null for none. A shell ignores a failure unless it is that of the last
    /// command, so prefer <see cref="Bash"/>.
    /// </param>
    public Activity Shell(string name, string line, Input? script = null, string? shell = null)
    {
        ActivityDraft draft = shell is null
            ? new ActivityDraft(name, "shell") { Line = line }
            : new ActivityDraft(name, "shell") { Arguments = [line], Options = { [ShellOption] = shell } };
        return Add(draft, script);
    }

    /// <summary>
    /// Adds an activity that runs a Python script. Which Python, is said by <see cref="Activity.With"/>:
    /// <c>"venv"</c>, <c>"conda"</c>, <c>"module"</c>, and <c>"requires"</c> for the packages it needs.
    /// </summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="script">The script, fetched into the working directory.</param>
    /// <param name="arguments">Its arguments, as they are.</param>
    public Activity Python(string name, Input script, params string[] arguments) =>
        Add(new ActivityDraft(name, "python") { Arguments = [TextOf(script), .. arguments] }, script);

    /// <summary>
    /// Adds an activity that is a workflow of its own. <c>dask</c> runs a Python script with a cluster of as many
    /// workers as it needs cores: a <c>Client()</c> without arguments finds it.
    /// </summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="engine">
    /// The plugin that runs it: <c>dask</c>, <c>parsl</c>, <c>snakemake</c>, <c>cwltool</c> or a site's own.
    /// </param>
    /// <param name="file">The script or workflow, fetched into the working directory.</param>
    /// <param name="arguments">Its arguments, as they are.</param>
    public Activity Workflow(string name, string engine, Input file, params string[] arguments) =>
        Add(new ActivityDraft(name, engine) { Arguments = [TextOf(file), .. arguments] }, file);

    /// <summary>
    /// Adds an activity that calls a static C# method in a process of its own. What it returns is in
    /// <c>result.json</c>, which it may write like any output.
    /// </summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="program">The folder of a published program, named like the program.</param>
    /// <param name="method">The method with its namespace and type, such as <c>Beam.Scores.Of</c>.</param>
    /// <param name="arguments">One for each parameter: texts, numbers and truths.</param>
    public Activity Function(string name, Input program, string method, params object[] arguments)
    {
        string folder = program.Name ?? (Read(program) is { } reference ? ActivityInput.Of(reference).Name : "");
        folder = (folder.Length > 0 ? folder : program.Reference.Split('/')[^1]).TrimEnd('/');
        string[] words = [.. arguments.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one}"))];
        return Add(new ActivityDraft(name, "function")
        {
            Arguments = [$"{folder}/{folder.Split('/')[^1]}.dll", method, .. words],
        }).Reads(program);
    }

    /// <summary>
    /// Adds an activity that runs one command for each element that <c>ForEach</c> gives it, as many at
    /// a time as it needs cores.
    /// </summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="line">
    /// The command line, split by the quoting rules of POSIX, with <c>{name}</c> for values and <c>{index}</c>.
    /// </param>
    /// <param name="script">A program or script that is fetched into the working directory under its base name.</param>
    /// <param name="engine">
    /// The plugin that runs it: <c>map</c> itself, <c>dask</c>, <c>parsl</c>, or another that takes maps.
    /// </param>
    public Activity Map(string name, string line, Input? script = null, string engine = "map") =>
        Add(new ActivityDraft(name, engine) { Line = line }, script);

    /// <summary>Adds an activity that runs a program with its arguments as they are.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="argv">The program and its arguments.</param>
    public Activity Run(string name, params string[] argv) =>
        Add(new ActivityDraft(name, "shell") { Arguments = argv });

    /// <summary>Adds an activity that puts data in a place.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="from">What is put there.</param>
    /// <param name="to">Where: <c>AGENT://path</c>, or <c>@agentdir/path</c>.</param>
    public Activity Transfer(string name, Input from, string to) =>
        Add(new ActivityDraft(name, "transfer")).Reads(from).Writes(to);

    /// <summary>Adds an activity that does nothing: to order others, to measure, to test.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    public Activity Noop(string name) => Add(new ActivityDraft(name, "noop"));

    /// <summary>Adds an activity for any plugin, its options by <see cref="Activity.With"/>.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="plugin">The plugin's name, as <c>swarm plugin list</c> shows it.</param>
    /// <param name="arguments">What the plugin takes in order.</param>
    public Activity Plugin(string name, string plugin, params string[] arguments) =>
        Add(new ActivityDraft(name, plugin) { Arguments = arguments });

    /// <summary>
    /// Sends the campaign and returns once it is durable. The agent is the one that <c>SWARM_AGENT</c> names, else the
    /// first local one.
    /// </summary>
    /// <param name="cancellationToken">Gives up waiting for the answer; ask again under the same id.</param>
    /// <exception cref="CampaignInvalidException">
    /// Something is wrong; all problems are listed, nothing was sent.
    /// </exception>
    /// <exception cref="SwarmException">
    /// No agent answers, or the agent refused; the message names the remedy.
    /// </exception>
    public async Task<CampaignRun> DispatchAsync(CancellationToken cancellationToken = default)
    {
        FrozenCampaign frozen = await FreezeAsync(cancellationToken).ConfigureAwait(false);
        await CampaignNotice.PlanAndExitAsync(frozen, cancellationToken).ConfigureAwait(false);
        SwarmClient client = SwarmClient.Connect();
        IReadOnlyList<string>? warnings = null;
        try
        {
            warnings = await SendAsync(client, frozen, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (warnings is null)
            {
                client.Dispose();
            }
        }

        return new CampaignRun(client, frozen.Graph.Id, ownsClient: true) { Warnings = warnings };
    }

    /// <summary>Sends the campaign by a client of the caller's and returns once it is durable.</summary>
    /// <param name="client">The client; it must live as long as the run is watched.</param>
    /// <param name="cancellationToken">Gives up waiting for the answer; ask again under the same id.</param>
    /// <exception cref="CampaignInvalidException">
    /// Something is wrong; all problems are listed, nothing was sent.
    /// </exception>
    /// <exception cref="SwarmException">
    /// No agent answers, or the agent refused; the message names the remedy.
    /// </exception>
    public async Task<CampaignRun> DispatchAsync(SwarmClient client, CancellationToken cancellationToken = default)
    {
        FrozenCampaign frozen = await FreezeAsync(cancellationToken).ConfigureAwait(false);
        await CampaignNotice.PlanAndExitAsync(frozen, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<string> warnings = await SendAsync(client, frozen, cancellationToken).ConfigureAwait(false);
        return new CampaignRun(client, frozen.Graph.Id, ownsClient: false) { Warnings = warnings };
    }

    /// <summary>Checks the campaign and reads its files, without sending anything.</summary>
    internal Task<FrozenCampaign> FreezeAsync(CancellationToken cancellationToken) =>
        new CampaignFreezer(this).FreezeAsync(cancellationToken);

    private async Task<IReadOnlyList<string>> SendAsync(
        SwarmClient client, FrozenCampaign frozen, CancellationToken cancellationToken)
    {
        if ((CampaignResume.Requested ?? _resumes) is { } earlier && !CampaignFreezer.IsFresh)
        {
            frozen = await CampaignResume.ApplyAsync(frozen, earlier, client, cancellationToken).ConfigureAwait(false);
        }

        IReadOnlyList<string> warnings =
            [.. frozen.Warnings, .. await client.SubmitAsync(frozen, cancellationToken).ConfigureAwait(false)];
        await CampaignNotice.AnnounceAsync(frozen, warnings, cancellationToken).ConfigureAwait(false);
        return warnings;
    }

    // Agents replace the text of a reference as they write it: without the './' that its author may have written.
    private static string TextOf(Input input) => Read(input)?.ToString() ?? input.Reference;

    // What is wrong with a reference is said with everything else, when the campaign is frozen.
    internal static DataRef? Read(Input input)
    {
        try
        {
            return DataRef.Parse(input.Reference);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private Activity Add(ActivityDraft draft, Input? script = null)
    {
        if (script is { } input)
        {
            draft.Inputs.Add(new InputDraft(input, IsScript: true));
        }

        Activity activity = new(this, draft);
        _activities.Add(activity);
        return activity;
    }
}
