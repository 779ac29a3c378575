namespace Swarm.Formats.Yaml;

/// <summary>Reads a YAML mapping: checks the types of its values, and reports the keys that were never read.</summary>
internal sealed class YamlSection
{
    // No known mapping has this many keys, so later ones are unread or read through All.
    private const int MaxTracked = 64;

    private readonly List<YamlEntry> _entries;
    private readonly string _name;
    private readonly int _line;
    private ulong _read;

    private YamlSection(List<YamlEntry> entries, string name, int line, SourceFile file) =>
        (_entries, _name, _line, File) = (entries, name, line, file);

    internal SourceFile File { get; }

    internal Position At => File.At(_line);

    internal IReadOnlyList<YamlEntry> Entries => _entries;

    /// <summary>All entries but vendor extensions.</summary>
    internal IEnumerable<YamlEntry> All => _entries.Where(entry => !IsExtension(entry.Key));

    /// <summary>Wraps a mapping; reports an error and returns null for any other value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="name">The key that it belongs to, for messages; empty at the top level.</param>
    /// <param name="file">Its file.</param>
    internal static YamlSection? Of(YamlValue value, string name, SourceFile file)
    {
        if (value.Entries is null)
        {
            file.Diagnostics.Error(
                file.At(value.Line), $"{Diagnostics.Quote(name)} has a value that is {value.Describe()}",
                "write a mapping of 'key: value'");
        }

        return value.Entries is { } entries ? new YamlSection(entries, name, value.Line, file) : null;
    }

    internal static int IndexOf(List<YamlEntry> entries, string key)
    {
        for (int i = 0; i < entries.Count; i++)
        {
            if (entries[i].Key == key)
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>The position of a key, or of the mapping if it has none.</summary>
    internal Position PositionOf(string key) =>
        IndexOf(_entries, key) is >= 0 and int index ? File.At(_entries[index].Line) : At;

    internal bool Has(string key) => IndexOf(_entries, key) >= 0;

    /// <summary>The value of a key; null if it is absent or empty.</summary>
    internal YamlValue? Take(string key)
    {
        int index = IndexOf(_entries, key);
        _read |= index is >= 0 and < MaxTracked ? 1UL << index : 0;
        return index < 0 || _entries[index].Value.IsNull ? null : _entries[index].Value;
    }

    /// <summary>An optional scalar.</summary>
    internal string? Text(string key) => Take(key) is { } value ? TextOf(key, value) : null;

    /// <summary>A required scalar that is not empty.</summary>
    internal string? RequiredText(string key)
    {
        if (Take(key) is { Text: not "" } value)
        {
            return TextOf(key, value);
        }

        File.Diagnostics.Error(At, $"'{key}' is missing{Within()}", "add it");
        return null;
    }

    /// <summary>An optional Boolean, in any spelling of YAML 1.1.</summary>
    internal bool? Flag(string key)
    {
        string? text = Text(key);
        switch (text is "true" or "false" ? text : text?.ToLowerInvariant())
        {
            case null:
                return null;
            case "true" or "yes" or "on":
                return true;
            case "false" or "no" or "off":
                return false;
            default:
                File.Diagnostics.Error(
                    PositionOf(key), $"'{key}' is {Diagnostics.Quote(text!)}", "write true or false");
                return null;
        }
    }

    /// <summary>An optional mapping.</summary>
    internal YamlSection? Section(string key) => Take(key) is { } value ? Of(value, key, File) : null;

    /// <summary>The items of an optional list.</summary>
    internal IReadOnlyList<YamlValue> Items(string key)
    {
        YamlValue? value = Take(key);
        if (value is { Items: null } other)
        {
            File.Diagnostics.Error(File.At(other.Line), $"'{key}' is {other.Describe()}", "write a list");
        }

        return value?.Items ?? (IReadOnlyList<YamlValue>)[];
    }

    /// <summary>The mappings of an optional list.</summary>
    internal IEnumerable<YamlSection> Sections(string key) =>
        Items(key).Select(item => Of(item, key, File)).OfType<YamlSection>();

    /// <summary>The scalars of an optional list.</summary>
    internal string[] Texts(string key)
    {
        IReadOnlyList<YamlValue> items = Items(key);
        string[] texts = items.Count == 0 ? [] : new string[items.Count];
        for (int i = 0; i < texts.Length; i++)
        {
            texts[i] = TextOf(key, items[i]) ?? "";
        }

        return texts;
    }

    /// <summary>The text of a scalar; reports an error and returns null for any other value.</summary>
    internal string? TextOf(string key, YamlValue value)
    {
        if (value.Text is null)
        {
            File.Diagnostics.Error(
                File.At(value.Line), $"{Diagnostics.Quote(key)} has a value that is {value.Describe()}",
                "write text or a number, in quotes if it contains ': ' or brackets");
        }

        return value.Text;
    }

    /// <summary>Notes that a key has no effect, if it has a value other than <c>false</c> or an empty list.</summary>
    internal void Ignore(string key, string reason)
    {
        if (Take(key) is { Text: not "false" } and not { Items.Count: 0 })
        {
            File.Diagnostics.Note(PositionOf(key), $"'{key}'{Within()} is ignored: {reason}");
        }
    }

    /// <summary>Warns of each key that was never read.</summary>
    internal void ReportUnread()
    {
        for (int i = 0; i < _entries.Count; i++)
        {
            if ((i >= MaxTracked || (_read & (1UL << i)) == 0) && !IsExtension(_entries[i].Key))
            {
                File.Diagnostics.Warn(
                    File.At(_entries[i].Line),
                    $"{Diagnostics.Quote(_entries[i].Key)}{Within()} is ignored: it is not a known key");
            }
        }
    }

    private static bool IsExtension(string key) => key.StartsWith("x-", StringComparison.Ordinal);

    private string Within() => _name.Length == 0 ? "" : $" in '{_name}'";
}
