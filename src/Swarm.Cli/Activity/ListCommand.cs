using System.CommandLine;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Activity;

/// <summary><c>swarm activity list</c>: the activities of a campaign that match some filters.</summary>
internal static class ListCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, ActivityFilter Filter, int Limit)
    {
        /// <summary>Whether it lists only the activities that completed with a warning, and prints that.</summary>
        internal bool WantsWarnings { get; init; }
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        FilterOptions filter = new();
        Option<int> limit = new("--limit", "-n") { Description = "Maximum number of activities to list; 0 for all" };
        Option<bool> warnings = new("--warnings") { Description = "Only activities with warnings, which are printed" };
        Command command = new("list", "List the activities of a campaign") { campaign, limit, warnings };
        filter.AddTo(command);
        return binder.Bind(
            command,
            parsed => new Options(parsed.GetRequiredValue(campaign), filter.Read(parsed), parsed.GetValue(limit))
            {
                WantsWarnings = parsed.GetValue(warnings),
            },
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        List<ActivitySummary> activities =
            await client.ListActivitiesAsync(options.Campaign, options.Filter, cancellationToken)
            .Where(one => !options.WantsWarnings || one is { State: ActivityState.Completed, Message.Length: > 0 })
            .Take(options.Limit > 0 ? options.Limit : CampaignGraph.MaxActivities).ToListAsync(cancellationToken);
        context.Output.Write(
            Report.OfList(options.WantsWarnings ? WarningsOf(activities) : CampaignReports.Rows(activities)));
        return ExitCode.Done;
    }

    private static Grid WarningsOf(IEnumerable<ActivitySummary> activities) => Grid.Of(
        activities.SelectMany(one => CampaignReports.LinesOf(one.Message), (one, line) => (one.Name, Line: line)),
        new Column<(string Name, string Line)>("activity", "activity", row => Cell.Of(row.Name), Rank: Rank.High),
        new("warning", "warning", row => Cell.Of(row.Line), Rank: Rank.Whole));
}
