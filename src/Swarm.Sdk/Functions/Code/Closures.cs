using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Sdk.Functions.Values;
using static Swarm.Sdk.Functions.Code.GeneratedNames;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Describes a function as its method and the variables that it captures, and makes it again.</summary>
internal static class Closures
{
    internal const BindingFlags OwnMembers = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <param name="function">The function.</param>
    /// <param name="nameOf">Names a type, whose assembly then has to be sent.</param>
    /// <param name="sourceOf">Gives the <see cref="Source"/> of a variable from its name, value and type.</param>
    /// <exception cref="UnsendableException">The function would not work elsewhere as it does here.</exception>
    internal static JsonObject Describe(
        Delegate function, Func<Type, string> nameOf, Func<string, object?, Type, JsonNode> sourceOf)
    {
        MethodInfo method = function.Method;
        if (!function.HasSingleTarget || method.DeclaringType is null)
        {
            throw new UnsendableException("the function is combined or generated at run time", "write a lambda");
        }

        if (ClosureUse.Of(method).CreatesStepFile)
        {
            throw new UnsendableException(
                "the function calls Out, Result or Log, which declare no output there",
                "write 'var file = Out(NAME);' before the step, and use file.Path in the function");
        }

        if (ClosureUse.Of(method).NamesTrigger)
        {
            throw new UnsendableException(
                "the function names Trigger.File or Files, which declare no input there",
                "write 'var file = Trigger.File;' before the step, and use file.Path in the function");
        }

        JsonObject described = new() { ["type"] = nameOf(method.DeclaringType), ["method"] = SignatureOf(method) };
        if (method.IsGenericMethod)
        {
            described["generics"] =
                new JsonArray([.. method.GetGenericArguments().Select(type => (JsonNode)nameOf(type))]);
        }

        if (function.Target is { } target && IsScope(target.GetType()))
        {
            described["captures"] = CapturesOf(target, ClosureUse.Of(method), sourceOf);
        }
        else if (function.Target is { } instance)
        {
            described["thisType"] = nameOf(instance.GetType());
            described["this"] = sourceOf("this", instance, instance.GetType());
        }

        return described;
    }

    internal static Delegate Create(
        JsonElement described, Type delegateType, Func<string, Type> typeOf, ValueReader reader)
    {
        Type type = typeOf(described.GetProperty("type").GetString()!);
        string signature = described.GetProperty("method").GetString()!;
        MethodInfo method = Array.Find(type.GetMethods(OwnMembers), one => SignatureOf(one) == signature)
            ?? throw new MissingMethodException(type.FullName, signature);
        if (described.TryGetProperty("generics", out JsonElement generics))
        {
            method = method.MakeGenericMethod([.. generics.EnumerateArray().Select(name => typeOf(name.GetString()!))]);
        }

        return described.TryGetProperty("captures", out JsonElement captures)
            ? method.CreateDelegate(delegateType, ScopeOf(captures, type, reader))
            : described.TryGetProperty("this", out JsonElement instance)
            ? method.CreateDelegate(
                delegateType,
                Source.ReadCaptured("this", instance, typeOf(described.GetProperty("thisType").GetString()!), reader))
            : method.CreateDelegate(delegateType);
    }

    /// <summary>The name of a method or local function as its author wrote it.</summary>
    internal static string LabelOf(MethodInfo method) => method.Name.Split("g__") is [['<', ..], .., var local]
        ? local.Split('|')[0] : method.Name is ['<', ..] ? "lambda" : method.Name;

    private static string SignatureOf(MethodInfo method) =>
        (method.IsGenericMethod ? method.GetGenericMethodDefinition() : method).ToString()!;

    private static string NameOf(FieldInfo variable) =>
        variable.Name.EndsWith("__this", StringComparison.Ordinal) ? "this" : ValueContracts.SourceNameOf(variable);

    private static JsonObject CapturesOf(object scope, ClosureUse use, Func<string, object?, Type, JsonNode> sourceOf)
    {
        JsonObject captures = [];

        // The compiler caches delegates in the fields that are left out.
        foreach (FieldInfo variable in scope.GetType().GetFields(OwnMembers).Where(
            field => !field.IsStatic && use.Uses(field) && !field.Name.StartsWith("<>9", StringComparison.Ordinal)))
        {
            string name = NameOf(variable);
            captures[variable.Name] = IsScope(variable.FieldType) ? CapturesOf(variable.GetValue(scope)!, use, sourceOf)
                : !use.Assigns(variable) ? sourceOf(name, variable.GetValue(scope), variable.FieldType)
                : throw new UnsendableException(
                    $"the function assigns the captured variable '{name}', of which it has only a copy",
                    "return the value");
        }

        return captures;
    }

    private static object ScopeOf(JsonElement captures, Type type, ValueReader reader)
    {
        object scope = RuntimeHelpers.GetUninitializedObject(type);
        foreach (JsonProperty captured in captures.EnumerateObject())
        {
            FieldInfo variable = type.GetField(captured.Name, OwnMembers)!;
            variable.SetValue(scope, IsScope(variable.FieldType)
                ? ScopeOf(captured.Value, variable.FieldType, reader)
                : Source.ReadCaptured(NameOf(variable), captured.Value, variable.FieldType, reader));
        }

        return scope;
    }
}
