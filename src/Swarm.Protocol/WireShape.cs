using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Swarm.Protocol;

/// <summary>
/// Records which fields of a message are nested messages, in order to check before parsing that every length stays
/// within its enclosing bytes.
/// </summary>
/// <remarks>
/// The protobuf library (3.25) adds a nested length to its position without an overflow check. With a length near 2^31,
/// thirty bytes can make it allocate two gigabytes or read past the end of the array. This check prevents both. Groups,
/// which no version of the contract uses, are rejected too.
/// </remarks>
internal sealed class WireShape
{
    private const int MaxVarintBits = 64;
    private const string NumberSuffix = "FieldNumber";

    private readonly WireShape?[] _parts;

    private WireShape(WireShape?[] parts) => _parts = parts;

    /// <summary>The shape of a message type. The contract has no recursive messages.</summary>
    internal static WireShape Of(MessageDescriptor message)
    {
        IList<FieldDescriptor> fields = message.Fields.InFieldNumberOrder();
        WireShape?[] parts = new WireShape?[fields.Count == 0 ? 0 : fields[^1].FieldNumber + 1];
        foreach (FieldDescriptor field in fields.Where(field => field.FieldType == FieldType.Message))
        {
            parts[field.FieldNumber] = Of(field.MessageType);
        }

        return new WireShape(parts);
    }

    /// <summary>The shape of a generated message class.</summary>
    /// <remarks>
    /// The contract's own classes are read directly: building its descriptors took 30 % of the time of a short command.
    /// </remarks>
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "Reflected.xml keeps the messages.")]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Reflected.xml keeps the messages.")]
    internal static WireShape Of(Type message)
    {
        if (message.Assembly != typeof(WireShape).Assembly)
        {
            return Of(((IMessage)Activator.CreateInstance(message)!).Descriptor);
        }

        WireShape?[] parts = [];
        foreach (FieldInfo constant in message.GetFields(BindingFlags.Public | BindingFlags.Static))
        {
            int number = (int)constant.GetRawConstantValue()!;
            Array.Resize(ref parts, Math.Max(parts.Length, number + 1));
            parts[number] = OfField(message.GetProperty(constant.Name[..^NumberSuffix.Length])!.PropertyType);
        }

        return new WireShape(parts);
    }

    /// <summary>Whether another shape has the same nested messages.</summary>
    internal bool IsSameAs(WireShape other) => _parts.Length == other._parts.Length
        && _parts.Zip(other._parts).All(pair => pair is (null, null) or ({ }, { })
            && pair.First?.IsSameAs(pair.Second!) != false);

    /// <summary>Whether the bytes are a sequence of fields that all stay in bounds, recursively.</summary>
    internal bool Fits(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (!TryReadVarint(ref bytes, out ulong tag) || tag > uint.MaxValue || !TryPass(ref bytes, tag))
            {
                return false;
            }
        }

        return true;
    }

    // A map is a list of messages, each with a key in field 1 and a value in field 2.
    private static WireShape? OfField(Type property) => property.GenericTypeArguments switch
    {
        [var element] => OfField(element),
        [_, var value] => new WireShape([null, null, OfField(value)]),
        _ => property.IsAssignableTo(typeof(IMessage)) ? Of(property) : null,
    };

    private static bool TryReadVarint(ref ReadOnlySpan<byte> bytes, out ulong value)
    {
        value = 0;
        for (int i = 0; i < bytes.Length && i * 7 < MaxVarintBits; i++)
        {
            value |= (ulong)(bytes[i] & 0x7F) << (i * 7);
            if (bytes[i] < 0x80)
            {
                bytes = bytes[(i + 1)..];
                return true;
            }
        }

        return false;
    }

    private static bool TrySkip(ref ReadOnlySpan<byte> bytes, int length)
    {
        bool fits = length <= bytes.Length;
        bytes = fits ? bytes[length..] : bytes;
        return fits;
    }

    private bool TryPass(ref ReadOnlySpan<byte> bytes, ulong tag) => (tag & 7) switch
    {
        0 => TryReadVarint(ref bytes, out _),
        1 => TrySkip(ref bytes, sizeof(ulong)),
        2 => TryPassPart(ref bytes, tag >> 3),
        5 => TrySkip(ref bytes, sizeof(uint)),
        _ => false,
    };

    private bool TryPassPart(ref ReadOnlySpan<byte> bytes, ulong number)
    {
        if (!TryReadVarint(ref bytes, out ulong length) || length > (ulong)bytes.Length)
        {
            return false;
        }

        WireShape? part = number < (ulong)_parts.Length ? _parts[number] : null;
        bool fits = part is null || part.Fits(bytes[..(int)length]);
        bytes = bytes[(int)length..];
        return fits;
    }
}
