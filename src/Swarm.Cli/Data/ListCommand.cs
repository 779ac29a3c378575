using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data ls</c>: lists the outputs of a campaign or an activity, without fetching them.</summary>
internal static class ListCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Reference, OutputScope Scope);

    private sealed record Row(string Activity, string Agent, OutputFile File);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> reference = new("REF")
        {
            Description = "CAMPAIGN for its final outputs, CAMPAIGN/ACTIVITY or CAMPAIGN/ACTIVITY/path",
            DefaultValueFactory = _ => "last",
        };
        Option<bool> all = DataArgument.All();
        return binder.Bind(
            new Command("ls", "List the outputs of a campaign or an activity") { reference, all },
            parsed => new Options(
                parsed.GetRequiredValue(reference), parsed.GetValue(all) ? OutputScope.All : OutputScope.Final),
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

        using SwarmClient client = context.Connect();
        string[] parts = options.Reference.TrimEnd('/').Split('/', 3);
        string id = await client.IdOfAsync(parts[0], cancellationToken);
        IAsyncEnumerable<ActivitySummary> activities = parts.Length == 1
            ? client.ListActivitiesAsync(id, new ActivityFilter { Outputs = options.Scope }, cancellationToken)
            : new[] { (await client.ShowActivityAsync(id, parts[1], cancellationToken)).Summary }.ToAsyncEnumerable();
        List<Row> rows = [];
        await foreach (ActivitySummary activity in activities)
        {
            DataPlaces places = await client.LocateAsync(
                RefPath.Join($"{id}/@{activity.Index}", parts.ElementAtOrDefault(2) ?? ""), cancellationToken);
            rows.AddRange(places.Files.Select(file => new Row(activity.Name, activity.Agent, file)));
        }

        context.Output.Write(Report.OfList(Grid.Of(
            rows,
            new Column<Row>("reference", "reference", row => Cell.Of($"{id}/{row.Activity}/{row.File.Path}")),
            new("activity", "", row => Cell.Of(row.Activity)),
            new("path", "", row => Cell.Of(row.File.Path)),
            new("sizeBytes", "size", row => Cell.Bytes(row.File.SizeBytes), IsNumber: true),
            new("agent", "agent", row => Cell.Of(row.Agent)),
            new("sha256", "", row => Cell.Of(row.File.Digest.ToString())))));
        if (rows.Count == 0 && options.Scope == OutputScope.Final)
        {
            context.Terminal.WriteMessage(GetCommand.NoResults(id, context));
        }

        return ExitCode.Done;
    }
}
