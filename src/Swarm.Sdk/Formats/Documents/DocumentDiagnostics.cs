namespace Swarm.Sdk.Formats.Documents;

/// <summary>Collects the errors and notes found while a document is read.</summary>
internal sealed class DocumentDiagnostics
{
    private readonly List<CampaignProblem> _problems = [];
    private readonly OrderedDictionary<(string Pattern, string What), ImportNote> _notes = [];

    internal IReadOnlyList<CampaignProblem> Problems => _problems;

    /// <summary>Notes on ignored or reinterpreted values, with repeats counted together.</summary>
    internal IReadOnlyList<ImportNote> Notes => [.. _notes.Values];

    /// <summary>Records an error.</summary>
    internal void AddProblem(string place, string what, string remedy) =>
        _problems.Add(new CampaignProblem(null, $"{place}: {what}", remedy));

    /// <summary>Records that a value was ignored or reinterpreted.</summary>
    internal void AddNote(DocumentNode at, string what)
    {
        (string, string) key = (at.Pattern, what);
        _notes[key] = _notes.TryGetValue(key, out ImportNote? known)
            ? known with { Count = known.Count + 1 } : new ImportNote(at.Location, what, 1);
    }

    /// <exception cref="CampaignInvalidException">There are errors; all are listed.</exception>
    internal void ThrowIfInvalid()
    {
        if (_problems.Count > 0)
        {
            throw new CampaignInvalidException(_problems);
        }
    }
}
