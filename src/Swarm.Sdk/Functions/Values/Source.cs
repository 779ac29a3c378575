using System.Collections;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Says where a call finds a value, as a JSON object (docs/design/programs.md).</summary>
internal static class Source
{
    /// <summary>The value itself, with its aliases. Release 0.4.0 refuses a graph by the first property.</summary>
    internal static JsonObject OfJson(JsonNode? value, JsonNode[] aliases, bool isGraph = false)
    {
        JsonObject source = isGraph ? new() { ["graph"] = true, ["json"] = value } : new() { ["json"] = value };
        if (aliases.Length > 0)
        {
            source["aliases"] = new JsonArray(aliases);
        }

        return source;
    }

    /// <summary>A bundled file with another source, which is too large for the log.</summary>
    internal static JsonObject OfBundled(string path) => new() { ["bundled"] = path };

    /// <summary>The result of another activity.</summary>
    internal static JsonObject OfResult(string path) => new() { ["result"] = path };

    /// <summary>The object of the service that runs the call.</summary>
    internal static JsonObject OfService(string name) => new() { ["service"] = name };

    /// <summary>The list of a map's results, with a folder for each of its activities.</summary>
    internal static JsonObject OfFolder(string path) => new() { ["folder"] = path };

    /// <summary>A list with one source for each item.</summary>
    internal static JsonObject OfEach(IEnumerable<JsonNode> items) => new() { ["each"] = new JsonArray([.. items]) };

    /// <summary>A range of the items of some lists.</summary>
    internal static JsonObject OfRange(IEnumerable<JsonNode> lists, int skip, int take) =>
        new() { ["lists"] = new JsonArray([.. lists]), ["skip"] = skip, ["take"] = take };

    internal static object? Read(JsonElement source, Type type, ValueReader reader) => First(source) switch
    {
        ("json" or "graph", _) => reader.Read(
            source.GetProperty("json"), type, source.TryGetProperty("aliases", out JsonElement all) ? all : default),
        ("bundled", var path) => Read(Unbundle(path, reader), type, reader),
        ("result", var path) => reader.ReadResult(path.GetString()!, type),
        ("service", _) => reader.Service,
        _ => ArrayOf(ItemsOf(source, type.GetElementType()!, reader), type.GetElementType()!),
    };

    /// <summary>Reads a value, and tells <see cref="ValueReader.OnCapture"/>.</summary>
    internal static object? ReadCaptured(string? name, JsonElement source, Type type, ValueReader reader)
    {
        object? value = ((name is null ? null : reader.ReadVariable) ?? Read)(source, type, reader);
        reader.OnCapture?.Invoke(name, value, type);
        return value;
    }

    /// <summary>The items of a list. Its files are read one at a time.</summary>
    internal static IEnumerable<object?> ItemsOf(JsonElement source, Type item, ValueReader reader) =>
        First(source) switch
        {
            ("bundled", var path) => ItemsOf(Unbundle(path, reader), item, reader),
            ("each", var items) => items.EnumerateArray().Select(one => Read(one, item, reader)),
            ("lists", var lists) => lists.EnumerateArray().SelectMany(list => ItemsOf(list, item, reader))
                .Skip(source.GetProperty("skip").GetInt32()).Take(source.GetProperty("take").GetInt32()),
            ("folder", var path) => Directory.GetDirectories(reader.PathOf(path.GetString()!))
                .Order(StringComparer.Ordinal)
                .Select(part => $"{path.GetString()}/{Path.GetFileName(part)}/{ValueFiles.Value}")
                .SelectMany(part => Cast(reader.ReadResult(part, item.MakeArrayType()))),
            ("json" or "graph" or "result", _) => Cast(Read(source, item.MakeArrayType(), reader)),
            var (kind, _) =>
                throw new InvalidDataException($"this release knows no '{kind}' source; upgrade Swarm here"),
        };

    internal static Array ArrayOf(IEnumerable<object?> items, Type item)
    {
        object?[] all = [.. items];
        Array array = Array.CreateInstance(item, all.Length);
        for (int i = 0; i < all.Length; i++)
        {
            array.SetValue(all[i], i);
        }

        return array;
    }

    internal static IEnumerable<object?> Cast(object? list) =>
        ((IEnumerable?)list ?? throw new InvalidOperationException("The list is null.")).Cast<object?>();

    private static JsonElement Unbundle(JsonElement path, ValueReader reader) =>
        reader.Parse(File.ReadAllText(reader.PathOf(path.GetString()!)));

    private static (string Kind, JsonElement Content) First(JsonElement source) =>
        source.EnumerateObject().Select(property => (property.Name, property.Value)).First();
}
