using System.Text.Json.Nodes;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Python;

/// <summary>What a call of a Python function has in place of a delegate and its signature.</summary>
internal sealed class PythonCall
{
    private readonly string?[] _keywords;

    internal PythonCall(string function, Type result, object?[]? arguments)
    {
        // C# passes a lone null, or a lone array of strings or records, as the whole list.
        arguments = arguments?.GetType() == typeof(object[]) ? arguments : new object?[] { arguments };
        (string? Name, object? Value)[] all =
        [
            .. arguments.Where(one => one is not KeywordArguments).Select(value => ((string?)null, value)),
            .. arguments.OfType<KeywordArguments>().SelectMany(one => one.All),
        ];
        (Label, ResultType) = (function, result);
        (_keywords, Values) = ([.. all.Select(one => one.Name)], [.. all.Select(one => one.Value)]);
    }

    internal string Label { get; }

    /// <summary>Whether it calls a method of a service, whose process has the code.</summary>
    internal bool IsMethod { get; init; }

    internal Type ResultType { get; }

    /// <summary>Its arguments. In a map they follow the item.</summary>
    internal object?[] Values { get; }

    /// <summary>The names of its arguments for display.</summary>
    internal IEnumerable<string> Names => _keywords.Select((name, i) => name ?? $"argument {i + 1}");

    /// <summary>The type as which a value is sent. That of a future is the type of its value.</summary>
    internal static Type TypeOf(object? value) => value switch
    {
        null => typeof(object),
        Future future => future.GetType().GenericTypeArguments[0],
        _ => Shape.Of(value.GetType()).Public.Type,
    };

    /// <summary>The same for the items of a list, or of a list's future.</summary>
    internal static Type ItemTypeOf(object items)
    {
        Type list = items is Future ? TypeOf(items) : items.GetType();
        Type item = list.GetInterfaces().Append(list).FirstOrDefault(one => one.Name == "IEnumerable`1")
            ?.GenericTypeArguments[0] ?? typeof(object);
        return item.BaseType == typeof(Future) ? item.GenericTypeArguments[0] : item;
    }

    /// <summary>The fields of <see cref="FunctionCalls.CallVariable"/> that the Python host reads.</summary>
    /// <param name="item">The type of a map's items; null for a single call.</param>
    /// <param name="tagged">The types that the arguments name, because they are not the declared ones.</param>
    /// <exception cref="UnsendableException">It names no function, or a type cannot cross to Python.</exception>
    internal JsonObject Describe(Type? item, IEnumerable<Type> tagged)
    {
        (PythonTarget target, PythonForms forms) = (IsMethod ? new("", Label) : PythonTarget.Parse(Label), new());
        int first = item is null ? 0 : 1;
        foreach (Type type in tagged)
        {
            forms.Table[TypeNames.InValue(type)] = forms.OfArgument(type);
        }

        return new JsonObject
        {
            ["python"] = target.Module,
            ["name"] = target.Name,
            ["keys"] = new JsonArray([.. _keywords.Select((name, i) => (JsonNode?)name ?? first + i)]),
            ["parameters"] = new JsonArray([.. Values.Select(value => forms.OfArgument(TypeOf(value)))]),
            ["item"] = item is null ? null : forms.OfArgument(item),
            ["result"] = ResultType == typeof(void) ? null : forms.OfResult(ResultType),
            ["forms"] = forms.Table,
        };
    }

    /// <summary>Gives an activity the code, and names the inputs that a process may have read at its imports.</summary>
    internal void AddCode(Activity activity)
    {
        if (IsMethod)
        {
            return;
        }

        PythonTarget target = PythonTarget.Parse(Label);
        IEnumerable<string> read = activity.Draft.Inputs.Select(one => $"{Campaign.Read(one.Input)}");
        activity.Env(FunctionCalls.CodeVariable, string.Join('\n', read.Prepend(target.Module)))
            .Reads(target.File is { } file ? [PythonTarget.Host, file] : [PythonTarget.Host]);
    }
}
