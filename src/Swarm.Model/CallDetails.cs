using System.Text;
using System.Text.Json;

namespace Swarm.Model;

/// <summary>A call of a C# function as its author reads it. Each text is one line without control characters.</summary>
/// <param name="Method">The name of the function.</param>
/// <param name="Source">Its place as <c>FILE:LINE</c>; empty if its assembly has no symbols.</param>
/// <param name="Arguments">Its arguments and then its captured variables, each as <c>NAME = VALUE</c>.</param>
/// <param name="Value">Its result as JSON; empty unless that is in the log.</param>
internal sealed record CallDetails(string Method, string Source, IReadOnlyList<string> Arguments, string Value)
{
    /// <summary>
    /// The variable with the function's <c>method</c> and <c>source</c>, the <c>names</c> of its arguments, and the
    /// names whose values are <c>hidden</c>. It is only for display, and no part of the key for reuse.
    /// </summary>
    internal const string Variable = "SWARM_CALL_SOURCE";

    private const int MaxArguments = 50;
    private const int MaxNameLength = 200;
    private const int MaxArgumentLength = 500;

    private static readonly JsonDocumentOptions s_deep = new() { MaxDepth = 256 };

    /// <summary>The details of an activity; null if it is no call, or if its SDK did not describe it.</summary>
    internal static CallDetails? Of(ActivitySpec spec, OutputManifest? outputs)
    {
        if (!FunctionCalls.IsCall(spec) || !spec.Environment.ContainsKey(Variable))
        {
            return null;
        }

        try
        {
            JsonElement about = Read(Variable);
            string[] hidden = [.. TextsOf(about.GetProperty("hidden"))];
            IEnumerable<string> arguments = TextsOf(about.GetProperty("names"))
                .Zip(Read(FunctionCalls.ArgumentsVariable).EnumerateArray())
                .Concat(CapturedBy(Read(FunctionCalls.CallVariable).GetProperty("function")))
                .Take(MaxArguments).Select(one => LineOf(one.Item1, one.Item2, hidden));
            string value = outputs?.Content is { } json ? Encoding.UTF8.GetString(json).TrimEnd() : "";
            return new CallDetails(
                Printable.Of(about.GetProperty("method").GetString(), MaxNameLength),
                Printable.Of(about.GetProperty("source").GetString(), MaxNameLength),
                [.. arguments],
                Printable.Of(ExportRedactor.Text(value), LoggedValues.MaxBytes));
        }
        catch (Exception bad) when (bad is JsonException or InvalidOperationException or KeyNotFoundException
            or FormatException)
        {
            // Any client can set these variables.
            return null;
        }

        JsonElement Read(string variable) => JsonElement.Parse(spec.Environment[variable], s_deep);
    }

    private static IEnumerable<string> TextsOf(JsonElement list) => list.EnumerateArray().Select(one => $"{one}");

    private static string LineOf(string name, JsonElement source, string[] hidden)
    {
        string text = TextOf(source);
        text = hidden.Contains(name) ? ExportRedactor.Hidden : ExportRedactor.Metadata(name, text);
        return $"{Printable.Of(name, MaxNameLength)} = {Printable.Of(text, MaxArgumentLength)}";
    }

    private static IEnumerable<(string, JsonElement)> CapturedBy(JsonElement function) =>
        function.TryGetProperty("json", out JsonElement described)
            ? [.. OwnOf(described), .. StaticsOf(described)] : [];

    private static IEnumerable<(string, JsonElement)> StaticsOf(JsonElement described) =>
        !described.TryGetProperty("statics", out JsonElement all) ? []
        : all.EnumerateArray().Select(one => ($"{one.GetProperty("name")}", one.GetProperty("value")));

    private static IEnumerable<(string, JsonElement)> OwnOf(JsonElement described) =>
        described.TryGetProperty("captures", out JsonElement scope) ? VariablesOf(scope)
        : described.TryGetProperty("this", out JsonElement instance) ? [("this", instance)] : [];

    // The compiler has a field for an outer scope, and puts some names into angle brackets.
    private static IEnumerable<(string, JsonElement)> VariablesOf(JsonElement scope) =>
        scope.EnumerateObject().SelectMany(field => field.Name.Split('<', '>') switch
        {
            ["CS$", ..] => VariablesOf(field.Value),
            ["", var name, ..] => [(name.Length > 0 ? name : "this", field.Value)],
            _ => [(field.Name, field.Value)],
        });

    private static string TextOf(JsonElement source) => source.EnumerateObject().First() switch
    {
        { Name: "json" or "graph" } => ValueOf(source.GetProperty("json")),
        { Name: "result" or "folder", Value: var path } => $"the value of '{ActivityOf($"{path}")}'",
        { Name: "service", Value: var name } => $"the service '{name}'",
        { Name: "each", Value: var items } => $"[{string.Join(", ", items.EnumerateArray().Select(TextOf))}]",
        { Name: "lists", Value: var lists } => RangeOf(
            [.. lists.EnumerateArray().Select(one => $"'{ActivityOf($"{one.EnumerateObject().First().Value}")}'")],
            source.GetProperty("skip").GetInt32(),
            source.GetProperty("take").GetInt32()),
        _ => "(too large to show)",
    };

    private static string RangeOf(string[] activities, int skip, int take) =>
        (take == 1 ? $"result {skip + 1L}" : $"results {skip + 1L} to {(long)skip + take}")
        + $" of {string.Join(", ", activities)}";

    // The stored text has escapes that a reader does not need. A captured future is stored as its source.
    private static string ValueOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.String => Quoted(json.GetString()!),
        JsonValueKind.Array => $"[{string.Join(", ", json.EnumerateArray().Select(ValueOf))}]",
        JsonValueKind.Object when IsFuture(json) => TextOf(json),
        JsonValueKind.Object =>
            $"{{{string.Join(", ", json.EnumerateObject().Select(one => $"\"{one.Name}\": {ValueOf(one.Value)}"))}}}",
        _ => json.GetRawText(),
    };

    private static string Quoted(string text) => $"\"{text.Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static bool IsFuture(JsonElement json) =>
        json.EnumerateObject().ToArray() is [{ Name: "result" or "folder", Value: var path }]
        && $"{path}".StartsWith($"{FunctionCalls.Results}/", StringComparison.Ordinal);

    private static string ActivityOf(string path) => path.Split('/') is [_, var activity, ..] ? activity : path;
}
