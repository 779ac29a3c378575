using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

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
        context.Output.Write(Report.OfList(Grid.Of(
            places.Files,
            new Column<OutputFile>("path", "path", file => Cell.Of(file.Path), Rank: Rank.Whole),
            new("sizeBytes", "size", file => Cell.FileSize(file.SizeBytes), IsNumber: true),
            new("sha256", "sha-256", file => Cell.Id(file.Digest.ToString()), Rank: Rank.Low),
            new("agents", "agents", file => Cell.Of([.. agents[file.Digest]])))));
        if (places.Files.Count == 0)
        {
            context.Terminal.WriteMessage(
                $"No data was found for '{options.Reference}'. List the outputs with 'swarm campaign show'.");
            return ExitCode.NotFound;
        }

        // A folder at an agent is listed without fetching its files, so their holders are unknown.
        bool isOutput = !options.Reference.Contains("://", StringComparison.Ordinal);
        context.Terminal.Warn(WarningsFor(places.Files.Count(file => isOutput && !agents.Contains(file.Digest))));
        return ExitCode.Done;
    }

    /// <summary>The warning about a number of files without a holder, if there are any.</summary>
    internal static string[] WarningsFor(int lost) => lost == 0 ? []
        : [$"no running agent holds {lost} of these files; start an agent that had them, or use 'campaign retry'"];
}
