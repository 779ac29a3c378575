using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign watch</c>: follows a campaign to its end, reconnecting as needed.</summary>
internal static class WatchCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, long From);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        Option<long> from = new("--from") { Description = "Only show events after this event number" };
        return binder.Bind(
            new Command("watch", "Follow a campaign to its end") { campaign, from },
            parsed => new Options(parsed.GetRequiredValue(campaign), parsed.GetValue(from)),
            BrokenPipeGuard.Wrap<Options>(RunAsync));
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        CampaignReport report = await new CampaignFollower(client, context).FollowAsync(
            options.Campaign, options.From, cancellationToken);
        if (context.Form == OutputForm.Table)
        {
            context.Output.Write(
                await new CampaignOverview(client, context) { IsSummary = true }.OfAsync(report, cancellationToken));
        }
        else if (context.Form == OutputForm.Quiet)
        {
            context.Output.Write(new Report().WithQuiet(report.Summary.State.ToString()));
        }

        return await CampaignExitCode.ResolveAsync(report, client, cancellationToken);
    }
}
