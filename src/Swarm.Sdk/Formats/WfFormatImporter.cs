using Swarm.Sdk.Formats.Documents;

namespace Swarm.Sdk.Formats;

/// <summary>
/// Imports WfFormat 1.4 to 1.6 (WfCommons) as a campaign that replays the recorded workflow: activities sleep for the
/// recorded times, and write and transfer files of the recorded sizes. No recorded program is run.
/// </summary>
/// <param name="options">Replay options; null replays the workflow as recorded.</param>
public sealed class WfFormatImporter(WfFormatOptions? options = null) : ICampaignImporter
{
    private const int SniffBytes = 64 * 1024;

    /// <inheritdoc/>
    public string Format => "WfFormat";

    /// <summary>Parses an instance without converting it to a campaign.</summary>
    /// <param name="document">The document, as UTF-8 JSON.</param>
    /// <exception cref="CampaignInvalidException">
    /// The document is invalid; all problems are listed with their path, line and column.
    /// </exception>
    public static WfInstance Read(ReadOnlyMemory<byte> document) => Read(document, new DocumentDiagnostics());

    /// <inheritdoc/>
    public bool Recognizes(ReadOnlyMemory<byte> document)
    {
        ReadOnlySpan<byte> text = document.Span;
        ReadOnlySpan<byte> head = text[..Math.Min(text.Length, SniffBytes)].TrimStart("\uFEFF \t\r\n"u8);
        return head.StartsWith("{"u8) && (head.IndexOf("\"schemaVersion\""u8) >= 0
            || text.IndexOf("\"schemaVersion\""u8) >= 0);
    }

    /// <inheritdoc/>
    public ImportReport Import(ReadOnlyMemory<byte> document, string file)
    {
        DocumentDiagnostics diagnostics = new();
        WfInstance instance = Read(document, diagnostics);
        (Campaign campaign, IReadOnlyList<string> changes) =
            new WfCampaignBuilder(instance, options ?? new WfFormatOptions()).Build(file);
        return new ImportReport(
            campaign, [.. diagnostics.Notes, .. changes.Select(change => new ImportNote("$", change, 1))]);
    }

    private static WfInstance Read(ReadOnlyMemory<byte> document, DocumentDiagnostics diagnostics)
    {
        DocumentNode? root = new DocumentParser(document).Read(diagnostics);
        if (root is null)
        {
            diagnostics.ThrowIfInvalid();
        }

        return new WfReader(diagnostics).Read(root!);
    }
}
