namespace Swarm.Formats.Yaml;

/// <summary>A YAML value with its line. A scalar keeps its source text, so <c>1.10</c> stays <c>1.10</c>.</summary>
/// <param name="Line">The line on which it starts.</param>
/// <param name="Content">A string, a list of values, a list of entries, or null.</param>
internal readonly record struct YamlValue(int Line, object? Content)
{
    /// <summary>Whether it is an unquoted <c>null</c>, <c>~</c> or nothing.</summary>
    internal bool IsNull { get; init; }

    internal string? Text => Content as string;

    internal List<YamlValue>? Items => Content as List<YamlValue>;

    internal List<YamlEntry>? Entries => Content as List<YamlEntry>;

    /// <summary>Describes it for an error message.</summary>
    internal string Describe() =>
        IsNull ? "empty" : Text is { } text ? Diagnostics.Quote(text) : Items is null ? "a mapping" : "a list";
}
