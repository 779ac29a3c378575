using System.CommandLine;
using System.Text.Json;
using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Plugins.Pegasus;
using Swarm.Sdk;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pegasus;

/// <summary>
/// The hidden command with which the plugin <c>pegasus</c> converts a sub-workflow in its working directory.
/// </summary>
internal static class ConvertCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command(PegasusConversion.Command, "Convert a generated Pegasus sub-workflow; agents start it")
        {
            Hidden = true,
        },
        _ => 0,
        (_, context, cancellationToken) => RunAsync(context, cancellationToken));

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        Inheritance outer;
        try
        {
            outer = Inheritance.Parse(await File.ReadAllTextAsync(PegasusConversion.ContextFile, cancellationToken));
        }
        catch (JsonException unknown)
        {
            throw new FormatException(
                "The workflow was submitted by another version of swarm. Submit it with this agent's version.",
                unknown);
        }

        PegasusImporter importer = new(outer.Options, context.Variable);
        try
        {
            SubCampaign converted = importer.ImportGenerated(outer, Environment.CurrentDirectory, cancellationToken);
            await File.WriteAllTextAsync(
                PegasusConversion.ResultFile, CampaignBytes.ToJson(converted), cancellationToken);
            return ExitCode.Done;
        }
        finally
        {
            context.Terminal.Warn(importer.Warnings.Select(warning => warning.ToString()));
        }
    }
}
