using System.Text;
using System.Text.Json;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>
/// Runs commands with <c>--output json</c> and collects the path and type of every field in their output.
/// </summary>
internal sealed class JsonFields(TestHome home)
{
    private readonly HashSet<string> _lines = [];

    internal IReadOnlyCollection<string> Lines => _lines;

    /// <summary>The agent of the commands that name none; null for the default.</summary>
    internal string? Agent { get; init; }

    /// <summary>Runs a command, whose first two words name it. Returns its last JSON document.</summary>
    internal async Task<JsonElement> RunAsync(params string[] arguments)
    {
        await using ChildProgram program =
            home.Start([.. arguments, "--output", "json"], KeyValuePair.Create("SWARM_AGENT", Agent));
        return Add(arguments, await program.WaitAsync(TimeSpan.FromMinutes(2)));
    }

    internal JsonElement Add(string[] arguments, CommandResult result)
    {
        Xunit.Assert.True(result.Output.Length > 0, $"swarm {string.Join(' ', arguments)}: {result.Error}");
        return Add(arguments, result.Output);
    }

    internal JsonElement Add(string[] arguments, string documents)
    {
        Utf8JsonReader reader = new(Encoding.UTF8.GetBytes(documents), new() { AllowMultipleValues = true });
        JsonElement document = default;
        while (reader.Read())
        {
            document = JsonElement.ParseValue(ref reader);
            Add($"{string.Join(' ', arguments.Take(2))} $", document);
        }

        return document;
    }

    private void Add(string path, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Null)
        {
            _lines.Add(
                $"{path} "
                + $"{(value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "Boolean" : value.ValueKind)}");
        }

        if (value.ValueKind == JsonValueKind.Object)
        {
            foreach (JsonProperty field in value.EnumerateObject())
            {
                _lines.Add($"{path}.{field.Name}");
                Add($"{path}.{field.Name}", field.Value);
            }
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            foreach (JsonElement item in value.EnumerateArray())
            {
                Add($"{path}[]", item);
            }
        }
    }
}
