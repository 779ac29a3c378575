using System.CommandLine;
using System.Text;
using Swarm.Analysis.Client;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Agent;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Plugins;
using Swarm.Sdk;

namespace Swarm.Cli.Insight;

/// <summary><c>swarm campaign stats</c>: where a campaign's time and resources went.</summary>
internal static class StatsCommand
{
    private static readonly Dictionary<string, Func<CampaignTrace, CampaignStatistics, Grid>> s_tables = new()
    {
        ["kinds"] = (_, stats) => StatsTables.Kinds(stats.Kinds),
        ["agents"] = (_, stats) => StatsTables.Agents(stats.Agents),
        ["attempts"] = (trace, _) => StatsTables.Attempts(trace),
        ["critical-path"] = (_, stats) => StatsTables.CriticalPath(stats.CriticalPath),
        ["resources"] = (_, stats) => StatsTables.Resources(stats.Resources),
    };

    /// <summary>The command's options.</summary>
    /// <param name="Csv">The table to write as CSV; null for the report.</param>
    internal sealed record Options(string Campaign, string? Csv, FileInfo? To);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        Option<string?> csv = new("--csv")
        {
            Description = "Write one table as CSV (default: kinds)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        csv.AcceptOnlyFromAmong([.. s_tables.Keys]);
        Option<FileInfo?> to = new("--to")
        {
            Description = "File for the CSV (default: standard output)",
            HelpName = "FILE",
        };
        return binder.Bind(
            new Command("stats", "Show a campaign's times, resource use and critical path") { campaign, csv, to },
            parsed => new Options(
                parsed.GetRequiredValue(campaign),
                parsed.GetResult(csv) is null ? null : parsed.GetValue(csv) ?? "kinds",
                parsed.GetValue(to)),
            BrokenPipeGuard.Wrap<Options>(RunAsync));
    }

    /// <summary>Prints the statistics of a campaign that has been read.</summary>
    internal static void Write(
        Options options, CampaignTrace trace, CampaignStatistics stats, CommandContext context,
        IReadOnlyList<SlurmBill>? bill = null)
    {
        if (options.Csv is null)
        {
            context.Output.Write(StatsReport.Of(trace, stats, isAbridged: context.Form != OutputForm.Json, bill ?? []));
            return;
        }

        Grid table = s_tables[options.Csv](trace, stats);
        if (options.To is null)
        {
            SpreadsheetCsv.Write(table, context.Terminal.Output);
            return;
        }

        using (StreamWriter file = new(options.To.FullName, append: false, new UTF8Encoding(false)))
        {
            SpreadsheetCsv.Write(table, file);
        }

        context.Output.Write(new Report()
            .Field("path", "saved", options.To.FullName)
            .Field("rows", "rows", Cell.Of(table.Rows.Count))
            .WithQuiet(options.To.FullName));
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string? problem = options switch
        {
            { Csv: null, To: not null } => "--to names the file for --csv; add --csv TABLE.",
            { Csv: not null, To: null } when context.Form == OutputForm.Json =>
                "--csv and --output json both write to standard output; choose one, or add --to FILE.",
            { To: { Directory.Exists: false } file } => $"The folder of '{file.FullName}' does not exist; create it.",
            { To: { } file } when Directory.Exists(file.FullName) => $"'{file.FullName}' is a folder; name a file.",
            _ => null,
        };
        if (problem is not null)
        {
            throw new FormatException(problem);
        }

        using SwarmClient client = context.Connect();
        CampaignTrace trace = await client.ReadTraceAsync(options.Campaign, cancellationToken);
        CampaignStatistics stats =
            CampaignStatistics.Of(trace, await client.ReadBaselinesAsync(trace, cancellationToken));
        Write(options, trace, stats, context, options.Csv is null ? await ReadBillAsync(trace, cancellationToken) : []);
        return ExitCode.Done;
    }

    // Empty on a host without Slurm, and at a site without accounting.
    private static async Task<IReadOnlyList<SlurmBill>> ReadBillAsync(
        CampaignTrace trace, CancellationToken cancellationToken)
    {
        if (!SlurmBill.HasBatchJobs(trace) && !SlurmBill.HasWorkers(trace))
        {
            return [];
        }

        ProcessSpec query = new()
        {
            FileName = "env",
            Arguments = SlurmBill.QueryOf(trace),
            WorkingDirectory = "/",
            Environment = new Dictionary<string, string>(),
        };
        ProcessResult listing = await new HostProcessRunner().RunAsync(query, cancellationToken);
        return listing is { End: ProcessEnd.Exited, ExitCode: 0 } ? SlurmBill.Read(trace, listing.OutputTail) : [];
    }
}
