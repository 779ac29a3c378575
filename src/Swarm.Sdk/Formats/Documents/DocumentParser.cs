using System.Text;
using System.Text.Json;

namespace Swarm.Sdk.Formats.Documents;

/// <summary>Parses a JSON document into values that keep their positions.</summary>
internal sealed class DocumentParser(ReadOnlyMemory<byte> bytes)
{
    /// <summary>The maximum document size.</summary>
    internal const int MaxBytes = 256 << 20;

    /// <summary>The maximum number of values, arrays and objects.</summary>
    internal const int MaxValues = 10_000_000;

    /// <summary>The maximum nesting depth.</summary>
    internal const int MaxDepth = 64;

    private static readonly JsonReaderOptions s_options = new() { MaxDepth = MaxDepth + 1 };

    private readonly Lazy<List<int>> _lines = new(() => LinesOf(bytes.Span));

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    private int Skipped => bytes.Span.StartsWith(ByteOrderMark) ? ByteOrderMark.Length : 0;

    /// <summary>Parses the document.</summary>
    /// <returns>
    /// The root value, or null if the document is not valid JSON, which is then the only problem reported.
    /// </returns>
    internal DocumentNode? Read(DocumentDiagnostics diagnostics)
    {
        Utf8JsonReader reader = new(bytes.Span[Skipped..], s_options);
        try
        {
            if (FindExceededLimit(reader) is { } excess)
            {
                diagnostics.AddProblem("the document", excess, "split the workflow");
                return null;
            }

            reader.Read();
            DocumentNode root = ReadValue(ref reader, null, "", diagnostics);
            reader.Read();
            return root;
        }
        catch (JsonException bad)
        {
            (long line, long column) = ((bad.LineNumber ?? 0) + 1, (bad.BytePositionInLine ?? 0) + 1);
            diagnostics.AddProblem(
                $"line {line}, column {column}", "the document is not valid JSON at this position", "correct it");
            return null;
        }
    }

    /// <summary>The 1-based line and byte column of an offset.</summary>
    internal (int Line, int Column) At(long offset)
    {
        int line = _lines.Value.BinarySearch((int)offset);
        line = line < 0 ? ~line - 1 : line;
        return (line + 1, (int)offset - _lines.Value[line] + 1);
    }

    // Limits are checked before parsing, because each parsed value takes a few hundred bytes.
    private string? FindExceededLimit(Utf8JsonReader reader)
    {
        int values = 0;
        while (bytes.Length <= MaxBytes && values <= MaxValues && reader.CurrentDepth < MaxDepth && reader.Read())
        {
            values += reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.EndArray
                or JsonTokenType.EndObject ? 0 : 1;
        }

        return bytes.Length > MaxBytes ? $"it is larger than {MaxBytes >> 20} MiB"
            : values > MaxValues ? $"it has more than {MaxValues} values"
            : reader.CurrentDepth >= MaxDepth ? $"it is nested more than {MaxDepth} levels deep"
            : null;
    }

    private static List<int> LinesOf(ReadOnlySpan<byte> text)
    {
        List<int> begins = [0];
        for (int i = text.IndexOf((byte)'\n'); i >= 0 && i < text.Length;)
        {
            begins.Add(i + 1);
            int next = text[(i + 1)..].IndexOf((byte)'\n');
            i = next < 0 ? -1 : i + 1 + next;
        }

        return begins;
    }

    private DocumentNode ReadValue(
        ref Utf8JsonReader reader, DocumentNode? parent, string segment, DocumentDiagnostics diagnostics)
    {
        DocumentNode node = new(this, parent, segment)
        {
            Kind = KindOf(reader.TokenType),
            OffsetBytes = reader.TokenStartIndex + Skipped,
            Text = TextOf(ref reader),
        };
        if (reader.TokenType == JsonTokenType.StartArray)
        {
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            {
                node.Items.Add(ReadValue(ref reader, node, $"[{node.Items.Count}]", diagnostics));
            }
        }
        else if (reader.TokenType == JsonTokenType.StartObject)
        {
            ReadMembers(ref reader, node, diagnostics);
        }

        return node;
    }

    private void ReadMembers(ref Utf8JsonReader reader, DocumentNode node, DocumentDiagnostics diagnostics)
    {
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            string key = TextOf(ref reader);
            reader.Read();
            DocumentNode value = ReadValue(ref reader, node, "." + key, diagnostics);
            if (!node.Members.TryAdd(key, value))
            {
                diagnostics.AddProblem(value.Location, "the key appears twice", "remove one");
            }
        }
    }

    // A string with an unpaired surrogate cannot be decoded, so its raw text is used.
    private static string TextOf(ref Utf8JsonReader reader)
    {
        if (reader.TokenType is JsonTokenType.Number)
        {
            return Encoding.UTF8.GetString(reader.ValueSpan);
        }

        if (reader.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName))
        {
            return "";
        }

        try
        {
            return reader.GetString() ?? "";
        }
        catch (InvalidOperationException)
        {
            return Encoding.UTF8.GetString(reader.ValueSpan);
        }
    }

    private static JsonValueKind KindOf(JsonTokenType token) => token switch
    {
        JsonTokenType.StartObject => JsonValueKind.Object,
        JsonTokenType.StartArray => JsonValueKind.Array,
        JsonTokenType.String => JsonValueKind.String,
        JsonTokenType.Number => JsonValueKind.Number,
        JsonTokenType.True => JsonValueKind.True,
        JsonTokenType.False => JsonValueKind.False,
        _ => JsonValueKind.Null,
    };
}
