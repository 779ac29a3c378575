using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Swarm.Cli.Configuration;

/// <summary>Generates the JSON Schema of an agent's YAML from the options types and their XML documentation.</summary>
internal sealed class SettingsSchema
{
    private static readonly JsonSerializerOptions s_format =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Dictionary<Assembly, ILookup<string?, XElement>> _documentation = [];

    /// <summary>The schema as text.</summary>
    internal static string Of(Type options)
    {
        JsonObject schema = new SettingsSchema().Describe(options);
        schema.Insert(0, "$schema", "http://json-schema.org/draft-07/schema#");
        schema.Insert(1, "title", "Swarm agent configuration");
        return schema.ToJsonString(s_format);
    }

    private JsonObject Describe(Type declared)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (KnownKeys.ElementOf(type) is { } element)
        {
            return type.GetGenericArguments().Length == 2
                ? new() { ["type"] = "object", ["additionalProperties"] = Describe(element) }
                : new()
                {
                    ["type"] = KnownKeys.IsLeaf(element) ? new JsonArray("array", "string") : "array",
                    ["items"] = Describe(element)
                };
        }

        if (type.IsEnum)
        {
            // Case, '-' and '_' do not matter, so the names are suggestions.
            return new()
            {
                ["type"] = "string",
                ["examples"] = new JsonArray([.. Enum.GetNames(type).Select(name => JsonValue.Create(name))])
            };
        }

        if (type == typeof(TimeSpan))
        {
            return new() { ["type"] = "string", ["examples"] = new JsonArray("90s", "1h30m", "48:00:00") };
        }

        if (KnownKeys.IsLeaf(type))
        {
            return new()
            {
                ["type"] = type == typeof(bool)
                ? "boolean" : type == typeof(double) ? "number" : type.IsPrimitive ? "integer" : "string"
            };
        }

        JsonObject properties = [];
        foreach (PropertyInfo property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(one => one.SetMethod is not null))
        {
            JsonObject member = Describe(property.PropertyType);
            member.Insert(0, "description", SummaryOf(property));
            properties[KnownKeys.YamlOf(property.Name)] = member;
        }

        return new()
        {
            ["type"] = "object",
            ["properties"] = properties,
            ["patternProperties"] = new JsonObject { [@"\."] = new JsonObject() },
            ["additionalProperties"] = false,
        };
    }

    private string SummaryOf(PropertyInfo property)
    {
        Type owner = property.DeclaringType!;
        if (!_documentation.TryGetValue(owner.Assembly, out ILookup<string?, XElement>? members))
        {
            string file = Path.ChangeExtension(owner.Assembly.Location, ".xml");
            _documentation[owner.Assembly] = members =
                (File.Exists(file) ? XDocument.Load(file).Descendants("member") : [])
                .ToLookup(member => member.Attribute("name")?.Value);
        }

        string text = string.Concat(
            members[$"P:{owner.FullName}.{property.Name}"].Elements("summary").Nodes().Select(node => node switch
        {
            XElement reference when reference.Attribute("cref") is { } target =>
                KnownKeys.YamlOf(target.Value.Split('.')[^1]),
            XElement other => other.Value,
            XText plain => plain.Value,
            _ => "",
        }));
        return string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }
}
