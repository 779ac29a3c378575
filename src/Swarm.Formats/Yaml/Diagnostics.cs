using Swarm.Model;
using Swarm.Sdk.Formats;

namespace Swarm.Formats.Yaml;

/// <summary>Collects the errors and warnings of one import.</summary>
internal sealed class Diagnostics
{
    private const int MaxWarnings = 200;

    // A suggestion compares a name with all others, so only the first few errors get one.
    private const int MaxSuggestions = 10;

    private readonly ProblemList _errors = new();
    private readonly HashSet<(Position, string)> _reported = [];
    private readonly HashSet<Position> _failed = [];
    private readonly OrderedDictionary<string, (Position First, string What, int Count)> _warnings = [];
    private readonly OrderedDictionary<string, (Position First, string What, int Count)> _notes = [];
    private readonly OrderedDictionary<string, (Position First, string What, int Count)> _cautions = [];
    private int _suggestions;

    internal bool HasErrors => !_errors.IsEmpty;

    /// <summary>Each warning once, with its first position and the number of occurrences.</summary>
    internal IEnumerable<ImportNote> Warnings => Listed(_warnings).Concat(Listed(_cautions));

    /// <summary>What was ignored and cannot change a result.</summary>
    internal IEnumerable<ImportNote> Notes => Listed(_notes);

    /// <summary>Quotes a user's text for a message.</summary>
    internal static string Quote(string text) => $"'{Printable.Of(DataRef.Redact(text), 200)}'";

    internal bool HasErrorAt(Position at) => _failed.Contains(at);

    /// <summary>Records an error, unless it is already known.</summary>
    internal void Error(Position at, string what, string remedy)
    {
        _failed.Add(at);
        if (_errors.Unlisted > 0 || _reported.Add((at, what)))
        {
            _errors.Add(null, $"{at}: {what}", remedy);
        }
    }

    /// <summary>Records that something was ignored or reinterpreted.</summary>
    /// <param name="at">Where it is.</param>
    /// <param name="what">What the importer did.</param>
    /// <param name="kind">Groups warnings whose texts differ; only the first of a kind is shown.</param>
    internal void Warn(Position at, string what, string? kind = null) => Count(_warnings, at, what, kind);

    /// <summary>Records a warning that never becomes an error, because the workflow itself is right.</summary>
    internal void Caution(Position at, string what, string? kind = null) => Count(_cautions, at, what, kind);

    /// <summary>Records that something was ignored that cannot change a result.</summary>
    internal void Note(Position at, string what) => Count(_notes, at, what, null);

    /// <summary>"did you mean …? Otherwise " if a known name is close to this one; otherwise nothing.</summary>
    internal string Suggest(string name, IEnumerable<string> known) =>
        _suggestions++ < MaxSuggestions && name.Length <= RefPath.MaxLength
        && EditDistance.Nearest(name, known) is { } meant
            ? $"did you mean {Quote(meant)}? Otherwise " : "";

    /// <summary>Turns the warnings and notes into errors.</summary>
    internal void Escalate()
    {
        foreach (ImportNote warning in Listed(_warnings).Concat(Notes))
        {
            _errors.Add(null, warning.ToString(), "change it, or leave out --strict");
        }

        _warnings.Clear();
        _notes.Clear();
    }

    /// <summary>All errors as one exception.</summary>
    internal CampaignInvalidException ToException() => new(_errors.Kept, _errors.Unlisted);

    private static IEnumerable<ImportNote> Listed(
        OrderedDictionary<string, (Position First, string What, int Count)> kinds) =>
        kinds.Values.Select(one => new ImportNote(one.First.ToString(), one.What, one.Count));

    private static void Count(
        OrderedDictionary<string, (Position First, string What, int Count)> kinds, Position at, string what,
        string? kind)
    {
        kind ??= what;
        if (kinds.Count >= MaxWarnings && !kinds.ContainsKey(kind))
        {
            kind = what = "further keys are ignored or reinterpreted";
        }

        kinds[kind] = kinds.TryGetValue(kind, out var known) ? known with { Count = known.Count + 1 } : (at, what, 1);
    }
}
