using Swarm.Analysis.Client;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>
/// The human-readable report of a campaign: activities, failures, outputs and suggested next commands.
/// </summary>
internal sealed class CampaignOverview(SwarmClient client, CommandContext context)
{
    private const int MaxRows = 40;
    private const int MaxGroups = 15;
    private const int MaxOutputs = 20;
    private const int MaxReasons = 5;
    private const int MaxFetched = 20_000;
    private const int MaxSearched = 1_000;

    /// <summary>Whether a large campaign gets a row for each step instead of each activity.</summary>
    internal bool IsSummary { get; init; }

    /// <summary>
    /// Whether the campaign's program has functions. It prints their values itself, so their files are left out, and a
    /// campaign of only functions gets few lines.
    /// </summary>
    internal FunctionShare Functions { get; init; }

    /// <summary>Whether outputs have their SHA-256, unless there are too many to list.</summary>
    internal bool ShowsDigests { get; init; }

    /// <summary>Whether running agents are asked if they still hold their results, which a run just proved.</summary>
    internal bool AsksHolders { get; init; }

    /// <summary>Whether it ends with the outputs and the command that fetches them, which were not saved.</summary>
    internal bool SuggestsFetch { get; init; } = true;

    /// <summary>The command line that started the campaign, without secrets; null to ask the agent for it.</summary>
    internal string? CommandLine { get; init; }

    /// <summary>Whether the results belong in one folder.</summary>
    internal bool FetchesFlat { get; init; }

    /// <summary>Makes the overview; the agent is asked for what the report's page does not show.</summary>
    internal async Task<Report> OfAsync(CampaignReport report, CancellationToken cancellationToken)
    {
        CampaignSummary summary = report.Summary;
        string id = summary.Id;
        bool isWhole = report.Activities.Count == summary.Activities;
        IReadOnlyList<ActivitySummary> failed = [.. report.Activities.Where(one => one.State == ActivityState.Failed)];
        if (failed.Count < summary.Failed
            && await ListAsync(
                id, new ActivityFilter { States = [ActivityState.Failed] }, MaxFetched, cancellationToken)
                is { Count: > 0 } more)
        {
            failed = more;
        }

        Report overview = CampaignReports.Head(
            summary,
            context.Time,
            isWhole ? report.Activities.Count(CampaignReports.AwaitsOutage) : 0,
            failed.Count(one => one.IsExcused));
        await RemainingTime.AddToAsync(overview, client, summary, context.Time, cancellationToken);
        if (Functions == FunctionShare.All)
        {
            overview.Without("name", "owner", "submittedMicros", "lastChange");
        }

        if (Functions != FunctionShare.All || summary.State != ActivityState.Completed)
        {
            await AddActivitiesAsync(overview, report, cancellationToken);
        }

        new FailureGroups(id, context.AgentFlag).AddTo(overview, [.. failed.Where(one => !one.IsExcused)], report);
        overview.Lines("", "canceled", await CancelReasonsAsync(report, cancellationToken));
        overview.Lines("", "waiting", [.. report.Waits.SelectMany(wait => wait.Lines)], Tone.Strong);
        IEnumerable<string> warnings =
            report.Warnings.Select(line => line == Leftovers.FetchLine(id) ? line + context.AgentFlag : line);
        if (report.UnlistedWarnings > 0)
        {
            warnings = warnings.Append(
                $"{Quantities.Count(report.UnlistedWarnings, "more warning is", "more warnings are")} not shown; list "
                + $"all: swarm activity list {id} --warnings{context.AgentFlag}");
        }

        overview.Lines("", "warnings", [.. warnings.SelectMany(CampaignReports.LinesOf)], Tone.Strong);
        OutputWhereabouts places =
            await OutputWhereabouts.ReadAsync(client, report, !AsksHolders, cancellationToken);
        PublishedFile[] outputs =
            [.. report.Published.Where(file => Functions == FunctionShare.None || !IsValue(file))];
        overview.Lines("", "outputs", SuggestsFetch ? Outputs(id, outputs, places) : []);
        overview.Lines("", "missing", MissingResult.Explain(places.Missing, context.AgentFlag), Tone.Bad);
        if (summary.State == ActivityState.Failed)
        {
            string line = CommandLine ?? await LaunchRecorder.CommandLineOfAsync(client, id, cancellationToken);
            string resume = ResumeCommand.Of(line, id, summary.ResumedFrom.Length > 0, context.AgentFlag);
            (string title, string command) = ResumeCommand.IsOfTrigger(line)
                ? ("run what failed again", $"swarm campaign retry {ShellWords.Quote(id)}{context.AgentFlag}")
                : ($"after a fix, run only what changed or failed{ResumeCommand.NoteOn(resume)}", resume);
            bool isFutile = ResumeCommand.IsOfTrigger(line) && summary.Program == ProgramState.Failed;
            string edited = ResumeCommand.AfterEdit(line, id, context.AgentFlag);
            bool goesOn = summary.Program != ProgramState.None && !ResumeCommand.IsOfTrigger(line);
            overview.Lines("", "after a fix, keep all that has finished and go on", goesOn ? [edited] : []);
            overview.Lines("", title, isFutile ? [] : [command]);
        }

        bool hasResults = SuggestsFetch && summary.Completed > 0 && (outputs.Length > 0
            || (Functions == FunctionShare.All ? await HasSavedFilesAsync(id, cancellationToken)
                : (await ListAsync(id, new ActivityFilter { Outputs = OutputScope.Final }, 1, cancellationToken))
                    .Count > 0));
        string flat = FetchesFlat ? " --flat" : "";
        return overview.Lines(
            "", "fetch the results", hasResults ? [$"swarm data get {id} results{flat}{context.AgentFlag}"] : []);
    }

    /// <summary>One row for each step.</summary>
    internal static Grid Groups(IReadOnlyList<ActivitySummary> activities)
    {
        // An activity of a stored campaign may have no step.
        ActivityKinds kinds = new(
            activities.Count,
            i => (activities[i].Name, activities[i].Plugin),
            i => activities[i].Step is { Length: > 0 } step ? step : null);
        IGrouping<string, ActivitySummary>[] groups =
        [
            .. StepOrder.Of(activities.Index(), one => (one.Item.Name, one.Item.Plugin))
                .GroupBy(one => kinds.NameOf(one.Index), one => one.Item),
        ];
        string[] shown =
            [.. groups.OrderByDescending(group => group.Count()).Take(MaxGroups).Select(group => group.Key)];
        return Grid.Of(
            groups.SelectMany(
                group => group.Select(one => (Key: shown.Contains(group.Key) ? group.Key : "(others)", One: one)))
                .GroupBy(row => row.Key, row => row.One),
            new Column<IGrouping<string, ActivitySummary>>("", "step", g => Cell.Of(g.Key)),
            new("", "count", g => Cell.Of(g.Count()), IsNumber: true),
            new("", "completed", g => Cell.Count(
                g.Count(one => one.State == ActivityState.Completed)), IsNumber: true),
            new("", "reused", g => Cell.Count(g.Count(one => one.IsReused)), IsNumber: true),
            new("", "failed", g => Cell.Count(g.Count(one => one.State == ActivityState.Failed)), IsNumber: true),
            new("", "not run", g => Cell.Count(
                g.Count(one => one.State is ActivityState.Skipped or ActivityState.Canceled)), IsNumber: true),
            new("", "staged", g => Cell.Bytes(g.Sum(one => one.StagedBytes)), IsNumber: true, Rank: Rank.Low),
            new("", "total runtime", g => Cell.Of(TimeSpan.FromTicks(g.Sum(one => one.Ran.Ticks))), IsNumber: true),
            new("", "longest", g => Cell.Of(g.Max(one => one.Ran)), IsNumber: true));
    }

    private static bool IsValue(PublishedFile file) =>
        file.File.Path.Split('/').Any(name => name is LoggedValues.File or FunctionCalls.Attachments);

    private async Task AddActivitiesAsync(Report overview, CampaignReport report, CancellationToken cancellationToken)
    {
        (string id, int count) = (report.Summary.Id, report.Summary.Activities);
        if (!IsSummary || count <= (context.Terminal.IsInteractive ? MaxGroups : MaxRows))
        {
            overview.Table("", "", CampaignReports.Activities(report.Activities));
            return;
        }

        IReadOnlyList<ActivitySummary> all = report.Activities.Count == count ? report.Activities
            : count <= MaxFetched ? await ListAsync(id, new ActivityFilter(), MaxFetched, cancellationToken) : [];
        overview.Table("", "", Groups(all))
            .Lines("", "", [$"each activity: swarm activity list {id}{context.AgentFlag}"], Tone.Faint);
    }

    private async Task<string[]> CancelReasonsAsync(CampaignReport report, CancellationToken cancellationToken)
    {
        IReadOnlyList<ActivitySummary> canceled =
            [.. report.Activities.Where(one => one.State == ActivityState.Canceled)];
        if (canceled.Count == 0 && report.Summary.Canceled > 0)
        {
            ActivityFilter filter = new() { States = [ActivityState.Canceled] };
            canceled = await ListAsync(report.Summary.Id, filter, MaxSearched, cancellationToken);
        }

        return
        [
            .. canceled.Where(one => one is { IsExcused: false, Message.Length: > 0 })
                .Select(one => Printable.Of(MessageLayout.Headline(one.Message), 300)).Distinct().Take(MaxReasons),
        ];
    }

    // A result that a later step reads is not among the published files.
    private async Task<bool> HasSavedFilesAsync(string id, CancellationToken cancellationToken) =>
        (await ListAsync(id, new ActivityFilter { Outputs = OutputScope.Final }, MaxSearched, cancellationToken))
            .Any(one => one.Layout.Saved.Count > 0);

    // Lines and not a table, because a table would wrap a long path.
    private string[] Outputs(string id, PublishedFile[] files, OutputWhereabouts places)
    {
        int shown = IsSummary ? MaxOutputs : files.Length;
        bool hasDigests = ShowsDigests && files.Length <= shown;
        IEnumerable<string> lines = files.Take(shown).Select(file =>
            $"{Printable.Of(UrlOf(file) ?? file.Path, 4096)}  ({Quantities.Bytes(file.File.SizeBytes)}"
            + places.Describe(file) + (hasDigests ? $", SHA-256 {file.File.Digest})" : ")"));
        return files.Length > shown ? [.. lines, $"and more: swarm data ls {id}{context.AgentFlag}"] : [.. lines];
    }

    // The path of an uploaded file is only that of the agent's copy.
    private static string? UrlOf(PublishedFile file) =>
        StorageSchemes.IsMarked(file.Reference) ? file.Reference[StorageSchemes.Mark.Length..]
        : file.Reference.Split("://") is [var scheme, _, ..] && StorageSchemes.IsBuiltIn(scheme)
            ? DataRef.Redact(file.Reference) : null;

    // Empty if the agent is too old for lists, or the caller does not own the campaign.
    private async Task<IReadOnlyList<ActivitySummary>> ListAsync(
        string campaign, ActivityFilter filter, int limit, CancellationToken cancellationToken)
    {
        try
        {
            return await client.ListActivitiesAsync(campaign, filter, cancellationToken).Take(limit)
                .ToListAsync(cancellationToken);
        }
        catch (SwarmException refusal) when (refusal.Code is ErrorCode.PeerRefused or ErrorCode.NotAllowed)
        {
            return [];
        }
    }
}
