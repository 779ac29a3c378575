using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Finds the objects that some values refer to more than once, which JSON turns into copies. An alias is a pair of
/// paths: a later reference, and the first. <see cref="AliasLinker"/> joins them again.
/// </summary>
/// <param name="earlier">The values that the receiver reads before these; null for none.</param>
internal sealed class AliasFinder(AliasFinder? earlier = null)
{
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> s_constants = [];

    private readonly Dictionary<object, Place> _seen = new(ReferenceEqualityComparer.Instance);
    private int _values = earlier?._values ?? 0;

    /// <summary>The aliases in the next value, which has been serialized.</summary>
    /// <param name="value">The value.</param>
    /// <param name="type">Its declared type.</param>
    /// <param name="mayEnumerate">Whether a sequence that computes its items may do so again.</param>
    /// <exception cref="UnsendableException">An object would lose its identity.</exception>
    internal JsonNode[] Find(object? value, Type type, bool mayEnumerate = false) =>
        ValueContracts.MayHaveIdentity(type) ? [.. Visit(value, new(null, _values++, type, false), mayEnumerate)] : [];

    /// <summary>The aliases within one item of a list, which is the receiver's only value.</summary>
    internal static JsonNode[] FindInItem(object? item, Type type, int index) => !ValueContracts.MayHaveIdentity(type)
        ? [] : [.. new AliasFinder().Visit(item, new(new(null, 0, type, false), index, type, false), false)];

    private static void RefuseConstant(object value)
    {
        FieldInfo[] fields = s_constants.GetOrAdd(value.GetType(), static type => !CodeBundle.IsOwn(type.Assembly) ? []
            : [.. type.Assembly.GetTypes().Where(one => !one.ContainsGenericParameters)
                .SelectMany(one => one.GetFields(Closures.OwnMembers))
                .Where(one => one.IsStatic && one.FieldType.Assembly == type.Assembly
                    && type.IsAssignableTo(one.FieldType))]);
        if (Array.Find(fields, one => one.GetValue(null) == value) is { } field)
        {
            throw new UnsendableException(
                $"a copy of {field.DeclaringType!.Name}.{ValueContracts.SourceNameOf(field)} would not be equal to it",
                $"make {value.GetType().Name} a record or an enum, or name that field inside the function");
        }
    }

    private static IEnumerable<(object? Value, Place Place)> PartsOf(object value, Place place, bool mayEnumerate)
    {
        JsonTypeInfo info = ValueContracts.Of(place.Type);
        if (info.ElementType is not { } item)
        {
            return info.Properties.Select(
                (one, i) => (one.Get!(value), new Place(place, i, one.PropertyType, place.IsFixed)));
        }

        if (!ValueContracts.MayHaveIdentity(item)
            || !(mayEnumerate || value is ICollection || value.GetType().GetProperty("Count") is not null))
        {
            return [];
        }

        bool isFixed = place.IsFixed || !(place.Type.IsArray || place.Type.IsAssignableFrom(info.KeyType is { } key
            ? typeof(Dictionary<,>).MakeGenericType(key, item) : typeof(List<>).MakeGenericType(item)));
        return Source.Cast(info.KeyType is null ? value : (value as IDictionary)?.Values ?? Array.Empty<object>())
            .Select((one, i) => (one, new Place(place, i, item, isFixed)));
    }

    private IEnumerable<JsonNode> Visit(object? value, Place place, bool mayEnumerate)
    {
        if (value is null or Array { LongLength: 0 } || !ValueContracts.MayHaveIdentity(place.Type))
        {
            return [];
        }

        // An object arrives as the type that it has, and a collection as the declared one.
        place = place.Type.IsValueType || ValueContracts.Of(place.Type).Kind == JsonTypeInfoKind.Object
            ? place with { Type = value.GetType() } : place;
        if (ValueContracts.HasIdentity(place.Type))
        {
            Place? first = _seen.GetValueOrDefault(value) ?? earlier?._seen.GetValueOrDefault(value);
            if (first is not null && first.Type.IsAssignableTo(place.Type))
            {
                return !first.IsFixed && !place.IsFixed ? [new JsonArray(place.ToPath(), first.ToPath())]
                    : throw new UnsendableException(
                        $"one {place.Type.Name} would arrive as two", "hold it in an array, a List or a Dictionary");
            }

            RefuseConstant(value);
            _seen.TryAdd(value, place);
        }

        return PartsOf(value, place, mayEnumerate).SelectMany(part => Visit(part.Value, part.Place, mayEnumerate));
    }

    // It is fixed within a collection whose items the receiver cannot replace by position.
    private sealed record Place(Place? Parent, int Position, Type Type, bool IsFixed)
    {
        internal JsonArray ToPath()
        {
            JsonArray path = Parent?.ToPath() ?? [];
            path.Add((JsonNode)Position);
            return path;
        }
    }
}
