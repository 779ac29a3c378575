using System.CommandLine;
using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data ls</c>: lists the outputs of a campaign or an activity, without fetching them.</summary>
internal static class ListCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Reference, OutputScope Scope, IReadOnlyList<string> Where);

    private sealed record Row(string Activity, string[] Holders, OutputFile File, string[] Places);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> reference = new("REF")
        {
            Description = "CAMPAIGN for its final outputs, CAMPAIGN/ACTIVITY or CAMPAIGN/ACTIVITY/path",
            DefaultValueFactory = _ => "last",
        };
        Option<bool> all = DataArgument.All();
        Option<string[]> where = new("--where")
        {
            Description = "Only outputs with this metadata on the file, its activity or its campaign; implies --all. "
                + "Repeat it to require several",
            HelpName = "KEY=VALUE",
        };
        return binder.Bind(
            new Command("ls", "List the outputs of a campaign or an activity") { reference, all, where },
            parsed => new Options(
                parsed.GetRequiredValue(reference),
                parsed.GetValue(all) || parsed.GetValue(where) is [_, ..] ? OutputScope.All : OutputScope.Final,
                parsed.GetValue(where) ?? []),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (options.Reference.Contains("://", StringComparison.Ordinal) || Digest.TryParse(options.Reference, out _))
        {
            throw new FormatException(
                "'swarm data ls' lists the outputs of campaigns. For other data use 'swarm data locate'.");
        }

        (string Key, string Value)[] conditions = [.. options.Where.Select(ParseCondition)];
        using SwarmClient client = context.Connect();
        string[] parts = options.Reference.TrimEnd('/').Split('/', 3);
        string id = await client.IdOfAsync(parts[0], cancellationToken);
        IAsyncEnumerable<ActivitySummary> activities = parts.Length == 1
            ? client.ListActivitiesAsync(id, new ActivityFilter { Outputs = options.Scope }, cancellationToken)
            : new[] { (await client.ShowActivityAsync(id, parts[1], cancellationToken)).Summary }.ToAsyncEnumerable();
        Dictionary<int, HashSet<string>>? selected = conditions.Length == 0
            ? null : Select(await client.ReadForSearchAsync(id, cancellationToken), id, conditions, context);
        List<Row> rows = [];
        await foreach (ActivitySummary activity in activities.Where(one => selected?.ContainsKey(one.Index) ?? true))
        {
            DataPlaces places = await LocateAsync(
                client,
                RefPath.Join($"{id}/@{activity.Index}", parts.ElementAtOrDefault(2) ?? ""),
                context,
                cancellationToken);
            ILookup<Digest, string> holders = places.Locations.ToLookup(copy => copy.Digest, copy => copy.Agent);
            ILookup<string, string> results = activity.Layout
                .Place(activity.Name, [.. places.Files.Select(file => file.Path)])
                .ToLookup(one => one.Output, one => one.Path);
            rows.AddRange(places.Files
                .Where(file => results.Contains(file.Path) && (selected?[activity.Index].Contains(file.Path) ?? true))
                .Select(file => new Row(
                    activity.Name,
                    [.. ProducerFirst(holders[file.Digest], activity)],
                    file,
                    parts.Length == 1 ? [.. results[file.Path]] : [])));
        }

        string[] unheld = [.. rows.Where(row => row.Holders.Length == 0).Select(row => row.Activity)];
        IReadOnlyList<MissingResult> missing =
            await client.Copies.FindMissingAsync(id, unheld, onlyOfAbsent: false, cancellationToken);
        context.Output.Write(Report.OfList(GridOf(rows, missing, id, context.Terminal.IsInteractive)));
        context.Terminal.Warn(LocateCommand.WarningsFor(unheld.Length, missing, context));
        if (rows.Count == 0 && options.Scope == OutputScope.Final)
        {
            context.Terminal.WriteMessage(GetCommand.NoResults(id, context));
        }
        else if (rows.Count == 0 && selected is not null)
        {
            context.Terminal.WriteMessage(
                $"No output of {id} has {Printable.Of(string.Join(" and ", options.Where))}.");
        }

        return ExitCode.Done;
    }

    // A list of files that is too long for the log goes missing with them.
    private static async Task<DataPlaces> LocateAsync(
        SwarmClient client, string reference, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            return await client.LocateAsync(reference, cancellationToken);
        }
        catch (SwarmException failure) when (Download.IsUnavailable(failure))
        {
            context.Terminal.Warn(MissingResult.Explain(
                await new Download(client, reference).FindMissingAsync(cancellationToken), context.AgentFlag));
            throw;
        }
    }

    // A terminal has room for only one path, which for a pipeline is that in the results tree.
    private static Grid GridOf(List<Row> rows, IReadOnlyList<MissingResult> results, string id, bool isTerminal)
    {
        Dictionary<string, MissingResult> missing = results.ToDictionary(one => one.Activity);
        bool hasTree = rows.Any(row => row.Places.Any(place => place != $"{row.Activity}/{row.File.Path}"));
        Column<Row> reference = new(
            "reference",
            "reference",
            row => Cell.Of($"{id}/{row.Activity}/{row.File.Path}") with
            {
                Short = Cell.Of($"{Cell.ShortId(id)}/{row.Activity}/{row.File.Path}").Text,
            },
            Rank: Rank.Whole);
        Column<Row> place = new("savedAs", hasTree ? "saved as" : "", row => Cell.Of(row.Places), Rank: Rank.Whole);
        Column<Row>[] details =
        [
            new("activity", hasTree && isTerminal ? "activity" : "", row => Cell.Of(row.Activity), Rank: Rank.Low),
            new("path", "", row => Cell.Of(row.File.Path)),
            new("sizeBytes", "size", row => Cell.FileSize(row.File.SizeBytes), IsNumber: true),
            new("agent", "", row => Cell.Of(row.Holders.FirstOrDefault(""))),
            new("agents", "agent", row => row.Holders is [] && missing.GetValueOrDefault(row.Activity) is { } result
                ? Cell.Of(row.Holders) with { Text = result.Whereabouts } : Cell.Of(row.Holders)),
            new("availability", "", row =>
                LocateCommand.AvailabilityOf(row.Holders.Length > 0, missing.GetValueOrDefault(row.Activity))),
            new("sha256", "", row => Cell.Of(row.File.Digest.ToString())),
        ];
        return hasTree && isTerminal
            ? Grid.Of(rows, [reference with { Title = "" }, place, .. details])
            : Grid.Of(rows, [reference, .. details, place]);
    }

    private static IEnumerable<string> ProducerFirst(IEnumerable<string> holders, ActivitySummary activity) =>
        holders.Distinct().OrderBy(holder => holder != activity.Agent);

    private static (string Key, string Value) ParseCondition(string text) =>
        text.Split('=', 2) is [var key, var value] && MetadataLimits.IsKey(key)
            ? (key, value)
            : throw new FormatException(
                $"'{Printable.Of(text)}' is not a condition on metadata. Write --where KEY=VALUE, as in tissue=liver.");

    // The paths that meet all conditions, by activity.
    private static Dictionary<int, HashSet<string>> Select(
        Lineage lineage, string campaign, (string Key, string Value)[] conditions, CommandContext context)
    {
        context.Terminal.Warn(lineage.Warnings.Select(warning => Printable.Of(warning, 500)));

        // Agents remove tokens, and the logins and queries of URLs, from the values that they return.
        (string Key, string Value)[] compared =
            [.. conditions.Select(wanted => (wanted.Key, ExportRedactor.MetadataValue(wanted.Value)))];
        context.Terminal.Warn(compared.Except(conditions).Select(wanted =>
            $"'{wanted.Key}' is compared without its secret parts, as '{Printable.Of(wanted.Value)}', so outputs "
            + "that differ only there match too"));
        return lineage.Runs.Where(run => run.Id.Campaign == campaign).SelectMany(run => run.Outputs)
            .Where(file => compared.All(wanted => lineage.ValueOf(file, wanted.Key) == wanted.Value))
            .GroupBy(file => file.Producer!.Value.Index, file => file.Path)
            .ToDictionary(paths => paths.Key, paths => paths.ToHashSet());
    }
}
