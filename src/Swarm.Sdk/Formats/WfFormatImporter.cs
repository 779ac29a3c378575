using Swarm.Sdk.Formats.Documents;

namespace Swarm.Sdk.Formats;

/// <summary>
/// Imports WfFormat 1.4 to 1.6 (WfCommons) as a campaign that replays the recorded workflow: activities sleep for the
/// recorded times, and write and transfer files of the recorded sizes. No recorded program is run.
/// </summary>
/// <param name="options">Replay options; null replays the workflow as recorded.</param>
public sealed class WfFormatImporter(WfFormatOptions? options = null) : ICampaignImporter
{
    private const int LookedAtBytes = 64 * 1024;

    /// <inheritdoc/>
    public string Format => "WfFormat";

    /// <summary>Parses an instance without converting it to a campaign.</summary>
    /// <param name="document">The document, as UTF-8 JSON.</param>
    /// <exception cref="CampaignInvalidException">
    /// The document is invalid; all problems are listed with their path, line and column.
    /// </exception>
    public static WfInstance Read(ReadOnlyMemory<byte> document) => Read(document, new DocumentFindings());

    /// <inheritdoc/>
    public bool Recognizes(ReadOnlyMemory<byte> document)
    {
        ReadOnlySpan<byte> text = document.Span;
        ReadOnlySpan<byte> head = text[..Math.Min(text.Length, LookedAtBytes)].TrimStart("\uFEFF \t\r\n"u8);
        return head.StartsWith("{"u8) && (head.IndexOf("\"schemaVersion\""u8) >= 0
            || text.IndexOf("\"schemaVersion\""u8) >= 0);
    }

    /// <inheritdoc/>
    public ImportReport Import(ReadOnlyMemory<byte> document, string file)
    {
        DocumentFindings findings = new();
        WfInstance instance = Read(document, findings);
        (Campaign campaign, IReadOnlyList<string> changes) =
            new WfCampaign(instance, options ?? new WfFormatOptions()).Make(file);
        return new ImportReport(
            campaign, [.. findings.Notes, .. changes.Select(change => new ImportNote("$", change, 1))]);
    }

    private static WfInstance Read(ReadOnlyMemory<byte> document, DocumentFindings findings)
    {
        DocumentNode? root = new DocumentText(document).Read(findings);
        if (root is null)
        {
            findings.ThrowIfWrong();
        }

        return new WfReader(findings).Read(root!);
    }
}
