using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Python;

/// <summary>Describes C# types to the Python host, which cannot tell them from their JSON.</summary>
internal sealed class PythonForms
{
    /// <summary>The forms of records by their names, because one may hold itself, and those of tagged values.</summary>
    internal JsonObject Table { get; } = [];

    /// <summary>The form of a value that Python reads.</summary>
    internal JsonNode OfArgument(Type type) => Of(Shape.Of(type), isResult: false);

    /// <summary>The form of a value that Python writes.</summary>
    /// <exception cref="UnsendableException">Python could not know what to write.</exception>
    internal JsonNode OfResult(Type type) => Of(Shape.Of(type), isResult: true);

    private static string NameOf(Type type) => !type.IsGenericType ? type.Name
        : $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>";

    private JsonNode Of(Shape shape, bool isResult)
    {
        JsonNode form = OfValue(shape, isResult);
        if (form is JsonObject described)
        {
            described["name"] = NameOf(shape.Type);
        }
        else if (isResult)
        {
            Table[$"name {form}"] ??= NameOf(shape.Type);
        }

        bool mayBeNull = isResult && !shape.Type.IsValueType && shape.Type != typeof(PythonObject);
        return mayBeNull ? new JsonObject { ["nullable"] = form } : form;
    }

    private JsonNode OfValue(Shape shape, bool isResult)
    {
        Type type = shape.Type;
        switch (shape.Kind)
        {
            case ShapeKind.Nullable:
                return new JsonObject { ["nullable"] = Of(shape.Usual, isResult) };
            case ShapeKind.Scalar:
                return OfScalar(type);
            case ShapeKind.File:
                return type == typeof(PythonObject) ? "pickle" : "file";
            case ShapeKind.Future:
                return new JsonObject { ["future"] = OfArgument(type.GenericTypeArguments[0]) };
            case ShapeKind.Collection:
                return OfCollection(shape.Usual, isResult);
            case ShapeKind.Object when type == typeof(System.Numerics.Complex):
                return "complex";
            case ShapeKind.Object when isResult && (shape.IsOpen || type.IsAbstract || shape.Recipe is not null):
                throw new UnsendableException(
                    $"Python cannot know which {NameOf(type)} to make", "use a record, JsonElement or PythonObject");
            case ShapeKind.Object when shape.IsOpen:
                return "any";
            case ShapeKind.Object:
                return OfRecord(shape, isResult);
            default:
                throw new UnsendableException($"a {NameOf(type)} cannot go to Python", "pass its data");
        }
    }

    private static JsonNode OfScalar(Type type) => type switch
    {
        { IsEnum: true } => new JsonObject { ["enum"] = new JsonArray([.. Enum.GetNames(type).Select(Text)]) },
        _ when NpyFile.CodeOf(type == typeof(decimal) ? typeof(double) : type) is { } code => code,
        _ when type == typeof(DateTime) || type == typeof(DateTimeOffset) => "time",
        _ when type == typeof(JsonElement) || type.IsAssignableTo(typeof(JsonNode)) => "json",
        _ => "text",
    };

    private static JsonNode Text(string text) => text;

    private JsonObject OfCollection(Shape shape, bool isResult)
    {
        Recipe recipe = shape.Recipe!;
        if (shape.Type.IsArray)
        {
            return new() { ["array"] = Of(recipe.Item, isResult), ["rank"] = shape.Type.GetArrayRank() };
        }

        if (!recipe.IsDictionary)
        {
            return new() { ["list"] = Of(recipe.Item, isResult) };
        }

        return new()
        {
            ["dict"] = new JsonArray([.. recipe.Item.Fields.Select(part => Of(part.Shape, isResult))]),
            ["named"] = recipe.Key is not null,
        };
    }

    private string OfRecord(Shape shape, bool isResult)
    {
        string key = $"{(isResult ? "to" : "from")} {shape.Type}";
        JsonObject fields = [];
        string kind = shape.Type.IsAssignableTo(typeof(ITuple)) ? "tuple" : "record";
        if (Table.TryAdd(key, new JsonObject { [kind] = fields, ["name"] = NameOf(shape.Type) }))
        {
            foreach (Field field in shape.Fields)
            {
                fields[field.Name] = Of(field.Shape, isResult);
            }
        }

        return key;
    }
}
