using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Outputs;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Pegasus;

/// <summary>The import of a Pegasus workflow, as a command line asks for it.</summary>
/// <remarks>Commands name this type and none of Swarm.Formats, so that other campaigns do not load it.</remarks>
internal sealed class PegasusImport
{
    /// <summary>The importer's options; null for the defaults.</summary>
    internal PegasusOptions? Options { get; init; }

    /// <summary>The folder of <c>--results</c>; null for none.</summary>
    internal string? Results { get; set; }

    /// <summary>The places of the imported workflow's outputs; null if all go into that folder.</summary>
    internal OutputPlan? Outputs { get; private set; }

    /// <summary>Imports a workflow and prints the warnings.</summary>
    /// <exception cref="CampaignInvalidException">All errors, each with its file and line.</exception>
    internal FrozenCampaign Run(FileInfo file, string? id, CommandContext context, CancellationToken cancellationToken)
    {
        PegasusImporter importer = new(Options ?? new PegasusOptions(), context.Variable);
        try
        {
            FrozenCampaign frozen = importer.Import(
                file.FullName, id is null ? CampaignId.New() : CampaignId.Parse(id), cancellationToken);
            if (Options is { FollowsPlanner: true } && Results is not null)
            {
                Outputs = importer.Outputs!.Plan(new OutputOptions(Results, frozen.Graph.Id.Text) { Folder = Results });
                Outputs.CreateFolders();
            }

            return frozen;
        }
        finally
        {
            Report(importer, "--all-warnings", context);
        }
    }

    /// <summary>Prints the warnings of an import, and names the command's flag that lists the hidden ones.</summary>
    internal static void Report(PegasusImporter importer, string flag, CommandContext context)
    {
        context.Terminal.Warn(importer.Warnings.Select(warning => warning.ToString()));
        context.Terminal.WriteMessage(importer.Decisions);
        if (importer.HiddenWarnings is > 0 and int count)
        {
            context.Terminal.WriteMessage(
                $"Ignored settings that cannot change a result: {count}. {flag} lists them.");
        }
    }
}
