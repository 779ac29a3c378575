using System.Buffers.Binary;
using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// A digest of the data in a static field, which is the same in each process. Objects of libraries that are no data,
/// such as a lock or a Regex, count as null. So does a Lazy or a ThreadLocal that the program has not used.
/// </summary>
/// <remarks>Campaigns store it, so later releases must compute the same.</remarks>
internal sealed class StateDigest
{
    private const string Created = "created ";

    private readonly Dictionary<object, ulong> _objects = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Type, FieldInfo[]> _fields = [];

    /// <exception cref="TargetInvocationException">The field's initializer has thrown.</exception>
    internal static string Of(FieldInfo field) => Of(field, PropertyOf(field, "IsValueCreated") is true);

    /// <summary>The digest to compare with that in the program, which says whether a Lazy counts.</summary>
    internal static string Like(FieldInfo field, string digest) =>
        Of(field, digest.StartsWith(Created, StringComparison.Ordinal));

    private static string Of(FieldInfo field, bool isCreated) => isCreated
        ? $"{Created}{new StateDigest().Of(PropertyOf(field, "Value"), 0):x}"
        : $"{new StateDigest().Of(field.GetValue(null), 0):x}"
            + (field.IsInitOnly || field.GetValue(null) is null ? "" : " set");

    private static object? PropertyOf(FieldInfo field, string name) =>
        field.FieldType.Name is "Lazy`1" or "ThreadLocal`1" && field.GetValue(null) is { } deferred
            ? field.FieldType.GetProperty(name)!.GetValue(deferred) : null;

    private static ulong Shorten(Digest digest) => BinaryPrimitives.ReadUInt64LittleEndian(digest.ToArray());

    private static ulong OfText(string text) => Shorten(Digest.Of(Encoding.UTF8.GetBytes(text)));

    private static ulong InOrder(IEnumerable<ulong> parts) =>
        Shorten(Digest.Of(MemoryMarshal.AsBytes(parts.ToArray().AsSpan())));

    private static bool IsCollection(Type type) =>
        type.IsArray || type.Name.StartsWith("<>z__", StringComparison.Ordinal)
        || (type.Namespace ?? "").StartsWith("System.Collections", StringComparison.Ordinal)
        || (type.BaseType is { } parent && IsCollection(parent));

    private static bool IsData(Type type) => type.IsAssignableTo(typeof(ITuple)) || type.Name == "KeyValuePair`2"
        || type == typeof(Random) || (type.DeclaringType is { } outer && IsData(outer))
        || CodeBundle.IsOwn(type.Assembly);

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null || !IsData(type) ? []
        : type.GetFields(Closures.OwnMembers).Where(field => !field.IsStatic).OrderBy(field => field.MetadataToken)
            .Concat(FieldsOf(type.BaseType));

    private ulong Of(object? value, int depth) => value switch
    {
        null or nint or nuint => 0,
        string or bool or StringBuilder => OfText($"{value}"),
        DateTime time => (ulong)time.Ticks,
        IFormattable plain and ValueType => OfText(plain.ToString(null, CultureInfo.InvariantCulture)),
        _ when depth > ValueContracts.MaxDepth => 0,
        _ => _objects.TryAdd(value, 0) ? _objects[value] = OfObject(value, depth + 1) : _objects[value],
    };

    private ulong OfObject(object value, int depth)
    {
        Type type = value.GetType();
        if (NpyFile.Handles(type))
        {
            return Shorten(GeneratedFiles.DigestOf(append => NpyFile.Write((Array)value, append)));
        }

        // The order of a hashed collection can differ between processes.
        IEnumerable<ulong> items = value is IEnumerable && IsCollection(type)
            ? Source.Cast(value).Select(item => Of(item, depth)) : [];
        FieldInfo[] fields = _fields.GetValueOrDefault(type) ?? (_fields[type] = [.. FieldsOf(type)]);
        return fields.Length == 0 && !IsCollection(type) ? 0 : InOrder(
            fields.Select(field => Of(field.GetValue(value), depth)).Concat(value is IList ? items : items.Order()));
    }
}
