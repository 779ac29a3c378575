namespace Swarm.Sdk.Authoring;

/// <summary>
/// The parameters and cells that look like one of the SDK's references, which a campaign may also join to other text.
/// In a step's script they stay text.
/// </summary>
internal sealed class TypedTexts
{
    private static readonly string[] s_references = ["activity://", $"{TriggerInputs.One}", $"{TriggerInputs.All}"];

    private readonly HashSet<string> _texts = new(StringComparer.Ordinal);

    internal void Add(IEnumerable<string> typed) => _texts.UnionWith(typed.Where(text =>
        Placeholders.Any.IsMatch(text) || s_references.Any(one => text.Contains(one, StringComparison.Ordinal))));

    internal ScriptWord WordOf(string text)
    {
        string plain = Escape(text);
        string split = _texts.Select(Escape).OrderByDescending(typed => typed.Length)
            .Aggregate(plain, (word, typed) => word.Replace(typed, Split(typed), StringComparison.Ordinal));
        return new ScriptWord(text) { Literal = split == plain ? null : $"'{split}'" };
    }

    // Empty quotes hide a reference from everything but the shell.
    private static string Split(string text) => string.Concat(text.Select(c => c is ':' or '%' ? $"{c}''" : $"{c}"));

    private static string Escape(string text) => text.Replace("'", @"'\''", StringComparison.Ordinal);
}
