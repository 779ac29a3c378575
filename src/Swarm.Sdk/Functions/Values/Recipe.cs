using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Takes an array or one of .NET's collections apart into its comparer and its items, and builds it from them. It uses
/// only their public members, so no value can make one inconsistent.
/// </summary>
internal sealed class Recipe
{
    private const int SortDepth = 4;
    private const int SortItems = 16;

    private readonly Type _item;
    private readonly PropertyInfo? _comparer;

    private Recipe(Type type, bool isMutable)
    {
        (Type, IsMutable) = (type, isMutable);
        Type[] parts = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
        _item = parts is [var item] ? item
            : (type.Name == "PriorityQueue`2" ? typeof(ValueTuple<,>) : typeof(KeyValuePair<,>)).MakeGenericType(parts);
        _comparer = type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer");
        IsList = isMutable && type.Name == "List`1";
    }

    /// <summary>The type that is built.</summary>
    internal Type Type { get; }

    /// <summary>Whether it can be created before its items.</summary>
    internal bool IsMutable { get; }

    internal bool IsList { get; }

    internal bool IsSorted => _comparer?.PropertyType.Name == "IComparer`1";

    /// <summary>The shape of an item, which for a dictionary is a pair.</summary>
    internal Shape Item => field ??= Shape.Of(_item);

    /// <summary>The keys of a dictionary, if their type can name JSON properties; else null.</summary>
    internal Scalar? Key =>
        field ??= IsDictionary && Item.Fields[0].Shape.Scalar is { CanBeName: true } key ? key : null;

    /// <summary>The declared shape of the comparer; null if it has none.</summary>
    internal Shape? Comparer => _comparer is null ? null : Shape.Of(_comparer.PropertyType);

    /// <summary>Whether building it compares objects, which must therefore be complete.</summary>
    internal bool ComparesObjects => _comparer is not null && Shape.Of(Compared).Kind != ShapeKind.Scalar;

    internal bool IsDictionary => Type.GenericTypeArguments.Length == 2 && Type.Name != "PriorityQueue`2";

    private Type Compared => _comparer!.PropertyType.GenericTypeArguments[0];

    private Type Buffer => field ??= typeof(List<>).MakeGenericType(_item);

    private object DefaultComparer =>
        field ??= DefaultOf(IsSorted ? typeof(Comparer<>) : typeof(EqualityComparer<>), Compared);

    private ConstructorInfo PairConstructor => field ??= _item.GetConstructors()[0];

    private MethodBase Builder => field ??= FindBuilder();

    /// <summary>The recipe for a type of .NET, or of the usual class of an interface; null for none.</summary>
    internal static Recipe? For(Type type) => type switch
    {
        { IsArray: true } => new(type, isMutable: false),
        not { IsConstructedGenericType: true, IsPublic: true, ContainsGenericParameters: false } => null,
        _ when !TypeNames.IsFramework(type) => null,
        { IsInterface: true } =>
            ClassFor(type) is { } usual ? For(usual.MakeGenericType(type.GenericTypeArguments)) : null,
        {
            Name: "List`1" or "HashSet`1" or "SortedSet`1" or "LinkedList`1" or "Queue`1" or "Stack`1" or "Dictionary`2"
            or "SortedDictionary`2" or "SortedList`2" or "OrderedDictionary`2" or "PriorityQueue`2" or "Collection`1"
            or "ObservableCollection`1" or "BindingList`1" or "ConcurrentDictionary`2" or "ConcurrentQueue`1"
            or "ConcurrentStack`1" or "ConcurrentBag`1",
        } => new(type, isMutable: true),
        { Namespace: "System.Collections.Immutable" or "System.Collections.Frozen" }
            or { Name: "Memory`1" or "ReadOnlyMemory`1" } => new(type, isMutable: false),
        _ => null,
    };

    /// <summary>The items of any sequence, in an order that is the same in every process.</summary>
    /// <returns>Null for the default value of an ImmutableArray.</returns>
    internal static IEnumerable? ItemsOf(object value) =>
        Shape.Of(value.GetType()).Public.Recipe is { } recipe && recipe.Type.IsInstanceOfType(value)
            ? recipe.Enumerate(value) : (IEnumerable)value;

    /// <summary>The comparer of a collection; null for the default one.</summary>
    /// <exception cref="UnsendableException">It has a second one.</exception>
    internal object? ComparerOf(object value)
    {
        if (_comparer is null || !Type.IsInstanceOfType(value))
        {
            return null;
        }

        if (!IsMutable && Type.GetProperty("ValueComparer")?.GetValue(value) is { } second
            && second != DefaultOf(typeof(EqualityComparer<>), Type.GenericTypeArguments[1]))
        {
            throw new UnsendableException("a dictionary would lose its ValueComparer", "create it inside the function");
        }

        object? comparer = _comparer.GetValue(value);

        // All empty frozen collections with the default comparer are one object.
        bool isLikeDefault = comparer == StringComparer.Ordinal && !IsSorted && !Type.IsAbstract;
        return comparer == DefaultComparer || isLikeDefault ? null : comparer;
    }

    /// <inheritdoc cref="Shape.CreateBlank"/>
    internal object? CreateBlank() =>
        IsList ? CreateBuffer() : IsMutable ? RuntimeHelpers.GetUninitializedObject(Type) : null;

    /// <summary>An empty list for the items.</summary>
    internal IList CreateBuffer() => (IList)Activator.CreateInstance(Buffer)!;

    internal object Pair(object key, object? value) => PairConstructor.Invoke([key, value]);

    /// <summary>Builds the collection.</summary>
    /// <param name="blank">The blank object of a mutable one, which may have a derived type.</param>
    /// <param name="comparer">Its comparer; null for the default one.</param>
    /// <param name="items">The result of <see cref="CreateBuffer"/>, with the items as they were enumerated.</param>
    /// <param name="lengths">The dimensions of an array; null for a vector.</param>
    internal object Build(object? blank, object? comparer, IList items, int[]? lengths)
    {
        if (Type.IsArray || Type.Name is "Memory`1" or "ReadOnlyMemory`1")
        {
            Array array = ToArray(items, lengths ?? [items.Count]);
            return Type.IsArray ? array : Activator.CreateInstance(Type, [array])!;
        }

        if (Type.Name is "Stack`1" or "ConcurrentStack`1" or "ImmutableStack`1" or "ConcurrentBag`1")
        {
            ArrayList.Adapter(items).Reverse();
        }

        object?[] arguments = Array.ConvertAll(Builder.GetParameters(), one => TakesItems(one) ? items : comparer);
        object? built = Builder.Invoke(blank, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        foreach (object pair in Array.IndexOf(arguments, items) < 0 ? items : Array.Empty<object>())
        {
            ((IDictionary)blank!).Add(Item.Fields[0].Get(pair)!, Item.Fields[1].Get(pair));
        }

        return blank ?? built!;
    }

    /// <summary>Sets an item of a list, or of an array of any rank, by its position in the enumeration.</summary>
    internal static void SetItem(IList whole, int position, object? item)
    {
        if (whole is not Array { Rank: > 1 } array)
        {
            whole[position] = item;
            return;
        }

        int[] indexes = new int[array.Rank];
        for (int dimension = array.Rank - 1; dimension >= 0; dimension--)
        {
            (position, indexes[dimension]) = Math.DivRem(position, array.GetLength(dimension));
        }

        array.SetValue(item, indexes);
    }

    private static Type? ClassFor(Type type) => type.Name switch
    {
        "IEnumerable`1" or "ICollection`1" or "IList`1" or "IReadOnlyCollection`1" or "IReadOnlyList`1" =>
            typeof(List<>),
        "ISet`1" or "IReadOnlySet`1" => typeof(HashSet<>),
        "IDictionary`2" or "IReadOnlyDictionary`2" => typeof(Dictionary<,>),
        _ when type.Namespace == "System.Collections.Immutable" => type.Assembly.GetType(
            $"{type.Namespace}.{(type.Name == "IImmutableSet`1" ? "ImmutableHashSet`1" : type.Name[1..])}"),
        _ => null,
    };

    private static object DefaultOf(Type comparer, Type compared) =>
        comparer.MakeGenericType(compared).GetProperty("Default")!.GetValue(null)!;

    private static string SortKeyOf(object? value, int depth) => value is null ? "" : Shape.Of(value.GetType()) switch
    {
        { Scalar: { } scalar } => scalar.TextOf(value),
        _ when value is System.Numerics.BigInteger number => number.ToString("X", null),
        { HasStandIn: false } shape when depth > 0 => string.Join('\0', shape.Fields
            .Select(one => one.Get(value)).Concat((value as IList)?.Cast<object?>().Take(SortItems) ?? [])
            .Select(part => SortKeyOf(part, depth - 1))),
        _ => "",
    };

    private static IEnumerable Drain(IEnumerator items)
    {
        while (items.MoveNext())
        {
            yield return items.Current;
        }
    }

    private IEnumerable? Enumerate(object value) => Type.Name switch
    {
        "PriorityQueue`2" => (IEnumerable)Type.GetProperty("UnorderedItems")!.GetValue(value)!,
        "Memory`1" or "ReadOnlyMemory`1" => (IEnumerable)Type.GetMethod("ToArray")!.Invoke(value, null)!,
        "ImmutableArray`1" when Type.GetProperty("IsDefault")!.GetValue(value) is true => null,

        // These enumerate by hash code, which for most types differs between processes.
        "ImmutableHashSet`1" or "ImmutableDictionary`2" or "FrozenSet`1" or "FrozenDictionary`2"
            or "ConcurrentDictionary`2" when !Compared.IsPrimitive && !Compared.IsEnum => Source.Cast(value).OrderBy(
                item => SortKeyOf(IsDictionary ? Item.Fields[0].Get(item) : item, SortDepth),
                StringComparer.Ordinal).ToList(),

        // A derived class may enumerate something else.
        _ when IsMutable && value.GetType() != Type =>
            Source.Cast(Drain((IEnumerator)Type.GetMethod("GetEnumerator")!.Invoke(value, null)!)).ToList(),
        _ => (IEnumerable)value,
    };

    private Array ToArray(IList items, int[] lengths)
    {
        if (lengths.Aggregate(1.0, (count, length) => count * length) != items.Count)
        {
            throw new InvalidDataException("an array has another number of values than its shape");
        }

        Array array = Array.CreateInstance(_item, lengths);
        if (lengths.Length == 1)
        {
            items.CopyTo(array, 0);
            return array;
        }

        for (int i = 0; i < items.Count; i++)
        {
            SetItem(array, i, items[i]);
        }

        return array;
    }

    private bool TakesItems(ParameterInfo parameter) => parameter.ParameterType.IsAssignableFrom(Buffer);

    // The sorted dictionaries take only their comparer, and get their items afterwards.
    private MethodBase FindBuilder()
    {
        IEnumerable<MethodBase> candidates = IsMutable ? Type.GetConstructors()
            : from method in Type.Assembly.GetType($"{Type.Namespace}.{Type.Name.Split('`')[0]}")!.GetMethods()
              where method.Name is "CreateRange" or "ToFrozenSet" or "ToFrozenDictionary"
                  && method.GetGenericArguments().Length == Type.GenericTypeArguments.Length
              select method.MakeGenericMethod(Type.GenericTypeArguments);
        return candidates.Where(one => one.GetParameters() is var all && all.Length <= (_comparer is null ? 1 : 2)
                && Array.TrueForAll(all, each => TakesItems(each) || each.ParameterType == _comparer?.PropertyType))
            .MaxBy(one => one.GetParameters().Length)!;
    }
}
