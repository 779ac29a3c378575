using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>A parameter of a tool: its JSON Schema, and the check of a value against it.</summary>
internal sealed record ToolParameter(string Name, JsonObject Schema, string Expected, Func<JsonElement, bool> Accepts)
{
    private const int MaxTextLength = 4096;
    private const int MaxItems = 256;

    internal bool IsRequired { get; init; }

    /// <summary>The option of the command that gets the value; null for none.</summary>
    internal string? Option { get; init; }

    internal static ToolParameter Text(string name, string description, string? option = null) =>
        new(name, Typed("string", description), $"a string of at most {MaxTextLength} characters without NUL", IsText)
        {
            Option = option,
        };

    internal static ToolParameter Required(string name, string description) =>
        Text(name, description) with { IsRequired = true };

    internal static ToolParameter Flag(string name, string description, string option) =>
        new(name, Typed("boolean", description), "true or false", IsBoolean) { Option = option };

    internal static ToolParameter Number(string name, string description, int min, int max, string? option = null)
    {
        JsonObject schema = Typed("integer", description);
        schema["minimum"] = min;
        schema["maximum"] = max;
        return new(name, schema, $"an integer from {min} to {max}", IsInRange) { Option = option };

        bool IsInRange(JsonElement value) => value.ValueKind == JsonValueKind.Number
            && value.TryGetDouble(out double number) && double.IsInteger(number) && number >= min && number <= max;
    }

    internal static ToolParameter List(string name, string description, string? option = null)
    {
        JsonObject schema = Typed("array", description);
        schema["items"] = new JsonObject { ["type"] = "string" };
        string expected = $"an array of at most {MaxItems} strings of at most {MaxTextLength} characters without NUL";
        return new(name, schema, expected, IsList) { Option = option };
    }

    /// <summary>The schema of a tool's input.</summary>
    internal static JsonObject SchemaOf(IReadOnlyList<ToolParameter> all) => new()
    {
        ["type"] = "object",
        ["properties"] =
            new JsonObject(all.Select(one => KeyValuePair.Create(one.Name, (JsonNode?)one.Schema.DeepClone()))),
        ["required"] = new JsonArray([.. all.Where(one => one.IsRequired).Select(one => JsonValue.Create(one.Name))]),
        ["additionalProperties"] = false,
    };

    internal ToolParameter WithDefault(JsonNode value)
    {
        JsonObject schema = Schema.DeepClone().AsObject();
        schema["default"] = value;
        return this with { Schema = schema };
    }

    private static JsonObject Typed(string type, string description) =>
        new() { ["type"] = type, ["description"] = description };

    private static bool IsBoolean(JsonElement value) => value.ValueKind is JsonValueKind.True or JsonValueKind.False;

    private static bool IsText(JsonElement value) => value.ValueKind == JsonValueKind.String
        && value.GetString() is { Length: <= MaxTextLength } text && !text.Contains('\0', StringComparison.Ordinal);

    private static bool IsList(JsonElement value) => value.ValueKind == JsonValueKind.Array
        && value.GetArrayLength() <= MaxItems && value.EnumerateArray().All(IsText);
}
