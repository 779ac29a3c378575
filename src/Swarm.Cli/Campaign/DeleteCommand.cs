using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign delete</c>: deletes a finished campaign.</summary>
internal static class DeleteCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.Required();
        Option<bool> dryRun = new("--dry-run") { Description = "Show what would be deleted, and delete nothing" };
        return binder.Bind(
            new Command("delete", "Delete a finished campaign for good, with its logs and its folder at every agent")
            {
                campaign, dryRun,
            },
            parsed => (Campaign: parsed.GetRequiredValue(campaign), IsDryRun: parsed.GetValue(dryRun)),
            (options, context, token) => RunAsync(options.Campaign, options.IsDryRun, context, token));
    }

    private static async Task<int> RunAsync(
        string campaign, bool isDryRun, CommandContext context, CancellationToken cancellationToken)
    {
        if (campaign.Length == 0)
        {
            throw new SwarmException(ErrorCode.BadReference, "The campaign's name is empty. Name the one to delete.");
        }

        using SwarmClient client = context.Connect();
        DeletedCampaign deleted = await client.DeleteCampaignAsync(campaign, isDryRun, cancellationToken);
        context.Output.Write(new Report()
            .Field("campaign", "campaign", deleted.Id)
            .Field("name", "name", deleted.Name)
            .Field("outputBytes", "outputs", Cell.Bytes(deleted.OutputBytes))
            .Field("deleted", "deleted", isDryRun ? new Cell(false, "no, this is a dry run") : Cell.Of(true))
            .WithQuiet(deleted.Id));
        if (!isDryRun && deleted.OutputBytes > 0)
        {
            context.Terminal.WriteMessage("'swarm data gc' frees the space of its outputs.");
        }

        return ExitCode.Done;
    }
}
