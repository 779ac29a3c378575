using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Swarm.Sdk.Functions.Values;

/// <summary>A part of an object, with its name in JSON.</summary>
internal sealed class Field(string name, Type type, Func<object?, object?> get, Action<object?, object?> set)
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    internal string Name => name;

    internal byte[] Utf8Name { get; } = Encoding.UTF8.GetBytes(name);

    internal Shape Shape => field ??= Shape.Of(type);

    internal bool IsMutable { get; init; }

    internal static Field Of(FieldInfo info, string name) =>
        new(name, info.FieldType, info.GetValue, info.SetValue) { IsMutable = !info.IsInitOnly };

    /// <summary>
    /// The parts of a .NET type that holds the user's objects; null for any other type. They are read through its
    /// documented properties and set through its constructor, because its fields may change with the runtime.
    /// </summary>
    internal static Field[]? OfHolder(Type holder)
    {
        if (!holder.IsPublic || !TypeNames.IsFramework(holder) || NamesOf(holder) is not { } names)
        {
            return null;
        }

        ConstructorInfo create = holder.GetConstructors().Single(one => one.GetParameters().Length == names.Length);
        PropertyInfo[] parts = Array.ConvertAll(names, one => holder.GetProperty(one.Property, Members)!);
        return [.. parts.Select((part, i) =>
            new Field(names[i].Stored, part.PropertyType, part.GetValue, Setter(part)))];

        Action<object?, object?> Setter(PropertyInfo changed) => (blank, value) =>
            create.Invoke(blank, Array.ConvertAll(parts, part => part == changed ? value : Current(part, blank)));
    }

    internal object? Get(object? holder) => get(holder);

    internal void Set(object? holder, object? value) => set(holder, value);

    private static (string Stored, string Property)[]? NamesOf(Type holder) => holder.Name.Split('`')[0] switch
    {
        "KeyValuePair" => [("key", "Key"), ("value", "Value")],
        "Tuple" => [.. holder.GenericTypeArguments.Select((_, i) => i < 7 ? $"Item{i + 1}" : "Rest")
            .Select(item => ($"m_{item}", item))],
        "ReadOnlyCollection" => [("list", "Items")],
        "ReadOnlyDictionary" => [("m_dictionary", "Dictionary")],
        "ReadOnlySet" => [("_set", "Set")],
        _ => null,
    };

    // A long tuple's constructor needs a rest, even if that has yet to be read.
    private static object? Current(PropertyInfo part, object? blank) => part.GetValue(blank)
        ?? (part.Name == "Rest" ? RuntimeHelpers.GetUninitializedObject(part.PropertyType) : null);
}
