using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// The parts in which the values of a type are sent. An object of the campaign or of a package is all its fields.
/// Of .NET's own types only listed ones are sent, because the others may hold the state of a process.
/// </summary>
internal sealed class Shape
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, Shape> s_all = [];

    private readonly Type? _standIn;
    private bool? _equalsByIdentity;

    private Shape(Type type)
    {
        (Type, IsFramework) = (type, TypeNames.IsFramework(type));
        _standIn = IsFramework ? StandIns.For(type) : null;
        Recipe = Recipe.For(Levels(type).FirstOrDefault(TypeNames.IsFramework) ?? type);
        Kind = Classify();
        Scalar = Kind == ShapeKind.Scalar ? new Scalar(type) : null;
        Recipe = Kind is ShapeKind.Object or ShapeKind.Collection ? Recipe : null;
    }

    internal Type Type { get; }

    internal ShapeKind Kind { get; }

    internal bool IsFramework { get; }

    /// <summary>Whether the type belongs to a library, whose fields the author of the campaign cannot change.</summary>
    internal bool IsOfPackage => !IsFramework && Kind == ShapeKind.Object && !CodeBundle.IsOwn(Type.Assembly);

    /// <summary>Set for <see cref="ShapeKind.Scalar"/>.</summary>
    internal Scalar? Scalar { get; }

    /// <summary>How the collection that it is, or derives from, is taken apart and built; null for none.</summary>
    internal Recipe? Recipe { get; }

    /// <summary>The fields of an object, or those of its stand-in.</summary>
    internal Field[] Fields => field ??= Kind == ShapeKind.Object ? FieldsOf(_standIn ?? Type) : [];

    /// <summary>The shape of a value that has no type name: that of a List for an IEnumerable, for example.</summary>
    internal Shape Usual => field ??=
        Of(Nullable.GetUnderlyingType(Type) ?? (Kind == ShapeKind.Collection ? Recipe!.Type : Type));

    /// <summary>The shape in which an object of exactly this type is sent, if .NET hides the type.</summary>
    internal Shape Public => field ??= Kind == ShapeKind.Refused && PublicTypeOf(Type) is { } type ? Of(type) : this;

    /// <inheritdoc cref="Values.Constants"/>
    internal Constants Constants => field ??= new(this);

    /// <summary>Whether a value has no parts that could be shared.</summary>
    internal bool IsLeaf => Kind is ShapeKind.Scalar or ShapeKind.Future or ShapeKind.Function;

    internal bool HasStandIn => _standIn is not null;

    /// <summary>Whether it is one of .NET's base types that any type may derive from, such as <c>object</c>.</summary>
    internal bool IsOpen => Kind == ShapeKind.Object && IsFramework && !HasStandIn
        && (Type.IsAbstract || Type == typeof(object));

    /// <summary>Whether a reader creates the object before its parts, which can therefore refer to it.</summary>
    internal bool IsCreatedFirst => !Type.IsValueType && !HasStandIn && (Recipe?.IsMutable ?? Kind == ShapeKind.Object);

    /// <summary>Whether a plain value is a JSON object, so that a tagged one needs brackets to differ.</summary>
    internal bool NeedsBrackets =>
        Kind == ShapeKind.Object ? !IsOpen && !HasStandIn : Kind == ShapeKind.Collection && Recipe!.Key is not null;

    /// <summary>Whether <c>==</c> tells an object from its copy.</summary>
    internal bool EqualsByIdentity => _equalsByIdentity ??= !Type.IsValueType && !IsLeaf
        && Type.GetMember("op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy)
            is [];

    /// <summary>Whether <c>==</c> or an assignment can show that two references are to one object.</summary>
    internal bool HasIdentity => EqualsByIdentity
        || (!Type.IsValueType && (Recipe is not null || Array.Exists(Fields, one => one.IsMutable)));

    /// <summary>The shapes of its fields and items.</summary>
    internal IEnumerable<Shape> Parts => Kind == ShapeKind.Nullable ? [Usual]
        : Fields.Select(one => one.Shape).Concat(Recipe is null ? [] : [Recipe.Item]);

    internal static Shape Of(Type type) => s_all.GetOrAdd(type, static one => new Shape(one));

    /// <summary>A type and its base classes.</summary>
    internal static IEnumerable<Type> Levels(Type? type)
    {
        for (; type is not null; type = type.BaseType)
        {
            yield return type;
        }
    }

    /// <summary>The shape in which a value arrives where this one is declared. It may be a refused one.</summary>
    internal Shape ActualOf(object value)
    {
        if (value.GetType() == Type || Type.IsArray || Kind == ShapeKind.Refused)
        {
            return this;
        }

        Shape own = Of(value.GetType()), actual = own.Public;
        return Usual != this && ArrivesAlike(value, actual) ? Usual : actual.Type.IsAssignableTo(Type) ? actual : own;
    }

    /// <summary>Whether a subtype's own name identifies it, as it did in release 0.4.0.</summary>
    internal bool NamesSimply(Shape subtype) => Kind == ShapeKind.Object && !IsFramework
        && subtype is { Kind: ShapeKind.Object, Recipe: null, Type.IsGenericType: false }
        && subtype.Type.Assembly == Type.Assembly;

    /// <summary>The object that has the <see cref="Fields"/> of a value.</summary>
    internal object TakeApart(object value) => _standIn is null ? value : StandIns.Create(_standIn, value);

    /// <summary>An empty object for the fields and items; null if it can only be built from its items.</summary>
    internal object? CreateBlank() => Kind == ShapeKind.Collection ? Recipe!.CreateBlank()
        : RuntimeHelpers.GetUninitializedObject(_standIn ?? Type);

    /// <summary>The value of a blank object whose fields have been set.</summary>
    internal object Restore(object filled) => _standIn is null ? filled : ((StandIns.IStandIn)filled).Restore();

    // These have public fields or none, or Field.OfHolder knows them. The exceptions are the views of a dictionary's
    // keys and values and the comparers of lambdas: .NET has no public way to what they wrap.
    private static bool IsListed(Type type) => type.IsAssignableTo(typeof(ITuple))
        || (type.IsValueType && type.Namespace == "System.Numerics"
            && Array.TrueForAll(type.GetFields(OwnFields), one => one.IsPublic))
        || (type.Namespace == "System.Collections.Generic" && type.Name.Contains("Comparer", StringComparison.Ordinal))
        || IsView(type)
        || (type.IsPublic && type.Name is "Object" or "ValueType" or "Enum" or "Array" or "IComparable"
            or "IComparable`1" or "IEquatable`1" or "IFormattable" or "IConvertible" or "KeyValuePair`2");

    private static bool IsView(Type type) =>
        type.Namespace is "System.Collections.Generic" or "System.Collections.ObjectModel"
        && type.Name is "ReadOnlyCollection`1" or "ReadOnlyDictionary`2" or "ReadOnlySet`1" or "KeyCollection"
            or "ValueCollection" or "KeyList" or "ValueList";

    // The compiler's iterators and collection expressions. Its name for a file-local type starts alike.
    private static bool IsGeneratedSequence(Type type) => type.Name is ['<', ..]
        && !type.Name.Contains(">F", StringComparison.Ordinal) && type.IsAssignableTo(typeof(IEnumerable));

    private static Type? PublicTypeOf(Type type)
    {
        if (!TypeNames.IsFramework(type) && !IsGeneratedSequence(type))
        {
            return null;
        }

        Type? known = Levels(type.BaseType).Concat(type.GetInterfaces()).FirstOrDefault(one => Of(one) is var shape
            && (shape.HasStandIn
                || (!type.IsVisible && one.IsClass && shape.Kind is ShapeKind.Scalar or ShapeKind.Collection)));
        return known is null && (IsGeneratedSequence(type) || type.Namespace == "System.Linq")
            && Array.FindAll(type.GetInterfaces(), one => one.Name == "IEnumerable`1") is [var sequence]
            ? Of(sequence).Usual.Type : known;
    }

    // A view searches with the comparer of the collection that it shows.
    private static bool HasComparer(object? value) => value is not null && Of(value.GetType()).Public is var shape
        && (shape.Recipe?.ComparerOf(value) is not null
            || (IsView(shape.Type) && !shape.Type.Name.StartsWith("Value", StringComparison.Ordinal)
                && Array.Exists(shape.Fields, one => HasComparer(one.Get(value)))));

    // A finalizer frees a handle, and overlapping references would let a value choose an object's type.
    private static bool IsUnsafe(Type type) =>
        Levels(type).Any(level => level.IsExplicitLayout && HasReferences(level))
        || (type.GetMethod("Finalize", BindingFlags.Instance | BindingFlags.NonPublic, []) is { } finalizer
            && finalizer.DeclaringType != typeof(object) && !CodeBundle.IsOwn(finalizer.Module.Assembly));

    private static bool HasReferences(Type type) => !type.IsPrimitive
        && Array.Exists(type.GetFields(OwnFields), one => !one.FieldType.IsValueType || HasReferences(one.FieldType));

    private ShapeKind Classify() => Type switch
    {
        { IsPointer: true } or { IsByRef: true } or { IsByRefLike: true } or { IsFunctionPointer: true }
            or { ContainsGenericParameters: true } => ShapeKind.Refused,
        { IsArray: true } => ShapeKind.Collection,
        _ when Scalar.Handles(Type, IsFramework) => ShapeKind.Scalar,
        _ when Nullable.GetUnderlyingType(Type) is not null => ShapeKind.Nullable,
        _ when Type.IsSubclassOf(typeof(MulticastDelegate)) => ShapeKind.Function,
        _ when Type.BaseType == typeof(Future) => ShapeKind.Future,
        _ when FileConverter.Types.Contains(Type) => ShapeKind.File,
        _ when Type.Assembly == typeof(Campaign).Assembly || Refusals.IsInlineArray(Type) => ShapeKind.Refused,
        _ when !IsFramework => IsGeneratedSequence(Type) || IsUnsafe(Type) ? ShapeKind.Refused : ShapeKind.Object,
        _ when Recipe is not null => Recipe.Type == Type || Type.IsInterface ? ShapeKind.Collection : ShapeKind.Refused,
        _ => HasStandIn || IsListed(Type) ? ShapeKind.Object : ShapeKind.Refused,
    };

    private Field[] FieldsOf(Type type)
    {
        List<Field> fields = [];
        foreach (Type level in Levels(type).TakeWhile(level => level != Recipe?.Type))
        {
            if (Field.OfHolder(level) is { } parts)
            {
                fields.AddRange(parts);
                continue;
            }

            foreach (FieldInfo one in level.GetFields(OwnFields).OrderBy(one => one.MetadataToken))
            {
                string name = ValueContracts.SourceNameOf(one);
                bool isHidden = fields.Exists(other => other.Name == name);
                fields.Add(Field.Of(one, isHidden ? $"{level.Name}.{one.Name}" : name));
            }
        }

        return [.. fields];
    }

    // Whether only the items of a collection matter behind this interface, so that the usual collection will do.
    private bool ArrivesAlike(object value, Shape actual)
    {
        bool hasOwnRules = actual is { Kind: ShapeKind.Object, IsFramework: false }
            && (actual.Recipe is not null || (!actual.IsOfPackage && Array.Exists(
                actual.Type.GetInterfaces(), one => one.Name is "ICollection`1" or "IReadOnlyCollection`1")))
            && ValueContracts.CanBeResult(actual.Type);
        return !hasOwnRules && !HasComparer(value) && Type.Name switch
        {
            "IDictionary`2" or "ISet`1" or "IImmutableDictionary`2" or "IImmutableSet`1" =>
                actual.Recipe?.IsSorted != true,
            "ICollection`1" => value is IList || Array.Exists(
                value.GetType().GetInterfaces(), one => one.Name == "IList`1"),
            _ => true,
        };
    }
}
