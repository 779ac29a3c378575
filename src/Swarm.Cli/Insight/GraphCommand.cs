using System.CommandLine;
using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Cli.Pegasus;
using Swarm.Dashboard;
using Swarm.Dashboard.Graphs;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Formats;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Insight;

/// <summary><c>swarm campaign graph</c>: writes the DAG of a campaign, or of a file that has not run.</summary>
internal static class GraphCommand
{
    private const string Dot = "dot";
    private const string Mermaid = "mermaid";
    private const string Svg = "svg";

    /// <summary>The command's options.</summary>
    /// <param name="File">The campaign file that <paramref name="Campaign"/> names; null if it names none.</param>
    internal sealed record Options(
        string Campaign, FileInfo? File, string Format, FileInfo? To, bool Collapse, IReadOnlyList<string> Arguments)
    {
        /// <summary>How a Pegasus workflow is imported.</summary>
        internal PegasusImport Pegasus { get; init; } = new();

        /// <summary>Warnings about the command line.</summary>
        internal IReadOnlyList<string> Warnings { get; init; } = [];
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        campaign.Description += "; or a campaign file (.cs, .yml or .json), which is not run";
        Option<string?> format =
            new("--format") { Description = "Format (default: by the extension of --to, else dot)" };
        format.AcceptOnlyFromAmong(Dot, Mermaid, Svg);
        Option<FileInfo?> to =
            new("--to") { Description = "Output file (default: standard output)", HelpName = "FILE" };
        Option<bool> collapse = new("--collapse") { Description = "Draw one node for each step" };
        PegasusFlags pegasus = new();
        Argument<string[]> arguments = ProgramArguments.Create();
        return binder.Bind(
            pegasus.AddTo(new Command("graph", "Write a campaign's dependency graph as DOT, Mermaid or SVG")
            {
                campaign, format, to, collapse, arguments,
            }),
            parsed =>
            {
                string named = parsed.GetRequiredValue(campaign);
                string[] rest = parsed.GetValue(arguments) ?? [];
                FileInfo? target = DocumentFile.Checked(parsed.GetValue(to));
                FileInfo? file = FileOf(named, rest);
                if (file is not null && file.FullName == target?.FullName)
                {
                    throw new FormatException($"--to would overwrite the campaign file '{file}'. Name another file.");
                }

                return new Options(
                    named, file, parsed.GetValue(format) ?? FormatOf(target), target, parsed.GetValue(collapse), rest)
                {
                    Pegasus = pegasus.Read(parsed, file, rest),
                    Warnings = file is null ? [] : ProgramArguments.NearMisses(parsed, arguments, file),
                };
            },
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage(options.Warnings);
        if (options.File is not { } file)
        {
            using SwarmClient client = context.Connect();
            return await WriteAsync(await client.ReadTraceAsync(options.Campaign, cancellationToken));
        }

        if (WorkflowFileImporter.IsDocument(file))
        {
            FrozenCampaign frozen = await WorkflowFileImporter.ReadAsync(
                file, new WfFormatOptions(), options.Pegasus, context, cancellationToken);
            return await WriteAsync(CampaignTrace.Of(frozen.Graph));
        }

        CampaignLaunch launch = CampaignLaunch.Of(file, CampaignNotice.PlanMode, null, options.Arguments, []);

        // With machine-readable output, what the program prints goes to standard error and not into the graph.
        using CampaignProgram program =
            await CampaignProgram.StartAsync(launch, context with { Form = OutputForm.Quiet }, cancellationToken);
        Task pump = program.PumpAsync(cancellationToken);
        (CampaignNotice Notice, byte[] Campaign)? received = await program.NextAsync(cancellationToken);
        await program.WaitAsync(cancellationToken);
        await pump;
        context.Terminal.Warn(received?.Notice.Warnings ?? []);
        return received is { } found
            ? await WriteAsync(CampaignTrace.Of(CampaignBytes.Decode(found.Campaign)))
            : ProgramExitReporter.WithoutCampaign(program, file, context);

        Task<int> WriteAsync(CampaignTrace trace) => WriteGraphAsync(trace, options, context, cancellationToken);
    }

    private static FileInfo? FileOf(string named, string[] arguments)
    {
        bool isFile = Path.GetExtension(named).ToLowerInvariant() is ".cs" or ".json" or ".yml" or ".yaml"
            || ProgramFile.IsProject(named) || (named.Contains('/') && Path.Exists(named))
            || (File.Exists(named) && PegasusFile.IsWorkflow(new FileInfo(named)));
        string? extra =
            named.StartsWith('-') && !File.Exists(named) ? named : isFile ? null : arguments.FirstOrDefault();
        return extra is not null
            ? throw new FormatException(
                $"'{Model.Printable.Of(extra, 60)}' is not an option or argument of this command. See 'swarm campaign "
                + "graph --help'.")
            : isFile ? CampaignLaunch.Checked(new FileInfo(named), id: null) : null;
    }

    private static string FormatOf(FileInfo? file) => file?.Extension.ToLowerInvariant() switch
    {
        null or "" or ".dot" or ".gv" => Dot,
        ".mmd" or ".mermaid" => Mermaid,
        ".svg" => Svg,
        _ => throw new FormatException(
            $"The format of '{file}' is unknown. Use the extension .dot, .mmd or .svg, or add --format."),
    };

    private static async Task<int> WriteGraphAsync(
        CampaignTrace trace, Options options, CommandContext context, CancellationToken cancellationToken)
    {
        bool isTooLarge = options is { Format: Svg, Collapse: false } && !Diagram.CanExpand(trace);
        if (isTooLarge)
        {
            context.Terminal.WriteMessage(
                "The graph is too large to draw in full, so like activities are collapsed. --format dot has them all.");
        }

        Diagram diagram = options.Collapse || isTooLarge ? Diagram.Collapsed(trace) : Diagram.Expanded(trace);
        string text = options.Format switch
        {
            Svg => await Documents.SvgAsync(diagram, trace),
            Mermaid => DiagramText.Mermaid(diagram, trace),
            _ => DiagramText.Dot(diagram, trace),
        };
        Report report = new Report()
            .Field("name", "Campaign", trace.Name)
            .Field("format", "Format", options.Format)
            .Field("nodes", "Nodes", Cell.Of(diagram.Nodes.Count))
            .Field("edges", "Edges", Cell.Of(diagram.Edges.Count))
            .Field("collapsed", "Collapsed", Cell.Of(diagram.IsCollapsed));
        if (options.To is { } file)
        {
            await File.WriteAllTextAsync(file.FullName, text, cancellationToken);
            context.Output.Write(report.Field("file", "File", file.FullName).WithQuiet(file.FullName));
        }
        else if (context.Form == OutputForm.Json)
        {
            context.Output.Write(report.Field("graph", "Graph", text));
        }
        else
        {
            await context.Terminal.Output.WriteAsync(text, cancellationToken);
        }

        return ExitCode.Done;
    }
}
