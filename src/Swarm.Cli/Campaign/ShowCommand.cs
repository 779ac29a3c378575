using System.CommandLine;
using Swarm.Analysis.Client;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>
/// <c>swarm campaign show</c>: one campaign with its activities, its outputs and the root cause of a failure.
/// </summary>
internal static class ShowCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, bool OnlyFailed, int Skip, int Limit);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        Option<bool> failed = new("--failed") { Description = "Only activities that did not succeed" };
        Option<int> skip = new("--skip") { Description = "Number of activities to skip" };
        Option<int> limit = new("--limit", "-n")
        {
            Description = "Number of activities to list (default: a table of steps if there are many; 1000 in JSON)",
        };
        return binder.Bind(
            new Command("show", "Show a campaign with its activities") { campaign, failed, skip, limit },
            parsed => new Options(
                parsed.GetRequiredValue(campaign), parsed.GetValue(failed), parsed.GetValue(skip), parsed.GetValue(
                    limit)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        ActivityPage page = new(options.Skip, options.Limit, options.OnlyFailed);
        CampaignReport report = await CampaignReports.FetchAsync(
            client, context, options.Campaign, page, cancellationToken);
        CampaignOverview overview = new(client, context)
        {
            IsSummary = options is { OnlyFailed: false, Skip: 0, Limit: 0 },
            ShowsDigests = true,
            AsksHolders = true,
        };
        Output.Report shown = context.Form == Output.OutputForm.Table
            ? await overview.OfAsync(report, cancellationToken)
            : CampaignReports.Of(report, context.Time);
        if (context.Form == Output.OutputForm.Json)
        {
            await RemainingTime.AddToAsync(shown, client, report.Summary, context.Time, cancellationToken);
            OutputWhereabouts places = await OutputWhereabouts.ReadAsync(client, report, cancellationToken);
            shown.Table("missing", "", CampaignReports.Missing(places.Missing, context.AgentFlag));
        }

        context.Output.Write(shown);
        if (context.Form == Output.OutputForm.Table && !report.Summary.State.IsFinal()
            && await IsCutOffAsync(client, cancellationToken))
        {
            context.Terminal.Warn(["the agent cannot reach the log, so this view may be out of date"]);
        }

        return ExitCode.Done;
    }

    private static async Task<bool> IsCutOffAsync(SwarmClient client, CancellationToken cancellationToken)
    {
        try
        {
            return !(await client.StatusAsync(cancellationToken)).Broker.IsConnected;
        }
        catch (SwarmException)
        {
            // The report is complete without it.
            return false;
        }
    }
}
