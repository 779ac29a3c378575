using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk;

// The words whose activities are decided while the campaign runs. Each body is built once, as a template.
public sealed partial class Campaign
{
    private const int WebhookRetries = 5;

    private static readonly TimeSpan s_webhookBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_webhookLimit = TimeSpan.FromMinutes(1);

    /// <summary>The campaign or body around this body; null for a campaign.</summary>
    internal Campaign? Parent { get; private init; }

    /// <summary>The number of bodies from the campaign down to this one.</summary>
    internal int Level => Parent is null ? 0 : Parent.Level + 1;

    /// <summary>The name that means the previous round, in the body of a loop; otherwise null.</summary>
    internal string? PreviousName { get; private init; }

    /// <summary>This body and those around it, innermost first.</summary>
    internal IEnumerable<Campaign> Scopes => Parent is null ? [this] : Parent.Scopes.Prepend(this);

    /// <summary>Names outputs of an earlier campaign as an input. They are found when this one is dispatched.</summary>
    /// <remarks>
    /// The lookup uses your rights, so <c>swarm campaign plan</c> needs an agent too. Some agent of this site must
    /// still hold the files. A detached program must call this before its first await.
    /// </remarks>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="activity">The name of one of its completed activities.</param>
    /// <param name="path">
    /// A file or folder among its outputs; empty for all, in a folder named like the activity.
    /// </param>
    public static Input OutputOf(string campaign, string activity, string path = "") =>
        EarlierOutputs.InputFor(campaign, activity, path);

    /// <summary>Runs some activities once for each file that an earlier activity produces.</summary>
    /// <param name="name">The name of the whole, and the beginning of its activities' names.</param>
    /// <param name="files">An activity's output, or a folder of it.</param>
    /// <param name="body">Adds the activities to its first argument, and returns the one with the results.</param>
    /// <param name="max">The most files; with more, it fails.</param>
    /// <returns>
    /// An activity that completes after all of them. Its output has a folder of results for each file.
    /// </returns>
    public Activity ForEachFile(
        string name, Output files, Func<Campaign, FileItem, Activity> body, int max = Expansion.DefaultMaxItems) =>
        ForEachFile(name, files, "", body, max);

    /// <summary>Runs some activities once for each produced file that matches a pattern.</summary>
    /// <param name="name">The name of the whole, and the beginning of its activities' names.</param>
    /// <param name="files">An activity's output, or a folder of it.</param>
    /// <param name="pattern">
    /// A glob for the file's name, such as <c>*.fq</c>; with a slash, for its path below <paramref name="files"/>.
    /// </param>
    /// <param name="body">Adds the activities to its first argument, and returns the one with the results.</param>
    /// <param name="max">The most matching files; with more, it fails.</param>
    /// <returns>
    /// An activity that completes after all of them. Its output has a folder of results for each file.
    /// </returns>
    public Activity ForEachFile(
        string name,
        Output files,
        string pattern,
        Func<Campaign, FileItem, Activity> body,
        int max = Expansion.DefaultMaxItems) =>
        AddBlock(
            new Expansion(ExpansionKind.EachFile, name) { MaxItems = max, Pattern = pattern },
            files,
            Body(inner => body(inner, new FileItem(inner.Level, files.Reference.Activity))));

    /// <summary>Runs some activities once for each line of a file that an earlier activity produces.</summary>
    /// <remarks>
    /// The file may have the encodings of a sample sheet, and a line may have 32,768 characters. Quotes have no
    /// meaning, and a header is not skipped.
    /// </remarks>
    /// <param name="name">The name of the whole, and the beginning of its activities' names.</param>
    /// <param name="file">The file. Blank lines are skipped.</param>
    /// <param name="body">Adds the activities to its first argument, and returns the one with the results.</param>
    /// <param name="separator">What separates the columns; null for blanks and tabs.</param>
    /// <param name="max">The most lines; with more, it fails.</param>
    /// <returns>
    /// An activity that completes after all of them. Its output has a folder of results for each line.
    /// </returns>
    public Activity ForEachLine(
        string name,
        Output file,
        Func<Campaign, LineItem, Activity> body,
        char? separator = null,
        int max = Expansion.DefaultMaxItems) =>
        AddBlock(
            new Expansion(ExpansionKind.EachLine, name) { MaxItems = max, Separator = $"{separator}" },
            file,
            Body(inner => body(inner, new LineItem(inner.Level))));

    /// <summary>Runs the sub-campaign that an earlier activity describes in a JSON file.</summary>
    /// <remarks>
    /// A name in the file means an activity of the file, or else one that the block waits for. A relative input means a
    /// file that <c>ExpansionBounds.Data</c> bundles. If the file is invalid, exceeds a bound or is forbidden by every
    /// agent's <c>allow</c>, nothing is added and the block fails. Either all of the file's results have
    /// <c>ifCompleted</c>, or none. A hook without <c>on</c> is a hook of the start.
    /// </remarks>
    /// <param name="name">The name of the whole, and the beginning of its activities' names.</param>
    /// <param name="file">The file.</param>
    /// <param name="bounds">What it may contain; null for the defaults.</param>
    /// <returns>An activity that completes after all of its activities. Its output has their results.</returns>
    public Activity Expand(string name, Output file, ExpansionBounds? bounds = null) =>
        AddBlock(
            new Expansion(ExpansionKind.SubCampaign, name) { Bounds = bounds ?? new ExpansionBounds() }, file, null);

    /// <summary>
    /// Adds an activity that waits, holding no core, until the owner runs <c>swarm activity approve</c> or
    /// <c>reject</c>. Order it with <see cref="Activity.After"/>.
    /// </summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    public Activity Approval(string name) => Add(new ActivityDraft(name, "noop") { NeedsApproval = true });

    /// <summary>Adds an activity that posts a JSON message, usually with <see cref="Activity.AsHook"/>.</summary>
    /// <param name="name">Its name, unique in the campaign.</param>
    /// <param name="address">
    /// A URL at a host in an agent's <c>webhooks.hosts</c>, or the name of an endpoint there.
    /// </param>
    public Activity Webhook(string name, string address) =>
        Add(new ActivityDraft(name, WebhookAddress.Plugin) { Arguments = [address], IsWebhook = true })
            .Retry(WebhookRetries, backoff: s_webhookBackoff).Within(s_webhookLimit);

    /// <summary>The activities as the JSON text that <see cref="Expand"/> reads. No file is bundled.</summary>
    /// <param name="results">The outputs to gather; none for those that no other activity reads.</param>
    /// <exception cref="CampaignInvalidException">An activity is malformed.</exception>
    public string ToSubCampaign(params Input[] results)
    {
        List<CampaignProblem> problems = [];
        ActivitySpec[] activities = BlockFreezer.FreezeAll(this, problems, []);
        if (KeptAtSite.Count > 0)
        {
            problems.Add(new(
                null, "a sub-campaign cannot carry KeepAtSite", "call that in the campaign that expands it"));
        }

        if (StaysAtSite)
        {
            // A sub-campaign has no settings.
            activities = [.. activities.Select(activity => activity with { StaysAtSite = true })];
        }

        Activity gather = new Activity(this, new ActivityDraft("results", Expansion.Plugin)).Reads(results);
        SubCampaign body = new(activities, new ActivityFreezer(gather, problems).Freeze().Inputs);
        return problems.Count == 0 ? CampaignBytes.ToJson(body) : throw new CampaignInvalidException(problems);
    }

    private BodyDraft Body(Func<Campaign, Activity> build)
    {
        Campaign inner = new(Name, null, File) { Parent = this };
        return new BodyDraft(inner, build(inner).Name);
    }

    private Activity AddBlock(Expansion expansion, Output? source, BodyDraft? body, BodyDraft? otherwise = null) =>
        Add(new ActivityDraft(expansion.Join, Expansion.Plugin)
        {
            Block = new BlockDraft(expansion with { Level = Level + 1 }, source?.Reference, body, otherwise),
        });
}
