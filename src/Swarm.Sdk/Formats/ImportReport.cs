namespace Swarm.Sdk.Formats;

/// <summary>The result of an import.</summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="Notes">Notes on ignored or reinterpreted parts of the document.</param>
public sealed record ImportReport(Campaign Campaign, IReadOnlyList<ImportNote> Notes);
