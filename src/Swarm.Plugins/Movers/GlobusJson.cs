using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Reads Globus documents. A field of an unexpected type counts as missing.</summary>
internal static class GlobusJson
{
    /// <summary>The JSON object in a body; null if it is anything else.</summary>
    internal static JsonObject? Parse(byte[] body)
    {
        try
        {
            return JsonNode.Parse(body, null, new JsonDocumentOptions { AllowDuplicateProperties = false })
                as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A string field, or null.</summary>
    internal static string? Text(this JsonNode? node, string field) =>
        (node as JsonObject)?[field] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    /// <summary>An integer field, or null.</summary>
    internal static long? Number(this JsonNode? node, string field) =>
        (node as JsonObject)?[field] is JsonValue value && value.TryGetValue(out long number) ? number : null;

    /// <summary>Whether a field is true.</summary>
    internal static bool IsTrue(this JsonNode? node, string field) =>
        (node as JsonObject)?[field]?.GetValueKind() == JsonValueKind.True;

    /// <summary>A string field that must be there.</summary>
    internal static string Required(this JsonNode? node, string field) =>
        node.Text(field) is { Length: > 0 } text ? text : throw Lacks(field);

    /// <summary>The failure for an answer without a field.</summary>
    internal static SwarmException Lacks(string field) =>
        new(ErrorCode.PeerUnreachable, $"a Globus response lacks '{field}'");
}
