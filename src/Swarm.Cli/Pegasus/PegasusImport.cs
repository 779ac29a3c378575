using Swarm.Formats.Pegasus;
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

    /// <summary>The command's flag for <see cref="PegasusOptions.ShowsAllWarnings"/>.</summary>
    internal string ListsAllWarnings { get; init; } = "--all-warnings";

    /// <summary>Imports a workflow and prints the warnings.</summary>
    /// <exception cref="CampaignInvalidException">All errors, each with its file and line.</exception>
    internal FrozenCampaign Run(FileInfo file, string? id, CommandContext context, CancellationToken cancellationToken)
    {
        PegasusImporter importer = new(Options ?? new PegasusOptions(), context.Variable);
        try
        {
            return importer.Import(
                file.FullName, id is null ? CampaignId.New() : CampaignId.Parse(id), cancellationToken);
        }
        finally
        {
            context.Terminal.Warn(importer.Warnings.Select(warning => warning.ToString()));
            context.Terminal.WriteMessage(importer.Decisions);
            if (importer.HiddenWarnings is > 0 and int count)
            {
                context.Terminal.WriteMessage(
                    $"Ignored settings that cannot change a result: {count}. {ListsAllWarnings} lists them.");
            }
        }
    }
}
