using System.Reflection;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// The read-only static fields that may hold an object of one type, such as <c>Unit.Metre</c>. A copy of such an object
/// would not be equal to it, so a reader takes the object of its own field, if that has the same content.
/// </summary>
internal sealed class Constants(Shape shape)
{
    private readonly FieldInfo[] _fields = shape is not { IsFramework: false, EqualsByIdentity: true } ? [] :
    [
        .. from holder in HoldersOf(shape.Type)
           where !holder.ContainsGenericParameters
           from field in holder.GetFields(Closures.OwnMembers)
           where field is { IsStatic: true, IsInitOnly: true } && !TypeNames.IsFramework(field.FieldType)
               && shape.Type.IsAssignableTo(field.FieldType)
           select field,
    ];

    /// <summary>The name of a field that holds this very object; null if none does.</summary>
    internal string? Find(object value) =>
        _fields.Length > 0 && Array.Find(_fields, one => ValueOf(one) == value) is { } field ? NameOf(field) : null;

    /// <summary>The object of a field if it is like the copy that has arrived, and else that copy.</summary>
    internal object Match(string name, object copy)
    {
        try
        {
            return Array.Find(_fields, one => NameOf(one) == name) is { } field && ValueOf(field) is { } own
                && own.GetType() == shape.Type && ValueHash.Of(own, shape.Type) == ValueHash.Of(copy, shape.Type)
                ? own : copy;
        }
        catch (UnsendableException)
        {
            // The copy could be sent, so they differ.
            return copy;
        }
    }

    // Reading a field runs the initializer of its class, so in a package only those next to the type are read.
    private static IEnumerable<Type> HoldersOf(Type type) =>
        Shape.Levels(type).Where(level => !TypeNames.IsFramework(level)).SelectMany(level =>
            (CodeBundle.IsOwn(level.Assembly) ? TypeNames.TypesIn(level.Assembly)
                : level.GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic)).Append(level)).Distinct();

    private static string NameOf(FieldInfo field) => $"{field.DeclaringType}.{ValueContracts.SourceNameOf(field)}";

    private static object? ValueOf(FieldInfo field)
    {
        try
        {
            return field.GetValue(null);
        }
        catch (Exception elsewhere) when (elsewhere is TargetInvocationException or TypeInitializationException)
        {
            // Its initializer works only in another process.
            return null;
        }
    }
}
