using System.Text;

namespace Swarm.Core.Primitives;

/// <summary>Reads what a <see cref="SnapshotWriter"/> wrote, in the same order.</summary>
/// <remarks>Every method throws <see cref="FormatException"/> if the bytes do not fit.</remarks>
internal sealed class SnapshotReader(ReadOnlyMemory<byte> bytes)
{
    private readonly List<string> _texts = [];
    private int _position;

    /// <summary>Whether everything has been read.</summary>
    internal bool IsAtEnd => _position == bytes.Length;

    /// <summary>
    /// Loads a whole state. Values that are well-formed may still not fit together, such as a key that occurs twice
    /// or an index beyond its list. The state's own collections and invariants find those.
    /// </summary>
    internal static void LoadWhole(Action load)
    {
        try
        {
            load();
        }
        catch (Exception misfit) when (misfit is ArgumentException or KeyNotFoundException or IndexOutOfRangeException
            or InvalidOperationException or ArithmeticException or InvariantViolationException)
        {
            throw new FormatException("the saved state contradicts itself, or has another format", misfit);
        }
    }

    internal long Int64()
    {
        ReadOnlySpan<byte> span = bytes.Span;
        ulong value = 0;
        for (int shift = 0; shift < 64 && _position < span.Length; shift += 7)
        {
            byte next = span[_position++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return (long)(value >> 1) ^ -(long)(value & 1);
            }
        }

        throw Malformed();
    }

    internal ulong UInt64() => (ulong)Int64();

    internal int Int32() =>
        Int64() is >= int.MinValue and <= int.MaxValue and var number ? (int)number : throw Malformed();

    /// <summary>A number from 0 to a limit, such as one that decides how much memory is taken.</summary>
    internal int UpTo(int max) => Int32() is >= 0 and var number && number <= max ? number : throw Malformed();

    internal bool Flag() => Int64() != 0;

    internal string Text()
    {
        int number = Int32();
        if (number == 0)
        {
            _texts.Add(Encoding.UTF8.GetString(Bytes().Span));
            return _texts[^1];
        }

        return number > 0 && number <= _texts.Count ? _texts[number - 1] : throw Malformed();
    }

    internal ReadOnlyMemory<byte> Bytes() => Take(Int32());

    internal Digest Digest() => new(Take(Model.Digest.SizeBytes).Span);

    internal AgentId Agent() => Text() switch
    {
        "" => default,
        var name when name.StartsWith(SiteNames.Prefix, StringComparison.Ordinal) =>
            AgentId.OfSite(name[SiteNames.Prefix.Length..]),
        var name => AgentId.Parse(name),
    };

    internal CampaignId Campaign() => Text() is { Length: > 0 } id ? CampaignId.Parse(id) : default;

    internal ActivityId Activity() => new(Campaign(), Int32());

    internal MemberKey Key() => new(Agent(), new Incarnation(UInt64()));

    internal Resources Resources() => new(Int32(), Int64(), Int32());

    internal string[] Texts() => List(Text);

    /// <summary>Reads the items of <see cref="SnapshotWriter.AddEach"/>.</summary>
    internal T[] List<T>(Func<T> read)
    {
        T[] items = new T[Count()];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = read();
        }

        return items;
    }

    /// <summary>The same for items that the caller stores.</summary>
    internal void Each(Action read)
    {
        for (int left = Count(); left > 0; left--)
        {
            read();
        }
    }

    internal T? Optional<T>(Func<T> read)
        where T : class => Flag() ? read() : null;

    /// <summary>Reads the fields of <see cref="SnapshotWriter.AddTagged"/> that are there.</summary>
    internal void Tagged(params (int Tag, Action Read)[] fields)
    {
        while (Int32() is not 0 and int tag)
        {
            (Array.Find(fields, field => field.Tag == tag).Read ?? throw Malformed())();
        }
    }

    /// <summary>Requires that everything has been read.</summary>
    internal void End()
    {
        if (_position != bytes.Length)
        {
            throw Malformed();
        }
    }

    private static FormatException Malformed() => new("the saved state is truncated or has another format");

    private int Count() =>
        Int32() is >= 0 and var count && count <= bytes.Length - _position ? count : throw Malformed();

    private ReadOnlyMemory<byte> Take(int length)
    {
        ReadOnlyMemory<byte> taken =
            length >= 0 && length <= bytes.Length - _position ? bytes.Slice(_position, length) : throw Malformed();
        _position += length;
        return taken;
    }
}
