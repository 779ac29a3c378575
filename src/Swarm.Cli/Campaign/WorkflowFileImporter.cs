using System.CommandLine;
using System.Text;
using Swarm.Cli.Pegasus;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Formats;
using Swarm.Sdk.Formats.Documents;

namespace Swarm.Cli.Campaign;

/// <summary>Imports a campaign file that is a workflow document rather than a C# program.</summary>
internal static class WorkflowFileImporter
{
    /// <summary>The help text of the campaign file argument.</summary>
    internal const string ArgumentDescription =
        "Campaign file: a C# program (.cs, .csproj), a Pegasus workflow (.yml) or a WfFormat instance (.json)";

    private const string Extension = ".json";

    /// <summary>
    /// Creates the campaign file argument. The native program has no importers: its parser refuses a document, so that
    /// it hands the command over.
    /// </summary>
    internal static Argument<FileInfo> CreateArgument()
    {
        Argument<FileInfo> file = new("FILE") { Description = ArgumentDescription };
        file.Validators.Add(given =>
        {
            if (!ManagedRuntime.IsPresent && given.Tokens.Any(token => !ProgramFile.Is(token.Value)))
            {
                given.AddError("The native program runs only campaigns in C#.");
            }
        });
        return file;
    }

    /// <summary>Whether a file is a document to import rather than a program to run.</summary>
    internal static bool IsDocument(FileInfo file) =>
        file.Exists
        && (file.Extension.Equals(Extension, StringComparison.OrdinalIgnoreCase)
            || PegasusFile.IsWorkflow(file));

    /// <summary>Imports the document and prints the import notes.</summary>
    /// <exception cref="FormatException">The format is unknown.</exception>
    /// <exception cref="CampaignInvalidException">The document is invalid; all problems are listed.</exception>
    internal static async Task<FrozenCampaign> ReadAsync(
        FileInfo file,
        WfFormatOptions options,
        PegasusImport pegasus,
        CommandContext context,
        CancellationToken cancellationToken)
    {
        if (PegasusFile.IsWorkflow(file))
        {
            return await Task.Run(() => pegasus.Run(file, options.Id, context, cancellationToken));
        }

        byte[] document = await Task.Run(() => AsUtf8(file), cancellationToken);
        ICampaignImporter[] importers = [new WfFormatImporter(options)];
        ICampaignImporter importer = importers.FirstOrDefault(known => known.Recognizes(document))
            ?? throw new FormatException(
                $"'{file.Name}' is not in a known workflow format ({string.Join(", ", importers.Select(
                    known => known.Format))}). Name another file.");
        ImportReport report = importer.Import(document, file.FullName);
        foreach (ImportNote note in report.Notes)
        {
            context.Terminal.WriteMessage($"{file.Name}: {Printable.Of(note.ToString(), 400)}");
        }

        return await report.Campaign.FreezeAsync(cancellationToken);
    }

    // PowerShell saves redirected output as UTF-16.
    private static byte[] AsUtf8(FileInfo file)
    {
        using FileStream bytes = file.OpenRead();
        try
        {
            return Encoding.UTF8.GetBytes(TextDecoding.Read(bytes, DocumentParser.MaxBytes));
        }
        catch (FormatException unusable)
        {
            throw new FormatException(
                $"'{file.Name}' {unusable.Message}. Name a WfFormat instance, saved as UTF-8.", unusable);
        }
    }
}
