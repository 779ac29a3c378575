using System.CommandLine;
using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Dashboard;
using Swarm.Sdk;

namespace Swarm.Cli.Insight;

/// <summary><c>swarm campaign report</c>: writes a campaign as one self-contained HTML file.</summary>
internal static class ReportCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, FileInfo? To);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        Option<FileInfo?> to = new("--to") { Description = "Output file (default: ID.html)", HelpName = "FILE" };
        return binder.Bind(
            new Command("report", "Write a campaign's graph, Gantt chart, statistics and findings to an HTML file")
            {
                campaign, to,
            },
            parsed => new Options(parsed.GetRequiredValue(campaign), DocumentFile.Checked(parsed.GetValue(to))),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        CampaignTrace trace = await client.ReadTraceAsync(options.Campaign, cancellationToken);
        string html = await Documents.ReportAsync(client, trace, context.AgentFlag, cancellationToken);
        FileInfo file = options.To ?? new FileInfo($"{trace.Id}.html");
        await File.WriteAllTextAsync(file.FullName, html, cancellationToken);
        context.Terminal.WriteMessage(Campaign.ExportCommand.HoldsCommands("report", "commands and source"));
        context.Output.Write(new Report()
            .Field("campaign", "Campaign", trace.Id)
            .Field("state", "State", Cell.Of(trace.State))
            .Field("file", "Report", file.FullName)
            .WithQuiet(file.FullName));
        return ExitCode.Done;
    }
}
