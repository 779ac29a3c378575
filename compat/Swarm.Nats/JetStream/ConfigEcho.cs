using System.Text.Json;

namespace Swarm.Nats.JetStream;

/// <summary>
/// Compares a requested configuration with the one the server applied. Servers silently drop unknown fields, and a
/// consumer that lost its filter would receive everything.
/// </summary>
internal static class ConfigEcho
{
    /// <summary>Requires every requested field in the response; extra fields are allowed.</summary>
    /// <exception cref="NatsJSConfigEchoException">A field is missing or different.</exception>
    internal static void Check(string what, JsonElement asked, JsonElement answered)
    {
        var differences = new List<string>();
        Compare("", asked, answered, differences);
        if (differences.Count > 0)
        {
            throw new NatsJSConfigEchoException(what, differences);
        }
    }

    private static void Compare(string path, JsonElement asked, JsonElement answered, List<string> differences)
    {
        if (asked.ValueKind == JsonValueKind.Object && answered.ValueKind == JsonValueKind.Object)
        {
            foreach (JsonProperty field in asked.EnumerateObject())
            {
                string name = path.Length == 0 ? field.Name : $"{path}.{field.Name}";
                bool found = answered.TryGetProperty(field.Name, out JsonElement answer);
                Compare(name, field.Value, found ? answer : default, differences);
            }
        }
        else if (!(IsNothing(asked) && IsNothing(answered)) && !IsSame(asked, OrNull(answered)))
        {
            differences.Add($"{path}: asked {asked.GetRawText()}, got {Text(answered)}");
        }
    }

    /// <summary>Timestamps are compared by value, because their formats vary.</summary>
    private static bool IsSame(JsonElement asked, JsonElement answered) =>
        JsonElement.DeepEquals(asked, answered)
        || (asked.ValueKind == JsonValueKind.String && answered.ValueKind == JsonValueKind.String
            && asked.TryGetDateTimeOffset(out DateTimeOffset one)
            && answered.TryGetDateTimeOffset(out DateTimeOffset two)
            && one == two);

    /// <summary>Servers omit fields that are zero, false or empty.</summary>
    private static bool IsNothing(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined or JsonValueKind.Null or JsonValueKind.False => true,
        JsonValueKind.Number => value.TryGetInt64(out long number) && number == 0,
        JsonValueKind.String => value.GetString()!.Length == 0,
        JsonValueKind.Array => value.GetArrayLength() == 0,
        JsonValueKind.Object => !value.EnumerateObject().MoveNext(),
        _ => false,
    };

    private static JsonElement OrNull(JsonElement value) =>
        value.ValueKind == JsonValueKind.Undefined ? JsonSerializer.SerializeToElement((string?)null) : value;

    private static string Text(JsonElement value) =>
        value.ValueKind == JsonValueKind.Undefined ? "nothing" : value.GetRawText();
}
