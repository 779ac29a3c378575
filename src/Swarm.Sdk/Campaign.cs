using System.Runtime.CompilerServices;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Steering;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk;

/// <summary>
/// Builds a campaign: a DAG of activities whose dependencies follow from what they read and write. A campaign is a C#
/// program, so the compiler checks its structure. All other problems are reported together before anything is sent.
/// </summary>
public sealed partial class Campaign
{
    /// <summary>The plugin option that passes the whole command line to a shell.</summary>
    internal const string ShellOption = "shell";

    /// <summary>The prefix of a step's Bash script. It has no line break, to preserve line numbers.</summary>
    internal const string StrictMode = "set -euo pipefail; ";

    private readonly List<Activity> _activities = [];

    /// <summary>Creates a campaign.</summary>
    /// <param name="name">The campaign's name.</param>
    /// <param name="id">
    /// A fixed id of 1 to 64 characters from a–z, 0–9, '-' and '_', which makes dispatch idempotent. Null generates a
    /// new id for each dispatch.
    /// </param>
    /// <param name="file">
    /// The source file, supplied by the compiler. Relative inputs are resolved against its folder.
    /// </param>
    public Campaign(string name, string? id = null, [CallerFilePath] string file = "")
    {
        Name = name;
        Id = id;
        File = file;
        UnhandledExceptionReporter.Install();
        Scheduler = ProgramTurn.Join(ProgramScheduler.OfProcess ?? new(ownsProcess: false));
        ProgramExit.WatchMainThread();
    }

    /// <summary>The campaign's name.</summary>
    public string Name { get; }

    /// <summary>The fixed id, or null.</summary>
    public string? Id { get; }

    /// <summary>The activities, in the order in which they were added.</summary>
    public IReadOnlyList<Activity> Activities => _activities;

    /// <summary>
    /// Its priority among your campaigns, -1000 to 1000; higher runs first. It does not affect the share of other
    /// users.
    /// </summary>
    public int Priority { get; set; }

    /// <summary>
    /// When this many activities have failed after their retries, the others are canceled and the campaign fails. The
    /// default is 0, with which all work runs that does not depend on a failure.
    /// </summary>
    /// <remarks>
    /// Running activities are canceled too, except those that start at most once. Hooks still run, and their failures
    /// do not count. A task array counts as one activity, but on its last try it also stops when this many of its
    /// elements have failed, unless it runs on Dask or Parsl. A program that awaits its steps cannot use this setting.
    /// </remarks>
    public int StopAfterFailures { get; set; }

    internal string File { get; }

    internal MetadataDraft Annotations { get; } = new();

    internal bool StaysAtSite { get; private set; }

    internal List<Input> KeptAtSite { get; } = [];

    internal string? Resumes { get; private set; }

    /// <summary>
    /// Keeps all activities at the site where the campaign is submitted: none is delegated to a linked one.
    /// </summary>
    public Campaign StayAtSite()
    {
        Scopes.Last().StaysAtSite = true;
        return this;
    }

    /// <summary>
    /// Keeps data at the site where the campaign is submitted. An activity that reads or produces any of it is never
    /// delegated. What is computed from it is kept too, until a step calls <see cref="Activity.ReleaseFromSite"/>.
    /// </summary>
    /// <remarks>
    /// A mark on a trigger's files covers every reader of the watched folder. A mark on a block's output covers its
    /// whole body, and one on a block's input covers all that the block generates. An activity that reaches a kept path
    /// through a symbolic link stays too. A released output that is only a link to a kept input fails its activity with
    /// <c>OutputRejected</c>. A mark that matches nothing gets a warning.
    /// </remarks>
    /// <param name="data">Files or folders, such as <c>instrument://raw</c>, or the outputs of activities.</param>
    public Campaign KeepAtSite(params Input[] data)
    {
        Scopes.Last().KeptAtSite.AddRange(data);
        return this;
    }

    /// <summary>
    /// Reuses the results of an earlier campaign where nothing has changed, as <c>swarm campaign run --resume</c> does.
    /// </summary>
    /// <remarks>
    /// If the earlier campaign was itself resumed, those before it count too, up to 64. An agent confirms each reuse in
    /// a check that starts no program but counts as an attempt, and repeats the uploads of the result. An output of
    /// more than 24 files is compared as a whole, so all of its readers run again if one file has changed. The batch
    /// options <c>nodes</c>, <c>tasks-per-node</c> and <c>flags</c> count as changes, because they can set the number
    /// of ranks.
    /// </remarks>
    /// <param name="earlier">An id, the beginning of one, or a name; null for your last campaign of this name.</param>
    public Campaign Resume(string? earlier = null)
    {
        Resumes = earlier ?? CampaignResume.Last;
        return this;
    }

    /// <summary>
    /// Adds metadata for provenance exports and <c>swarm data ls --where</c>. It does not affect the reuse of results.
    /// </summary>
    /// <param name="key">A letter, then up to 63 letters, digits, '-' and '_'. A campaign has at most 32 keys.</param>
    /// <param name="value">At most 1,024 characters, on one line.</param>
    public Campaign Metadata(string key, string value)
    {
        Annotations.Set(key, value);
        return this;
    }

    /// <summary>Adds metadata to a bundled or outside input file, or to all files of a bundled folder.</summary>
    /// <param name="reference">
    /// An input as given to <see cref="Activity.Reads(Input[])"/>, or a path in a bundled folder.
    /// </param>
    /// <param name="key">The key, as for <see cref="Metadata"/>.</param>
    /// <param name="value">The value.</param>
    public Campaign InputMetadata(string reference, string key, string value)
    {
        Annotations.Set(reference, key, value);
        return this;
    }

    /// <summary>Adds an activity that copies data to a destination.</summary>
    /// <remarks>
    /// The destination is always a folder, and may also be in external storage. If two activities of a campaign put
    /// different files at one path, the later file stays if one activity waits for the other. Otherwise the second to
    /// finish fails with <c>BadReference</c>. Published files are read-only, and their read permissions travel with
    /// their content, limited by the agent's umask. Files with equal content leave an agent with the strictest of their
    /// modes.
    /// </remarks>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="from">The source.</param>
    /// <param name="to">The destination: <c>AGENT://path</c> or <c>@agentdir/path</c>.</param>
    public Activity Transfer(string name, Input from, string to) =>
        Add(new ActivityDraft(name, "transfer")).Reads(from).Writes(to);

    /// <summary>Adds an activity that does nothing, for ordering, benchmarks and tests.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    public Activity Noop(string name) => Add(new ActivityDraft(name, "noop"));

    /// <summary>
    /// Submits the campaign and returns once it is durable. It uses the agent in <c>SWARM_AGENT</c>, or else the first
    /// local agent. It takes no steps afterwards. If the program has awaited a step before, this closes it once the
    /// program waits for no step any more.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting for the response; it is safe to retry with the same id.</param>
    /// <exception cref="CampaignInvalidException">
    /// The campaign is invalid; all problems are listed and nothing was sent.
    /// </exception>
    /// <exception cref="SwarmException">
    /// No agent is reachable, or the agent refused; the message names the remedy.
    /// </exception>
    public async Task<CampaignRun> DispatchAsync(CancellationToken cancellationToken = default)
    {
        if (IsToClose)
        {
            return await CloseAsync(cancellationToken).ConfigureAwait(false);
        }

        FrozenCampaign frozen = await FreezeAsync(null, cancellationToken).ConfigureAwait(false);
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

        return LatestRun = new CampaignRun(client, frozen.Graph.Id, ownsClient: true) { Warnings = warnings };
    }

    /// <summary>Submits the campaign through the given client and returns once it is durable.</summary>
    /// <param name="client">The client; keep it open while the run is watched.</param>
    /// <param name="cancellationToken">Stops waiting for the response; it is safe to retry with the same id.</param>
    /// <exception cref="CampaignInvalidException">
    /// The campaign is invalid; all problems are listed and nothing was sent.
    /// </exception>
    /// <exception cref="SwarmException">
    /// No agent is reachable, or the agent refused; the message names the remedy.
    /// </exception>
    public async Task<CampaignRun> DispatchAsync(SwarmClient client, CancellationToken cancellationToken = default)
    {
        if (IsToClose)
        {
            return await CloseAsync(cancellationToken).ConfigureAwait(false);
        }

        FrozenCampaign frozen = await FreezeAsync(client, cancellationToken).ConfigureAwait(false);
        await CampaignNotice.PlanAndExitAsync(frozen, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<string> warnings = await SendAsync(client, frozen, cancellationToken).ConfigureAwait(false);
        return LatestRun = new CampaignRun(client, frozen.Graph.Id, ownsClient: false) { Warnings = warnings };
    }

    /// <summary>The swarm's <see cref="SwarmSchemes"/>; null until it has been asked.</summary>
    internal string[]? Schemes { get; set; }

    /// <summary>The agents that the swarm had when it was asked for its <see cref="Schemes"/>.</summary>
    internal IReadOnlyList<Views.AgentEntry> Agents { get; set; } = [];

    /// <summary>Checks the campaign and reads its files, without sending anything.</summary>
    internal Task<FrozenCampaign> FreezeAsync(CancellationToken cancellationToken) =>
        new CampaignFreezer(this, null) { IsOffline = true }.FreezeAsync(cancellationToken);

    /// <summary>The same for the swarm of a client, or with null for the default one.</summary>
    internal async Task<FrozenCampaign> FreezeAsync(SwarmClient? client, CancellationToken cancellationToken)
    {
        LaterCampaigns.Number(this);
        Schemes = null;
        MapActivities = await MapWidth.ChooseAsync(this, client, cancellationToken).ConfigureAwait(false);
        FrozenCampaign frozen =
            await new CampaignFreezer(this, client).FreezeAsync(cancellationToken).ConfigureAwait(false);
        LaterCampaigns.Note(frozen.Graph.Id);
        frozen = frozen with { Warnings = [.. frozen.Warnings, .. TemplateClock.Check(this)] };
        return LatestRun is not { } earlier || frozen.Graph.Id.Text == earlier.Id || frozen.Resumes is not null ? frozen
            : frozen with
            {
                Warnings =
                [
                    .. frozen.Warnings,
                    $"this dispatch runs the steps of campaign {earlier.Id} again; to add steps to a running campaign, "
                        + "await them without DispatchAsync()",
                ],
            };
    }

    /// <summary>The frozen campaign with the id of the one that it resumes, if it is to resume one.</summary>
    internal static Task<FrozenCampaign> WithResumeAsync(
        FrozenCampaign frozen, SwarmClient client, CancellationToken cancellationToken) =>
        (CampaignResume.Requested ?? frozen.Resumes) is { } earlier && !CampaignFreezer.IsFresh
            ? CampaignResume.ApplyAsync(frozen, earlier, client, cancellationToken) : Task.FromResult(frozen);

    /// <summary>Submits a frozen campaign and tells the command that runs this program.</summary>
    /// <returns>The warnings.</returns>
    internal static async Task<IReadOnlyList<string>> SendAsync(
        SwarmClient client, FrozenCampaign frozen, CancellationToken cancellationToken)
    {
        frozen = await WithResumeAsync(frozen, client, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<string> warnings =
        [
            .. frozen.Warnings,
            .. await LaunchRecorder.SubmitAsync(frozen, client, cancellationToken).ConfigureAwait(false),
        ];
        await CampaignNotice.AnnounceAsync(frozen, warnings, cancellationToken).ConfigureAwait(false);
        return warnings;
    }

    // An invalid reference is reported with the other problems when the campaign is frozen.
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

    internal Activity Add(ActivityDraft draft)
    {
        Activity activity = new(this, draft);
        Scheduler.TakeFloor();
        activity.Draft.AddedAfter = _open is null ? null : Steering.CaughtFailures.LastThrown;
        lock (Gate)
        {
            _activities.Add(activity);
        }

        return activity;
    }
}
