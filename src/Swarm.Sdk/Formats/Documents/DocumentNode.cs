using System.Text.Json;

namespace Swarm.Sdk.Formats.Documents;

/// <summary>A JSON value with its position in the document.</summary>
internal sealed class DocumentNode(DocumentParser text, DocumentNode? parent, string segment)
{
    internal JsonValueKind Kind { get; init; }

    /// <summary>The byte offset from the start of the document.</summary>
    internal long OffsetBytes { get; init; }

    /// <summary>The text of a string, or of a number as it is written.</summary>
    internal string Text { get; init; } = "";

    /// <summary>The values of an array.</summary>
    internal List<DocumentNode> Items { get; } = [];

    /// <summary>The values of an object, in order.</summary>
    internal OrderedDictionary<string, DocumentNode> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>The JSON path, such as <c>$.workflow.tasks[3].name</c>.</summary>
    internal string Path => parent is null ? "$" : parent.Path + segment;

    /// <summary>The path without array indices, used to group similar notes.</summary>
    internal string Pattern => parent is null ? "$" : parent.Pattern + (segment[0] == '[' ? "[]" : segment);

    /// <summary>The path, line and column.</summary>
    internal string Location
    {
        get
        {
            (int line, int column) = text.At(OffsetBytes);
            return $"{Printable.Of(Path, 200)} (line {line}, column {column})";
        }
    }

    /// <summary>Describes the value for an error message.</summary>
    internal string Describe() => Kind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "a list",
        JsonValueKind.String => $"the text '{Printable.Of(Text, 40)}'",
        JsonValueKind.Number => $"the number {Printable.Of(Text, 40)}",
        JsonValueKind.Null => "null",
        _ => Kind.ToString().ToLowerInvariant(),
    };
}
