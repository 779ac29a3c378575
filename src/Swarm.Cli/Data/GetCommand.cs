using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data get</c>: downloads and verifies data.</summary>
internal static class GetCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Reference, string Destination)
    {
        /// <summary>Which outputs of a whole campaign are fetched.</summary>
        internal OutputScope Scope { get; init; }

        /// <summary>Whether all outputs of a campaign go into one folder.</summary>
        internal bool IsFlat { get; init; }

        /// <summary>Whether the files that activities have left are fetched instead of outputs.</summary>
        internal bool WantsLeftovers { get; init; }
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> reference = DataArgument.Create();
        reference.Description = reference.Description + "; or CAMPAIGN for its results";
        Option<bool> all = DataArgument.All();
        Option<bool> flat = new("--flat")
        {
            Description = "Like --all, but without a folder for each activity, as a Pegasus workflow stages out",
        };
        Option<bool> leftovers = new("--leftovers")
        {
            Description = "Instead of outputs, fetch the undeclared files of steps, and the files of failed attempts",
        };
        Argument<string> destination = new("DEST")
        {
            Description = "Destination file or folder",
            DefaultValueFactory = _ => ".",
        };
        return binder.Bind(
            new Command("get", "Download data and verify its digest") { reference, destination, all, flat, leftovers },
            parsed => new Options(parsed.GetRequiredValue(reference), parsed.GetRequiredValue(destination))
            {
                Scope = parsed.GetValue(all) ? OutputScope.All : OutputScope.Final,
                IsFlat = parsed.GetValue(flat),
                WantsLeftovers = parsed.GetValue(leftovers),
            },
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        if (options.WantsLeftovers)
        {
            return await SaveLeftoversAsync(client, options, context, cancellationToken);
        }

        // The state is read first: a campaign that completes during the download has results that were not listed.
        CampaignSummary? summary = DataArgument.CampaignOf(options.Reference) is { } campaign
            ? await client.SummaryOfAsync(campaign, cancellationToken) : null;
        IReadOnlyList<string> written = summary is null
            ? await new Download(client, options.Reference) { Warn = context.Terminal.Warn }
                .SaveAsync(options.Destination, cancellationToken)
            : options.IsFlat ? await SaveFlatAsync(client, summary.Id, options.Destination, context, cancellationToken)
            : await new ResultDownload(client, options.Destination, context.Terminal.Warn)
                .SaveAsync(summary.Id, options.Scope, cancellationToken);
        if (summary is not null && (written.Count == 0 || summary.State != ActivityState.Completed))
        {
            context.Terminal.WriteMessage(written.Count == 0
                ? NoResults(summary.Id, context) + (summary.State.IsFinal() ? "" : " The campaign has not ended yet.")
                : $"Warning: only {summary.Completed} of the campaign's {summary.Activities} activities have "
                    + "completed, so these results may be incomplete.");
            if (written.Count == 0)
            {
                return ExitCode.NotFound;
            }
        }

        context.Output.Write(ReportOf(written));
        return ExitCode.Done;
    }

    /// <summary>The message for a campaign without final outputs.</summary>
    internal static string NoResults(string campaign, CommandContext context) =>
        $"Campaign {campaign} has no final outputs. 'swarm data ls {campaign} --all{context.AgentFlag}' lists the "
        + "outputs of all completed activities.";

    private static Report ReportOf(IReadOnlyList<string> written) => Report.OfList(Grid.Of(
        written,
        new Column<string>("path", "saved", path => Cell.Of(path), Rank: Rank.Whole),
        new("sizeBytes", "size", path =>
            Cell.FileSize(File.Exists(path) ? new FileInfo(path).Length : 0), IsNumber: true)));

    private static async Task<int> SaveLeftoversAsync(
        SwarmClient client, Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string[] names = options.Reference.TrimEnd('/').Split('/');
        if (names.Length > 2 || names[0].Length == 0 || options.IsFlat || options.Scope == OutputScope.All)
        {
            context.Terminal.WriteMessage("--leftovers takes CAMPAIGN or CAMPAIGN/ACTIVITY, without --all or --flat.");
            return ExitCode.Usage;
        }

        LeftoverDownload download = new(client, options.Destination);
        await download.RunAsync(names[0], names.ElementAtOrDefault(1) ?? "", cancellationToken);
        context.Terminal.Warn(download.Warnings);
        context.Terminal.Warn(download.Missing.Distinct().GroupBy(one => one.Problem, one => one.Activity).Select(
            same => $"leftovers of '{Printable.Of(same.First(), 60)}'"
                + (same.Count() > 1 ? $" and {same.Count() - 1} more" : "")
                + $" are missing: {Printable.Of(same.Key.TrimEnd('.'), 400)}"));
        if (download.Saved.Count > 0)
        {
            context.Output.Write(ReportOf(download.Saved));
        }
        else if (download.Missing.Count == 0)
        {
            context.Terminal.WriteMessage($"No leftovers of '{Printable.Of(options.Reference)}' were kept.");
        }

        return download is { Saved.Count: > 0, Missing.Count: 0 } ? ExitCode.Done : ExitCode.NotFound;
    }

    private static async Task<IReadOnlyList<string>> SaveFlatAsync(
        SwarmClient client, string campaign, string folder, CommandContext context, CancellationToken cancellationToken)
    {
        using IDisposable? turn =
            await FolderTurn.TakeAsync(folder, context.Terminal.Warn, client.Connection.Time, cancellationToken);
        FlatDownload download = new(client, campaign, folder);
        try
        {
            return await download.FinishAsync(cancellationToken);
        }
        finally
        {
            context.Terminal.Warn([.. download.Warnings, .. download.Abandon()]);
        }
    }
}
