using System.Globalization;
using System.Text.Json;

namespace Swarm.Sdk.Formats.Documents;

/// <summary>
/// Reads a JSON object: looks up members by any of their spellings, validates their types, and reports the members that
/// were never read.
/// </summary>
internal sealed class DocumentObject(DocumentNode node, DocumentDiagnostics diagnostics)
{
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);

    internal DocumentNode Node => node;

    /// <summary>Wraps an object; reports a problem and returns null for any other value.</summary>
    internal static DocumentObject? Of(DocumentNode node, DocumentDiagnostics diagnostics)
    {
        if (node.Kind == JsonValueKind.Object)
        {
            return new DocumentObject(node, diagnostics);
        }

        diagnostics.AddProblem(node.Location, $"it is {node.Describe()}", "an object is expected");
        return null;
    }

    /// <summary>The first non-null member among the given spellings, or null. Marks all spellings as read.</summary>
    internal DocumentNode? Take(params ReadOnlySpan<string> names)
    {
        DocumentNode? found = null;
        foreach (string name in names)
        {
            if (node.Members.TryGetValue(name, out DocumentNode? value))
            {
                _read.Add(name);
                found ??= value.Kind == JsonValueKind.Null ? null : value;
            }
        }

        return found;
    }

    /// <summary>An optional object member.</summary>
    internal DocumentObject? Object(string name) => Take(name) is { } value ? Of(value, diagnostics) : null;

    /// <summary>A required object member.</summary>
    internal DocumentObject? RequiredObject(string name)
    {
        DocumentNode? value = Take(name);
        if (value is null)
        {
            Missing(name);
        }

        return value is null ? null : Of(value, diagnostics);
    }

    /// <summary>An optional string member.</summary>
    internal string? Text(params ReadOnlySpan<string> names) =>
        Take(names) is { } value ? TextOf(value) : null;

    /// <summary>A required, non-empty string member.</summary>
    internal string? RequiredText(string name)
    {
        DocumentNode? value = Take(name);
        if (value is null)
        {
            Missing(name);
        }
        else if (value is { Kind: JsonValueKind.String, Text.Length: 0 })
        {
            diagnostics.AddProblem(value.Location, "it is empty", "give it a value");
        }

        return value is null || TextOf(value) is not { Length: > 0 } text ? null : text;
    }

    /// <summary>An optional non-negative number.</summary>
    internal double? Number(params ReadOnlySpan<string> names)
    {
        if (Take(names) is not { } value)
        {
            return null;
        }

        if (value.Kind == JsonValueKind.Number
            && double.TryParse(value.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            && double.IsFinite(number) && number >= 0)
        {
            return number;
        }

        diagnostics.AddProblem(value.Location, $"it is {value.Describe()}", "a non-negative number is expected");
        return null;
    }

    /// <summary>An optional non-negative integer; a fraction is rounded.</summary>
    internal long? Count(params ReadOnlySpan<string> names)
    {
        if (Number(names) is not { } number)
        {
            return null;
        }

        DocumentNode value = Take(names)!;
        if (long.TryParse(value.Text, NumberStyles.None, CultureInfo.InvariantCulture, out long whole))
        {
            return whole;
        }

        if (number < long.MaxValue)
        {
            return (long)Math.Round(number);
        }

        diagnostics.AddProblem(
            value.Location, $"it is {value.Describe()}", "a number that fits into 63 bits is expected");
        return null;
    }

    /// <summary>The items of an optional array member.</summary>
    internal IReadOnlyList<DocumentNode> Items(string name)
    {
        DocumentNode? value = Take(name);
        if (value is null or { Kind: JsonValueKind.Array })
        {
            return value?.Items ?? [];
        }

        diagnostics.AddProblem(value.Location, $"it is {value.Describe()}", "a list is expected");
        return [];
    }

    /// <summary>The objects of a required, non-empty array member.</summary>
    internal IEnumerable<DocumentObject> RequiredObjects(string name)
    {
        if (Take(name) is not { } value)
        {
            Missing(name);
        }
        else if (value is { Kind: JsonValueKind.Array, Items.Count: 0 })
        {
            diagnostics.AddProblem(value.Location, "the list is empty", "at least one is expected");
        }

        return Objects(name);
    }

    /// <summary>The objects of an optional array member.</summary>
    internal IEnumerable<DocumentObject> Objects(string name) =>
        Items(name).Select(item => Of(item, diagnostics)).OfType<DocumentObject>();

    /// <summary>The strings of an optional array member, with their positions.</summary>
    internal IEnumerable<(DocumentNode At, string Text)> Strings(string name) => Items(name)
        .Select(item => (item, TextOf(item)))
        .Where(entry => entry.Item2 is not null).Select(entry => (entry.item, entry.Item2!));

    /// <summary>Adds a note for each member that was never read.</summary>
    internal void ReportUnread()
    {
        foreach ((string name, DocumentNode value) in node.Members)
        {
            if (!_read.Contains(name))
            {
                diagnostics.AddNote(value, "it is ignored");
            }
        }
    }

    private string? TextOf(DocumentNode value)
    {
        if (value.Kind == JsonValueKind.String)
        {
            return value.Text;
        }

        diagnostics.AddProblem(value.Location, $"it is {value.Describe()}", "a string is expected");
        return null;
    }

    private void Missing(string name) =>
        diagnostics.AddProblem(node.Location, $"'{name}' is missing", "add it");
}
