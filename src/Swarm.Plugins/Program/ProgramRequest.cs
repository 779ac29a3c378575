using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Model;

namespace Swarm.Plugins.Program;

/// <summary>Builds the requests that a plugin program reads from standard input, each one line of JSON.</summary>
internal static class ProgramRequest
{
    /// <summary>The contract version. Raise it only for changes that break older programs; new fields do not.</summary>
    internal const int Contract = 1;

    // The text is never embedded in HTML, so minimal escaping keeps it easy to parse for simple programs.
    private static readonly JsonSerializerOptions s_format =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The request for <c>describe</c>.</summary>
    internal static string Describe { get; } = Line();

    /// <summary>The request for <c>check</c>, <c>run</c> and <c>attach</c>.</summary>
    internal static string ForAttempt(ActivityContext context, string? handle = null) => Line(
        ("campaign", context.Id.Campaign.Text),
        ("activity", context.Spec.Name),
        ("attempt", context.Attempt.Number),
        ("handle", handle),
        ("arguments", new JsonArray([.. context.Arguments])),
        ("options", ObjectOf(context.Spec.Options.Select(option => (option.Key, (JsonNode?)option.Value)))),
        ("inputs", ArrayOf(context.Inputs.Select(
            input => ObjectOf(("reference", input.Ref.ToString()), ("paths", new JsonArray([.. input.Paths])))))),
        ("outputs", new JsonArray([.. context.OutputPaths])),
        ("cores", context.Spec.Resources.Cores),
        ("memoryBytes", context.Spec.Resources.MemoryBytes),
        ("gpus", context.Spec.Resources.Gpus));

    /// <summary>The request for <c>cancel</c>.</summary>
    internal static string Cancel(ProgramJob job) =>
        Line(("campaign", job.Campaign), ("activity", job.Activity), ("attempt", job.Attempt), ("handle", job.Handle));

    /// <summary>The request for a mover's <c>list</c>.</summary>
    internal static string List(DataRef.Uri remote) => Line(("place", remote.Url));

    /// <summary>The request for a mover's <c>fetch</c> and <c>send</c>.</summary>
    internal static string Move(MoveRequest move) => Line(
        ("place", move.Remote.Url),
        ("here", move.LocalPath),
        ("files", ArrayOf(move.Files.Select(file => ObjectOf(("file", file.Path), ("path", move.PathOf(file)))))),
        ("maxBytesPerSecond", move.MaxBytesPerSecond));

    private static string Line(params (string Name, JsonNode? Value)[] fields) =>
        ObjectOf([("contract", Contract), .. fields]).ToJsonString(s_format) + "\n";

    // A field without a value is left out.
    private static JsonObject ObjectOf(params IEnumerable<(string Name, JsonNode? Value)> fields) =>
        new(fields.Where(one => one.Value is not null).Select(one => KeyValuePair.Create(one.Name, one.Value)));

    private static JsonArray ArrayOf(IEnumerable<JsonObject> items) => new([.. items]);
}
