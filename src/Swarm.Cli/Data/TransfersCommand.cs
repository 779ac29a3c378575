using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data transfers</c>: shows an agent's transfers by link.</summary>
internal static class TransfersCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = new("CAMPAIGN")
        {
            Description = "Only this campaign: an id, id prefix, name, or 'last'",
            DefaultValueFactory = _ => "",
        };
        return binder.Bind(
            new Command("transfers", "Show an agent's downloads and external uploads by link") { campaign },
            parsed => new Options(parsed.GetRequiredValue(campaign)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        context.Output.Write(Report.OfList(Grid.Of(
            await client.TransfersAsync(options.Campaign, cancellationToken),
            new Column<LinkTraffic>("link", "link", row => Cell.Of(row.Link)),
            new("campaignId", "campaign", row => Cell.Id(row.CampaignId)),
            new("transfers", "transfers", row => Cell.Of(row.Transfers), IsNumber: true),
            new("bytes", "bytes", row => Cell.Bytes(row.Bytes), IsNumber: true),
            new("busyMicros", "took", row => Cell.Of(row.Busy), IsNumber: true))));
        return ExitCode.Done;
    }
}
