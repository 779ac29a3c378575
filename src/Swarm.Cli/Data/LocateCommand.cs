using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data locate</c>: lists the files of a data reference and the agents that hold them.</summary>
internal static class LocateCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Reference);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> reference = DataArgument.Create();
        return binder.Bind(
            new Command("locate", "Show which agents hold the data") { reference },
            parsed => new Options(parsed.GetRequiredValue(reference)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        DataPlaces places = await client.LocateAsync(options.Reference, cancellationToken);
        ILookup<Digest, string> agents = places.Locations.ToLookup(
            location => location.Digest, location => location.Agent);

        // A folder at an agent is listed without fetching its files, so their holders are unknown.
        bool isOutput = !options.Reference.Contains("://", StringComparison.Ordinal);
        int unheld = places.Files.Count(file => isOutput && !agents.Contains(file.Digest));
        IReadOnlyList<MissingResult> missing =
            unheld == 0 ? [] : await new Download(client, options.Reference).FindMissingAsync(cancellationToken);
        context.Output.Write(Report.OfList(Grid.Of(
            places.Files,
            new Column<OutputFile>("path", "path", file => Cell.Of(file.Path), Rank: Rank.Whole),
            new("sizeBytes", "size", file => Cell.FileSize(file.SizeBytes), IsNumber: true),
            new("sha256", "sha-256", file => Cell.Id(file.Digest.ToString()), Rank: Rank.Low),
            new("agents", "agents", file => Cell.Of([.. agents[file.Digest]])),
            new("availability", "", file =>
                AvailabilityOf(agents.Contains(file.Digest), missing is [var one] ? one : null)))));
        if (places.Files.Count == 0)
        {
            context.Terminal.WriteMessage(
                $"No data was found for '{options.Reference}'. List the outputs with 'swarm campaign show'.");
            return ExitCode.NotFound;
        }

        context.Terminal.Warn(WarningsFor(unheld, missing, context));
        return ExitCode.Done;
    }

    /// <summary>Whether a file is <c>available</c>, <c>away</c> or <c>lost</c>, or whether that is unknown.</summary>
    internal static Cell AvailabilityOf(bool isHeld, MissingResult? missing) =>
        Cell.Of(isHeld ? "available" : missing?.State ?? "unknown");

    /// <summary>The warnings about a number of files without a holder, and the results that they belong to.</summary>
    internal static string[] WarningsFor(int unheld, IReadOnlyList<MissingResult> missing, CommandContext context) =>
        unheld == 0 || missing.Count > 0 ? MissingResult.Explain(missing, context.AgentFlag)
        : [$"no running agent holds {unheld} of these files; start an agent that had them, or use 'campaign retry'"];
}
