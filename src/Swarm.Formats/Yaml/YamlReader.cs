using Swarm.Model;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Swarm.Formats.Yaml;

/// <summary>Parses a YAML file into values, within limits that also count what aliases repeat.</summary>
internal sealed class YamlReader(SourceFile file, Variables variables, CancellationToken cancellationToken)
{
    internal const int MaxDepth = 32;
    internal const int MaxValues = 30_000_000;

    private const int MaxSharedTexts = 4096;
    private const int MaxSharedLength = 32;
    private const int MaxKeys = 1000;

    private readonly Dictionary<AnchorName, (YamlValue Value, long Values, long Characters)> _anchors = [];
    private readonly HashSet<string> _shared = [];
    private CheckedParser _parser = null!;
    private bool _isUsed = true;
    private string _parentKey = "";
    private long _values;
    private long _characters;

    /// <summary>
    /// A top-level key whose items are passed on as they are parsed instead of being kept, to save memory.
    /// </summary>
    internal (string Key, Action<YamlValue> Receive)? Streamed { get; init; }

    /// <summary>The remedy for a file that is no mapping; null if it should be a Pegasus file.</summary>
    internal string? Expected { get; init; }

    /// <summary>
    /// Whether the caller judges each key when it is used. Mappings then keep repeated keys and have any size, and a
    /// variable that is not set stays masked.
    /// </summary>
    internal bool DefersErrors { get; init; }

    /// <summary>The file's top-level mapping; null after an error.</summary>
    internal YamlSection? Read() => file.ReadText() is { } text ? Read(text) : null;

    /// <summary>The same from the file's text.</summary>
    internal YamlSection? Read(string text)
    {
        using StringReader reader = new(Variables.Mask(text));
        _parser = new CheckedParser(new Parser(reader));
        try
        {
            _parser.Consume<StreamStart>();
            YamlValue root = _parser.TryConsume<DocumentStart>(out _)
                ? ReadValue(0, null) : new YamlValue(1, "") { IsNull = true };
            RefuseFurtherDocuments();
            if (root.Entries is null)
            {
                file.Diagnostics.Error(
                    file.At(root.Line),
                    root.IsNull ? "the file is empty" : "the file is not a YAML mapping",
                    Expected ?? (text.AsSpan().TrimStart().StartsWith('<')
                        ? "the XML formats of Pegasus 4 are not supported: generate it with the API of Pegasus 5"
                        : "name a file in the YAML format of Pegasus 5"));
            }

            return root.Entries is null ? null : YamlSection.Of(root, "", file);
        }
        catch (InvalidDataException excess)
        {
            file.Diagnostics.Error(file.At(LineOf(_parser.Current)), $"the file {excess.Message}", "simplify it");
        }
        catch (Exception malformed) when (malformed is YamlException or InvalidOperationException)
        {
            ReportSyntax(text, malformed);
        }

        return null;
    }

    private static int LineOf(ParsingEvent? next) => (int)(next?.Start.Line ?? 1);

    private void RefuseFurtherDocuments()
    {
        while (_parser.Current is not (StreamEnd or null))
        {
            if (_parser.Current is NodeEvent and not Scalar { Value: "" })
            {
                throw new InvalidDataException("has more than one YAML document");
            }

            _parser.MoveNext();
        }
    }

    private void ReportSyntax(string text, Exception malformed)
    {
        int line = malformed is YamlException known ? (int)known.End.Line : LineOf(_parser.Current);

        // For a tab, the parser gives the position of the enclosing section.
        bool isTab = malformed.Message.Contains(" tab ", StringComparison.Ordinal);
        string[] lines = text.Split('\n');
        int tab = isTab ? Array.FindIndex(lines, one => one.TrimStart(' ').StartsWith('\t')) : -1;
        int space = Array.FindIndex(lines, 0, Math.Min(line, lines.Length), one => one.Contains('\u00A0'));
        int foreign = Array.FindIndex(
            lines,
            0,
            Math.Min(line, lines.Length),
            one => one.TrimStart() is ['`', '`', '`', ..] or ['/', '/', ' ', ..]);
        string why = malformed is YamlException ? ": " + Printable.Of(malformed.Message.TrimEnd('.'), 300) : "";
        (int at, string what, string remedy) =
            tab >= 0 ? (tab + 1, "the line is indented with a tab", "YAML allows only spaces")
            : space >= 0 ? (space + 1, "the line has a non-breaking space (U+00A0)", "retype its spaces")
            : foreign >= 0 ? (foreign + 1, "the line is a code fence or a '//' comment", "remove it, or use '#'")
            : (line, "this is not valid YAML" + why, "correct it");
        file.Diagnostics.Error(file.At(at), what, remedy);
    }

    private YamlValue ReadValue(int depth, Action<YamlValue>? receive)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ParsingEvent next = _parser.Current!;
        int line = LineOf(next);
        (long values, long characters) = (_values, _characters);
        Count(1, 0, depth);
        _parser.MoveNext();
        YamlValue value = next switch
        {
            Scalar scalar => ReadScalar(scalar, line),
            SequenceStart => new YamlValue(line, ReadItems(depth, receive)),
            MappingStart => new YamlValue(line, ReadEntries(depth)),
            AnchorAlias alias => ReadAlias(alias),
            _ => throw new YamlException(next.Start, next.End, "a value is expected"),
        };
        if (next is NodeEvent { Anchor.IsEmpty: false } anchored)
        {
            _anchors[anchored.Anchor] = (value, _values - values, _characters - characters);
        }

        return value;
    }

    private void Count(long values, long characters, int depth = 0)
    {
        _values += values;
        _characters += characters;
        if (depth > MaxDepth || _values > MaxValues || _characters > SourceFile.MaxBytes)
        {
            throw new InvalidDataException(
                depth > MaxDepth ? $"is nested more than {MaxDepth} levels deep"
                : _values > MaxValues ? $"has more than {MaxValues} keys and values, with its aliases expanded"
                : $"has more than {SourceFile.MaxBytes >> 20} MiB of text, with its aliases and variables expanded");
        }
    }

    private YamlValue ReadScalar(Scalar scalar, int line)
    {
        string text = DefersErrors
            ? variables.ExpandKnown(scalar.Value) : variables.Expand(scalar.Value, file.At(line), _isUsed);
        Count(0, text.Length);

        // Keys and many values repeat in every job.
        if (text.Length <= MaxSharedLength)
        {
            if (_shared.TryGetValue(text, out string? same))
            {
                text = same;
            }
            else if (_shared.Count < MaxSharedTexts)
            {
                _shared.Add(text);
            }
        }

        return new YamlValue(line, text)
        {
            IsNull = scalar is { Style: ScalarStyle.Plain, Value: "" or "~" or "null" or "Null" or "NULL" },
        };
    }

    private YamlValue ReadAlias(AnchorAlias alias)
    {
        if (!_anchors.TryGetValue(alias.Value, out var known))
        {
            throw new YamlException(
                alias.Start, alias.End,
                $"the alias '*{alias.Value}' has no anchor; quote a value that starts with '*'");
        }

        Count(known.Values, known.Characters);
        return known.Value;
    }

    private List<YamlValue> ReadItems(int depth, Action<YamlValue>? receive)
    {
        List<YamlValue> items = [];
        receive ??= items.Add;
        while (_parser.Current is not SequenceEnd)
        {
            receive(ReadValue(depth + 1, null));
        }

        _parser.MoveNext();
        return items;
    }

    private List<YamlEntry> ReadEntries(int depth)
    {
        List<YamlEntry> entries = [];
        List<YamlValue>? merged = null;
        while (_parser.Current is not MappingEnd)
        {
            ParsingEvent start = _parser.Current!;
            string key = ReadValue(depth + 1, null).Text
                ?? throw new YamlException(start.Start, start.End, "a key must be text");
            (bool isUsed, string parent) = (_isUsed, _parentKey);
            _isUsed &= !(parent is "sites" or "grids" && variables.UnusedKeys.Contains(key));
            _parentKey = key;
            YamlValue value = ReadValue(depth + 1, depth == 0 && key == Streamed?.Key ? Streamed?.Receive : null);
            (_isUsed, _parentKey) = (isUsed, parent);
            if (key == "<<")
            {
                (merged ??= []).AddRange(value.Items ?? [value]);
                continue;
            }

            if (!DefersErrors && YamlSection.IndexOf(entries, key) is >= 0 and int earlier)
            {
                file.Diagnostics.Error(
                    file.At(LineOf(start)),
                    $"the key {Diagnostics.Quote(key)} is also on line {entries[earlier].Line}",
                    "remove one");
            }
            else
            {
                Add(entries, new YamlEntry(key, LineOf(start), value));
            }
        }

        _parser.MoveNext();
        if (merged is not null)
        {
            Merge(entries, merged);
        }

        return entries;
    }

    // The mapping's own keys take precedence, and then those of the earlier source.
    private void Merge(List<YamlEntry> entries, List<YamlValue> sources)
    {
        HashSet<string> keys = [.. entries.Select(entry => entry.Key)];
        foreach (YamlValue source in sources)
        {
            if (source is { Entries: null, IsNull: false })
            {
                file.Diagnostics.Error(
                    file.At(source.Line),
                    $"'<<' merges {source.Describe()}",
                    "write the alias of a mapping, as in '<<: *name'");
            }

            YamlEntry[] added = [.. (source.Entries ?? []).Where(entry => !keys.Contains(entry.Key))];
            foreach (YamlEntry entry in added)
            {
                keys.Add(entry.Key);
                Add(entries, entry);
            }
        }
    }

    private void Add(List<YamlEntry> entries, YamlEntry entry) => entries.Add(DefersErrors || entries.Count < MaxKeys
        ? entry : throw new InvalidDataException($"has a mapping of more than {MaxKeys} keys"));

    /// <summary>For some bad tags and escapes, the library throws what its helpers threw.</summary>
    private sealed class CheckedParser(Parser parser) : IParser
    {
        public ParsingEvent? Current => parser.Current;

        public bool MoveNext()
        {
            Mark at = parser.Current?.End ?? Mark.Empty;
            try
            {
                return parser.MoveNext();
            }
            catch (Exception bad) when (bad is ArgumentException or OverflowException)
            {
                throw new YamlException(at, at, "a tag (!) or an escape in double quotes is malformed", bad);
            }
        }
    }
}
