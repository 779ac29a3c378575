using System.Text;
using System.Text.Json.Nodes;

namespace Swarm.UnitTests.Docs;

/// <summary>Generates <c>docs/reference/configuration.md</c> from the JSON Schema of the agent's options.</summary>
internal static class ConfigurationReference
{
    public static string Of(string schema)
    {
        StringBuilder page = new(GeneratedPage.Header("Configuration"));
        page.Append("""
            An agent reads its YAML file (`--config FILE`), then `SWARM_*` variables, then flags and `--set KEY=VALUE`.
            A later source wins. The variable for `fabric.transferSlots` is `SWARM_FABRIC__TRANSFERSLOTS`. A duration is
            written as `90s`, `1h30m` or `48:00:00`. `swarm agent doctor` prints the effective settings, and
            `swarm agent schema` prints a JSON Schema for editors.


            """);
        AppendSection(page, "", JsonNode.Parse(schema)!);
        return page.ToString().TrimEnd() + "\n";
    }

    private static void AppendSection(StringBuilder page, string prefix, JsonNode section)
    {
        JsonObject keys = section["properties"]!.AsObject();
        page.Append("| Key | Type | Meaning |\n| --- | --- | --- |\n");
        foreach ((string key, JsonNode? value) in keys.Where(pair => Nested(pair.Value!) is null))
        {
            page.Append($"| `{prefix}{key}` | {TypeOf(value!)} | {Description(value!)} |\n");
        }

        foreach ((string key, JsonNode? value) in keys)
        {
            if (Nested(value!) is var (infix, nested))
            {
                page.Append($"\n## {prefix}{key}\n\n{Description(value!)}\n\n");
                AppendSection(page, $"{prefix}{key}{infix}.", nested);
            }
        }
    }

    private static (string Infix, JsonNode Section)? Nested(JsonNode value) =>
        value["properties"] is not null ? ("", value)
        : value["items"]?["properties"] is not null ? (".N", value["items"]!)
        : value["additionalProperties"] is JsonObject each && each["properties"] is not null ? (".NAME", each)
        : null;

    private static string Description(JsonNode value) => GeneratedPage.Escape((string)value["description"]!);

    private static string TypeOf(JsonNode value) =>
        value["items"] is not null ? "list"
        : value["examples"] is not JsonArray examples ? ((string)value["type"]!).Replace("object", "map")
        : (string?)examples[0] == "90s" ? "duration"
        : string.Join(", ", examples.Select(example => $"`{((string)example!).ToLowerInvariant()}`"));
}
