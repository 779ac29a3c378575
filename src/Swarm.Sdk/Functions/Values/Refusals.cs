using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Says why a type cannot be sent, and what to write instead.</summary>
internal static class Refusals
{
    /// <summary>Whether the fields of a type are only its first elements.</summary>
    internal static bool IsInlineArray(Type type) => type.IsValueType
        && (type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute))
            || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(System.Numerics.Vector<>)));

    /// <param name="part">A refused shape, or a future or a function in a result.</param>
    /// <param name="holders">The shapes of the values around it, from the inside to the outside.</param>
    internal static UnsendableException Of(Shape part, IEnumerable<Shape> holders) =>
        holders.LastOrDefault(one => one.IsOfPackage) is { } library
            ? new(
                $"the type {NameOf(library.Type)} cannot be sent, because it can hold the type {NameOf(part.Type)}",
                "send its data in arrays, records or a file")
            : part.Kind == ShapeKind.Refused ? new($"the type {NameOf(part.Type)} cannot be sent", RemedyFor(part.Type))
            : ValueSink.OnlyForArguments();

    private static string NameOf(Type type) => !type.IsGenericType ? type.Name
        : $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>";

    private static string RemedyFor(Type type) => type switch
    {
        _ when type == typeof(Activity) =>
            "write 'var file = activity.Output;' before the step, and use file.Path in it",
        _ when type == typeof(FileItem) => "pass item.Content, or item.Name",
        _ when type == typeof(LineItem) => "pass item.Text, or one column",
        _ when type == typeof(SampleRow) || type == typeof(SampleSheet) =>
            "pass the cells and files of a row in a record",
        _ when type == typeof(Campaign) => "read its parameters into variables outside the function",
        _ when type == typeof(Task) => "return a value from the function",
        _ when type.Namespace == typeof(Task).Namespace => "await it in a lambda: async () => await F(x.Value)",
        _ when type.IsAssignableTo(typeof(Exception)) => "send its Message",
        _ when IsInlineArray(type) => "use an array",
        _ when type.IsAssignableTo(typeof(System.Collections.IEnumerable)) => "hold its items in a List",
        _ when type.Assembly == typeof(Campaign).Assembly => "use numbers, strings, records, collections and files",
        _ => "create it inside the function",
    };
}
