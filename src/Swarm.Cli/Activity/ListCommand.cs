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
    internal sealed record Options(string Campaign, ActivityFilter Filter, int Limit);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        FilterOptions filter = new();
        Option<int> limit = new("--limit", "-n") { Description = "Maximum number of activities to list; 0 for all" };
        Command command = new("list", "List the activities of a campaign") { campaign, limit };
        filter.AddTo(command);
        return binder.Bind(
            command,
            parsed => new Options(parsed.GetRequiredValue(campaign), filter.Read(parsed), parsed.GetValue(limit)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        List<ActivitySummary> activities =
            await client.ListActivitiesAsync(options.Campaign, options.Filter, cancellationToken)
            .Take(options.Limit > 0 ? options.Limit : CampaignGraph.MaxActivities).ToListAsync(cancellationToken);
        context.Output.Write(Report.OfList(CampaignReports.Rows(activities)));
        return ExitCode.Done;
    }
}
