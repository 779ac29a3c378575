using System.Reflection;
using System.Text.Json.Nodes;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Describes calls for <see cref="CallDetails.Variable"/>.</summary>
internal sealed class CallSource
{
    private readonly Dictionary<MethodInfo, string> _places = [];

    /// <param name="call">The call, map or reduction.</param>
    /// <param name="arguments">The arguments of one of its activities, or the list of items.</param>
    /// <param name="secrets">The values of the campaign's secret parameters.</param>
    internal JsonObject Describe(CallDraft call, IReadOnlyList<Argument> arguments, string[] secrets)
    {
        MethodInfo? method = call.Method;
        IEnumerable<string> all = call.Python?.Names ?? method!.GetParameters().Select(one => one.Name ?? "");
        string[] names = call.Mode != CallMode.Call ? ["items"] : [.. all.TakeLast(arguments.Count)];
        IEnumerable<string> hidden =
            from secret in secrets
            let stored = Argument.TextOf(JsonValue.Create(secret))[1..^1]
            from value in names.Zip(arguments, (name, one) => (Name: name, Source: Argument.TextOf(one.Source)))
                .Concat(call.Function.Captured)
            where value.Source.Contains(stored, StringComparison.Ordinal)
            select value.Name;
        return new JsonObject
        {
            ["method"] = call.Label == method?.Name ? $"{method.DeclaringType!.Name}.{method.Name}" : call.Label,
            ["source"] = method is null ? ""
                : _places.GetValueOrDefault(method) ?? (_places[method] = SourceLines.PlaceOf(method)),
            ["names"] = ListOf(names),
            ["hidden"] = ListOf(hidden.Distinct()),
        };
    }

    private static JsonArray ListOf(IEnumerable<string> texts) => [.. texts.Select(text => (JsonNode)text)];
}
