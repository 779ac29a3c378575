using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Values;

/// <summary>What the declared type alone says about its values, before any function has run.</summary>
internal static class ValueContracts
{
    /// <summary>How deep a plain value is nested at most.</summary>
    internal const int MaxDepth = 256;

    /// <summary>How deep any JSON is nested at most.</summary>
    internal const int MaxJsonDepth = 1000;

    // A generic type can have a field of an ever larger one.
    private const int MaxTypeNameLength = 2000;

    private static readonly ConcurrentDictionary<Type, UnsendableException?> s_refusals = [];
    private static readonly ConcurrentDictionary<Type, bool> s_mayHaveAttachments = [];
    private static readonly ConcurrentDictionary<Type, bool> s_mayHaveIdentity = [];
    private static readonly ConcurrentDictionary<Type, bool> s_mayHaveSubtypes = [];

    /// <summary>The options for JSON that is serialized already.</summary>
    internal static JsonSerializerOptions TextOptions =>
        field ??= new() { Encoder = WriterOptions.Encoder, MaxDepth = MaxJsonDepth };

    internal static JsonWriterOptions WriterOptions => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The type of what a function returns once it is awaited; <c>void</c> for nothing.</summary>
    /// <param name="function">The function.</param>
    /// <param name="mayHaveNone">False for that of a map or a reduction, whose plain task is refused.</param>
    internal static Type ResultOf(MethodInfo function, bool mayHaveNone) => function.ReturnType switch
    {
        var task when task == typeof(Task) && mayHaveNone => typeof(void),
        { IsGenericType: true } task when task.BaseType == typeof(Task) => task.GenericTypeArguments[0],
        var value => value,
    };

    /// <summary>Whether all the parts that a type and its known subtypes declare can be in a result.</summary>
    internal static bool CanBeResult(Type type) => RefusalOf(type) is null;

    /// <summary>Whether a result of a type can have large arrays, files or aliases.</summary>
    /// <exception cref="UnsendableException">It cannot be a result.</exception>
    /// <remarks>A host must give the same answer, so only the subtypes in a type's own assembly count.</remarks>
    internal static bool MayHaveAttachments(Type type) => RefusalOf(type) is { } refusal
        ? throw new UnsendableException(refusal.Reason, refusal.Remedy)
        : s_mayHaveAttachments.GetOrAdd(type, static one => MayHaveAliases(Shape.Of(one))
            || Reach(one, NearSubtypesOf).Keys.Any(part => part.Kind == ShapeKind.File || part.IsOpen
                || NpyFile.Handles(part.Type) || (part.Type.IsAbstract && part.IsOfPackage)));

    /// <summary>Whether a value of a type can be or hold an object that <c>==</c> tells from its copy.</summary>
    /// <remarks>Aliases number the values of a call for which this is true, so it must not change.</remarks>
    internal static bool MayHaveIdentity(Type type) => s_mayHaveIdentity.GetOrAdd(type, static whole =>
        Reach(whole, part => NearSubtypesOf(part).Where(one => !one.IsFramework && !one.Type.IsGenericType))
            .Keys.Any(part => part.EqualsByIdentity || part.Kind == ShapeKind.Refused));

    /// <summary>Whether a value of a type can hold a type that its declaration does not lead to.</summary>
    internal static bool MayHaveSubtypes(Type type) => s_mayHaveSubtypes.GetOrAdd(type, static one =>
        Reach(one, _ => []).Keys.Any(part => !part.IsLeaf && !part.Type.IsSealed));

    /// <summary>Whether a value of a type can be or hold a string.</summary>
    internal static bool MayHaveText(Type type) =>
        Reach(type, NearSubtypesOf).Keys.Any(part => part.Type == typeof(string) || part.Type == typeof(object));

    /// <summary>The name of the property, parameter or variable that the compiler made a field for.</summary>
    internal static string SourceNameOf(FieldInfo field) =>
        field.Name is ['<', not '>', ..] ? field.Name[1..field.Name.IndexOf('>')] : field.Name;

    private static UnsendableException? RefusalOf(Type type) => s_refusals.GetOrAdd(type, static one =>
    {
        Dictionary<Shape, Shape?> holders = Reach(one, part => SubtypesOf(
            part, TypeNames.Sent.Where(CodeBundle.IsOwn).Append(part.Type.Assembly).Distinct()));
        Shape? refused = holders.Keys.FirstOrDefault(
            part => part.Kind is ShapeKind.Refused or ShapeKind.Future or ShapeKind.Function);
        return refused is null ? null : Refusals.Of(refused, HoldersOf(refused));

        IEnumerable<Shape> HoldersOf(Shape part) => holders[part] is { } holder ? [holder, .. HoldersOf(holder)] : [];
    });

    // Each shape that a value can have, with the first one that holds it.
    private static Dictionary<Shape, Shape?> Reach(Type type, Func<Shape, IEnumerable<Shape>> subtypesOf)
    {
        Dictionary<Shape, Shape?> holders = new() { [Shape.Of(type)] = null };
        Queue<Shape> open = new(holders.Keys);
        while (open.TryDequeue(out Shape? holder))
        {
            foreach (Shape part in holder.Parts.Concat(subtypesOf(holder)).Where(IsFinite))
            {
                if (holders.TryAdd(part, holder))
                {
                    open.Enqueue(part);
                }
            }
        }

        return holders;
    }

    private static bool IsFinite(Shape shape) =>
        !shape.Type.IsGenericType || $"{shape.Type}".Length < MaxTypeNameLength;

    // One object needs two places for that: two fields, or the items of a collection. The whole value is no such place.
    private static bool MayHaveAliases(Shape whole)
    {
        Dictionary<Shape, bool> isRepeated = [];
        foreach (Shape one in NearSubtypesOf(whole).Append(whole))
        {
            VisitParts(one, isMany: false);
        }

        Shape[] places = [.. isRepeated.Keys.Where(one => one.HasIdentity)];
        return places.Any(one => isRepeated[one] || places.Any(other => other != one
            && (one.Type.IsAssignableTo(other.Type) || (one.Type.IsInterface && other.Type.IsInterface))));

        void VisitParts(Shape holder, bool isMany)
        {
            foreach (Shape part in holder.Parts.Where(IsFinite).SelectMany(one => NearSubtypesOf(one).Append(one)))
            {
                if (!isRepeated.GetValueOrDefault(part))
                {
                    VisitParts(
                        part, isRepeated[part] = isMany || holder.Recipe is not null || isRepeated.ContainsKey(part));
                }
            }
        }
    }

    private static IEnumerable<Shape> NearSubtypesOf(Shape shape) => SubtypesOf(shape, [shape.Type.Assembly]);

    private static IEnumerable<Shape> SubtypesOf(Shape shape, IEnumerable<Assembly> assemblies) =>
        shape is not { Kind: ShapeKind.Object, IsFramework: false, Type.IsSealed: false } ? []
        : from candidate in assemblies.SelectMany(TypeNames.TypesIn)
          where !candidate.IsAbstract
          let subtype = candidate.IsGenericTypeDefinition ? Close(candidate, shape.Type) : candidate
          where subtype == typeof(object) || (subtype != shape.Type && shape.Type.IsAssignableFrom(subtype))
          select Shape.Of(subtype);

    // The arguments that the base type does not decide could be any, for which object stands.
    private static Type? Close(Type generic, Type declared)
    {
        if (Shape.Levels(generic).Concat(generic.GetInterfaces()).FirstOrDefault(declared.HasSameMetadataDefinitionAs)
            is not { } inherited)
        {
            return null;
        }

        try
        {
            return generic.MakeGenericType(Array.ConvertAll(generic.GetGenericArguments(), parameter =>
                Array.IndexOf(inherited.GetGenericArguments(), parameter) is var at and >= 0
                    ? declared.GenericTypeArguments[at] : typeof(object)));
        }
        catch (ArgumentException)
        {
            // The arguments do not meet its constraints.
            return typeof(object);
        }
    }
}
