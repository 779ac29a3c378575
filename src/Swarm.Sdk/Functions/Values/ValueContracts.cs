using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Tells System.Text.Json how to send values so that nothing is lost: an object is all its fields, and a type that
/// would arrive as something else is refused.
/// </summary>
internal sealed class ValueContracts : IJsonTypeInfoResolver
{
    internal const int MaxDepth = 256;

    private const string Remedy = "use numbers, strings, records, collections and files";

    private static readonly ConcurrentDictionary<Type, bool> s_mayHaveAttachments = [];
    private static readonly ConcurrentDictionary<Type, bool> s_mayHaveIdentity = [];
    private static readonly ConcurrentDictionary<Type, bool> s_hasIdentity = [];
    private static readonly ConcurrentDictionary<Type, PropertyInfo?> s_comparers = [];

    private readonly DefaultJsonTypeInfoResolver _default = new();

    internal static JsonSerializerOptions Options { get; } = new()
    {
        TypeInfoResolver = new ValueContracts(),
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = MaxDepth,
        Converters =
        {
            new TextConverter<string>(JsonMetadataServices.StringConverter!),
            new TextConverter<char>(JsonMetadataServices.CharConverter),
            new EnumConverter(),
            new ArrayConverter(),
            new FileConverter(),
            new CodeConverter(),
        },
    };

    /// <summary>The options for JSON that is serialized already.</summary>
    internal static JsonSerializerOptions TextOptions { get; } = new() { Encoder = Options.Encoder, MaxDepth = 1000 };

    internal static JsonWriterOptions WriterOptions => new() { Encoder = Options.Encoder };

    /// <summary>The type of what a function returns once it is awaited; <c>void</c> for nothing.</summary>
    /// <param name="function">The function.</param>
    /// <param name="mayHaveNone">False for that of a map or a reduction, whose plain task is refused.</param>
    internal static Type ResultOf(MethodInfo function, bool mayHaveNone) => function.ReturnType switch
    {
        var task when task == typeof(Task) && mayHaveNone => typeof(void),
        { IsGenericType: true } task when task.BaseType == typeof(Task) => task.GenericTypeArguments[0],
        var value => value,
    };

    /// <exception cref="UnsendableException">The type or one of its parts cannot be sent.</exception>
    internal static JsonTypeInfo Of(Type type) => Options.GetTypeInfo(type);

    /// <summary>Whether a value of a type can have large arrays, files or aliases.</summary>
    /// <exception cref="UnsendableException">It cannot be a result.</exception>
    internal static bool MayHaveAttachments(Type type) => s_mayHaveAttachments.GetOrAdd(type, static one =>
        PartsOf(one, []).Any(CodeConverter.Handles) ? throw ValueSink.OnlyForArguments()
        : PartsOf(one, []).Any(IsSpecial) || ChildrenOf(one).Any(MayHaveIdentity));

    /// <summary>Whether <c>==</c> tells an object of a type from its copy.</summary>
    internal static bool HasIdentity(Type type) => s_hasIdentity.GetOrAdd(type, static one =>
        !one.IsValueType && (one.IsArray || FileConverter.Types.Contains(one) || Of(one).Kind != JsonTypeInfoKind.None)
        && one.GetMember("op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy)
            is []);

    /// <summary>Whether a value of a type can be or hold such an object.</summary>
    internal static bool MayHaveIdentity(Type type) => s_mayHaveIdentity.GetOrAdd(type, static one =>
    {
        try
        {
            return PartsOf(one, []).Any(HasIdentity);
        }
        catch (UnsendableException)
        {
            // A derived type cannot be sent, but a value need not have that one.
            return true;
        }
    });

    public JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        if (type.IsPointer || type.IsByRef || type.IsByRefLike || type.IsFunctionPointer || type == typeof(object))
        {
            throw Refusal(type, "declare the type that it has");
        }

        // Their fields are only their first elements.
        if (type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute))
            || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(System.Numerics.Vector<>)))
        {
            throw Refusal(type, "use an array");
        }

        JsonTypeInfo blank = JsonTypeInfo.CreateJsonTypeInfo(type, options);
        bool isFramework = type.Namespace?.Split('.')[0] is "System" or "Microsoft" || type.IsArray;
        return IsSpecial(type) ? blank
            : type.Assembly == typeof(Campaign).Assembly ? throw Refusal(type, RemedyForSdk(type))
            : blank.Kind == JsonTypeInfoKind.None || type.IsDefined(typeof(JsonConverterAttribute), inherit: false)
                || Nullable.GetUnderlyingType(type) is not null ? OfScalar(_default.GetTypeInfo(type, options))
            : blank.Kind == JsonTypeInfoKind.Object && (!isFramework || IsPlainData(type)) ? OfObject(blank)
            : blank.Kind != JsonTypeInfoKind.Object && isFramework ? OfCollection(_default.GetTypeInfo(type, options))
            : throw Refusal(type, isFramework ? "create it inside the function" : "hold its items in a List");
    }

    private static bool IsSpecial(Type type) =>
        ArrayConverter.Handles(type) || FileConverter.Types.Contains(type) || CodeConverter.Handles(type);

    private static bool IsPlainData(Type type) => type.IsAssignableTo(typeof(ITuple)) && !type.IsInterface
        || type == typeof(Range) || type == typeof(Index) || (type.IsValueType && type.Namespace == "System.Numerics")
        || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>));

    private static IEnumerable<Type> PartsOf(Type type, HashSet<Type> seen) =>
        !seen.Add(type) ? [] : [type, .. ChildrenOf(type).SelectMany(part => PartsOf(part, seen))];

    private static IEnumerable<Type> ChildrenOf(Type type) =>
        Of(type).Properties.Select(property => property.PropertyType).Append(Of(type).ElementType).OfType<Type>()
            .Concat(Of(type).PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []);

    private static JsonTypeInfo OfScalar(JsonTypeInfo info) =>
        info.Converter.GetType().Name.StartsWith("Unsupported", StringComparison.Ordinal)
            ? throw Refusal(info.Type, Remedy) : info;

    private static JsonTypeInfo OfCollection(JsonTypeInfo info)
    {
        if (info.KeyType is { } key && Of(key).Kind != JsonTypeInfoKind.None)
        {
            throw Refusal(info.Type, "use strings or numbers as its keys, or a list of pairs");
        }

        // The serializer reverses a stack, and cannot create some collections.
        if (info.Type.Name.Contains("Stack", StringComparison.Ordinal) || !CanCreate(info.Type))
        {
            throw Refusal(info.Type, "use an array, a List, a HashSet or a Dictionary");
        }

        info.OnSerializing = RequireDefaultComparer;
        info.OnSerializing += collection => _ = ArrivesAlike(collection, info.Type) ? collection
            : throw new UnsendableException(
                $"its {NameOf(collection.GetType())} would arrive as another {NameOf(info.Type)}",
                "declare the type that it has");
        return info;
    }

    // An interface arrives as a List, a HashSet or a Dictionary, which shows once an item is added.
    private static bool ArrivesAlike(object collection, Type declared) => declared.Name switch
    {
        "IDictionary`2" or "ISet`1" => !IsSorted(collection),
        "ICollection`1" => collection is System.Collections.IList,
        _ => declared.IsInterface || declared.IsArray || collection.GetType() == declared,
    };

    // The element's own contract may be in the making, so the probe uses one that needs none.
    private static bool CanCreate(Type collection)
    {
        try
        {
            Type probe = collection.IsArray ? typeof(int[]) : !collection.IsGenericType ? typeof(void)
                : collection.GetGenericTypeDefinition().MakeGenericType(
                    [.. collection.GenericTypeArguments.Select(_ => typeof(int))]);
            return probe == typeof(int[]) || probe == typeof(List<int>) || JsonSerializer.Deserialize(
                JsonSerializerOptions.Default.GetTypeInfo(probe).KeyType is null ? "[]" : "{}", probe) is not null;
        }
        catch (Exception unfit) when (unfit is NotSupportedException or ArgumentException)
        {
            return false;
        }
    }

    private static void RequireDefaultComparer(object collection)
    {
        // A view searches with the comparer of the collection that it shows.
        if (collection.GetType() is { Name: "ReadOnlyDictionary`2" or "ReadOnlySet`1" or "KeyCollection" } view)
        {
            foreach (System.Collections.IEnumerable shown in view
                .GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
                .Where(field => field.FieldType.DeclaringType != view.GetGenericTypeDefinition())
                .Select(field => field.GetValue(collection)).OfType<System.Collections.IEnumerable>())
            {
                RequireDefaultComparer(shown);
            }
        }

        object? comparer = s_comparers
            .GetOrAdd(collection.GetType(), type => type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer"))
            ?.GetValue(collection);
        bool isDefault = comparer is null || (comparer == StringComparer.Ordinal && !IsSorted(collection))
            || comparer.GetType().BaseType?.GetProperty("Default")?.GetValue(null) == comparer;
        if (!isDefault)
        {
            throw new UnsendableException(
                $"its {NameOf(collection.GetType())} would lose its comparer", "create it inside the function");
        }
    }

    private static bool IsSorted(object items) => items.GetType().Name.Contains("Sorted", StringComparison.Ordinal);

    private static JsonTypeInfo OfObject(JsonTypeInfo info)
    {
        Type type = info.Type;
        const BindingFlags Own =
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        for (Type? level = type; level is not null; level = level.BaseType)
        {
            foreach (FieldInfo field in level.GetFields(Own))
            {
                string name = SourceNameOf(field);
                JsonPropertyInfo property = info.CreateJsonPropertyInfo(
                    field.FieldType.IsPointer ? throw Refusal(type, Remedy) : field.FieldType,
                    info.Properties.Any(other => other.Name == name) ? $"{level.Name}.{field.Name}" : name);
                (property.Get, property.Set) = (field.GetValue, field.SetValue);
                info.Properties.Add(property);
            }
        }

        info.CreateObject = type.IsAbstract ? null : () => RuntimeHelpers.GetUninitializedObject(type);
        info.OnSerializing = value => _ = value.GetType() == type ? value : throw new UnsendableException(
            $"its {NameOf(value.GetType())} would arrive as a {NameOf(type)}", "declare the type that it has");
        foreach (Type derived in type.IsSealed ? [] : type.Assembly.GetTypes().Where(
            other => other != type && other is { IsAbstract: false, ContainsGenericParameters: false }
                && other.IsAssignableTo(type)))
        {
            // A type that is not listed falls back to this one, which refuses it by name.
            info.PolymorphismOptions ??=
                new() { UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType };
            info.PolymorphismOptions.DerivedTypes.Add(new JsonDerivedType(derived, derived.FullName!));
        }

        return info;
    }

    /// <summary>The name of the property, parameter or variable that the compiler made a field for.</summary>
    internal static string SourceNameOf(FieldInfo field) =>
        field.Name is ['<', not '>', ..] ? field.Name[1..field.Name.IndexOf('>')] : field.Name;

    private static string NameOf(Type type) => !type.IsGenericType ? type.Name
        : $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>";

    private static string RemedyForSdk(Type type) =>
        type == typeof(Activity) ? "write 'var file = activity.Output;' before the step, and use file.Path in it"
        : type == typeof(FileItem) ? "pass item.Content, or item.Name"
        : type == typeof(LineItem) ? "pass item.Text, or one column"
        : type == typeof(SampleRow) || type == typeof(SampleSheet) ? "pass the cells and files of a row in a record"
        : type == typeof(Campaign) ? "read its parameters into variables outside the function"
        : Remedy;

    private static UnsendableException Refusal(Type type, string remedy) => new(
        $"the type {NameOf(type)} cannot be sent",
        type == typeof(Task) ? "return a value from the function"
        : type.Namespace == typeof(Task).Namespace ? "await it in a lambda: async () => await F(x.Value)" : remedy);
}
