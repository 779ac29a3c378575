using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign cancel</c>: cancels all unfinished activities of a campaign.</summary>
internal static class CancelCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, string Reason);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.Required();
        Option<string> reason = new("--reason", "-r")
        {
            Description = "Reason to record with the campaign",
        };
        return binder.Bind(
            new Command("cancel", "Cancel a campaign; has no effect if it has already ended") { campaign, reason },
            parsed => new Options(parsed.GetRequiredValue(campaign), parsed.GetValue(reason) ?? ""),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdToChangeAsync(options.Campaign, cancellationToken);
        IReadOnlyList<CampaignWait> waits = await client.ListWaitsAsync(id, cancellationToken);
        bool canceled = await client.CancelCampaignAsync(id, options.Reason, cancellationToken);
        context.Terminal.Warn(
        [
            .. waits.Where(wait => canceled && wait.IsLease)
                .Select(wait => $"{wait.Subject} may run on until the unreachable host is back"),
        ]);
        context.Output.Write(new Report()
            .Field("campaign", "campaign", id)
            .Field("canceled", "canceled", canceled ? Cell.Of(true) : new Cell(false, "no, it had already ended"))
            .WithQuiet(id));
        return ExitCode.Done;
    }
}
