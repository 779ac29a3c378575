using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign pin</c> and <c>unpin</c>: protect a campaign from deletion, and end that.</summary>
internal static class PinCommand
{
    internal static Command Create(CommandBinder binder, bool pins)
    {
        Argument<string> campaign = CampaignArgument.Required();
        return binder.Bind(
            pins ? new Command("pin", "Protect a campaign from deletion and from the retention") { campaign }
                : new Command("unpin", "Let a pinned campaign be deleted again") { campaign },
            parsed => parsed.GetRequiredValue(campaign),
            (selector, context, token) => RunAsync(selector, pins, context, token));
    }

    private static async Task<int> RunAsync(
        string campaign, bool pins, CommandContext context, CancellationToken cancellationToken)
    {
        if (campaign.Length == 0)
        {
            throw new SwarmException(ErrorCode.BadReference, "The campaign's name is empty. Name one.");
        }

        using SwarmClient client = context.Connect();

        // The signature covers the id.
        string id = (await SendAsync(new() { Campaign = campaign, DryRun = true })).Id;
        V1.SignedOrder? order = client.Connection.ProveRequest($"{(pins ? "pin" : "unpin")} {id}");
        V1.CampaignSummary summary = await SendAsync(new() { Campaign = id, Pinned = pins, Order = order });
        context.Output.Write(new Report()
            .Field("campaign", "campaign", summary.Id)
            .Field("name", "name", summary.Name)
            .Field("pinned", "pinned", Cell.Of(summary.Pinned))
            .WithQuiet(summary.Id));
        return ExitCode.Done;

        Task<V1.CampaignSummary> SendAsync(V1.PinCampaignRequest request) =>
            client.Connection.CallAsync((c, r, o) => c.PinCampaignAsync(r, o), request, cancellationToken);
    }
}
