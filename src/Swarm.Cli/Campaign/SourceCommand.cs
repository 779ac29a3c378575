using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign source</c>: how a campaign was started.</summary>
internal static class SourceCommand
{
    private const int MaxLineLength = 16 * 1024;

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        return binder.Bind(
            new Command("source", "Show the command line, parameters and source of a campaign") { campaign },
            parsed => parsed.GetRequiredValue(campaign),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        string campaign, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdOfAsync(campaign, cancellationToken);
        if (await LaunchRecorder.ReadAsync(client, id, cancellationToken) is not { } launch)
        {
            context.Terminal.WriteMessage(
                $"Campaign {id} has no record that you may read. 'swarm campaign run' makes one from 0.3.0 on.");
            return ExitCode.NotFound;
        }

        Report report = new Report().Field("id", "campaign", id).WithQuiet(id)
            .Field("commandLine", "", new Cell(launch.CommandLine, ""))
            .Lines("", "command line", launch.CommandLine.Length > 0 ? [Shown(launch.CommandLine)] : [])
            .Lines("", "parameters", [.. launch.Parameters.Select(one => Shown($"{one.Key}: {one.Value}"))]);
        if (context.Form == OutputForm.Json)
        {
            report.Table("parameters", "", GridOf(launch.Parameters, "name", "value"))
                .Table("sources", "", GridOf(launch.Sources, "path", "text"));
        }

        foreach ((string path, string text) in launch.Sources)
        {
            report.Lines("", Shown(path), [.. text.TrimEnd().ReplaceLineEndings("\n").Split('\n').Select(Shown)]);
        }

        context.Output.Write(report);
        return ExitCode.Done;
    }

    private static string Shown(string line) =>
        Printable.Of(line.Replace("\t", "    ", StringComparison.Ordinal), MaxLineLength);

    private static Grid GridOf(IReadOnlyDictionary<string, string> pairs, string key, string value) => Grid.Of(
        pairs,
        new Column<KeyValuePair<string, string>>(key, key, pair => Cell.Of(pair.Key)),
        new(value, value, pair => Cell.Of(pair.Value)));
}
