using System.Buffers;
using System.Text;

namespace Swarm.Core.Primitives;

/// <summary>
/// Writes the canonical binary form of replicated state: variable-length integers, and length-prefixed bytes. Callers
/// write the elements of a set or dictionary in sorted order.
/// </summary>
internal sealed class SnapshotWriter
{
    private const int MaxNumberBytes = 10;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Dictionary<string, int> _texts = new(StringComparer.Ordinal);

    /// <summary>What has been written.</summary>
    internal ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    /// <summary>Writes a number in the zigzag form of protobuf.</summary>
    internal SnapshotWriter Add(long number)
    {
        Span<byte> span = _bytes.GetSpan(MaxNumberBytes);
        ulong rest = (ulong)((number << 1) ^ (number >> 63));
        int length = 0;
        for (; rest >= 0x80; rest >>= 7)
        {
            span[length++] = (byte)(rest | 0x80);
        }

        span[length++] = (byte)rest;
        _bytes.Advance(length);
        return this;
    }

    internal SnapshotWriter Add(ulong number) => Add((long)number);

    internal SnapshotWriter Add(int number) => Add((long)number);

    internal SnapshotWriter Add(bool flag) => Add(flag ? 1 : 0);

    /// <summary>Writes a text. A repeated one is replaced by the number of its first occurrence.</summary>
    internal SnapshotWriter Add(string text)
    {
        if (_texts.TryGetValue(text, out int number))
        {
            return Add(number);
        }

        _texts[text] = _texts.Count + 1;
        return Add(0).Add(Encoding.UTF8.GetBytes(text));
    }

    internal SnapshotWriter Add(ReadOnlySpan<byte> bytes)
    {
        Add(bytes.Length);
        _bytes.Write(bytes);
        return this;
    }

    internal SnapshotWriter Add(Digest digest)
    {
        digest.CopyTo(_bytes.GetSpan(Digest.SizeBytes));
        _bytes.Advance(Digest.SizeBytes);
        return this;
    }

    internal SnapshotWriter Add(AgentId agent) => Add(agent.Text);

    internal SnapshotWriter Add(CampaignId campaign) => Add(campaign.Text);

    internal SnapshotWriter Add(ActivityId activity) => Add(activity.Campaign).Add(activity.Index);

    internal SnapshotWriter Add(MemberKey key) => Add(key.Agent).Add(key.Incarnation.Sequence);

    internal SnapshotWriter Add(Resources amount) => Add(amount.MilliCores).Add(amount.MemoryBytes).Add(amount.Gpus);

    internal SnapshotWriter Add(IReadOnlyList<string> texts) => AddEach(texts, text => Add(text));

    /// <summary>Writes the number of some items, then each item.</summary>
    internal SnapshotWriter AddEach<T>(IEnumerable<T> items, Action<T> write)
    {
        IReadOnlyCollection<T> all = items as IReadOnlyCollection<T> ?? [.. items];
        Add(all.Count);
        foreach (T item in all)
        {
            write(item);
        }

        return this;
    }

    /// <summary>Writes the entries of a dictionary in the order of their keys, which must not be strings.</summary>
    internal SnapshotWriter AddSorted<TKey, TValue>(
        IEnumerable<KeyValuePair<TKey, TValue>> entries, Action<TKey, TValue> write)
        where TKey : struct, IComparable<TKey> =>
        AddEach(entries.OrderBy(entry => entry.Key), entry => write(entry.Key, entry.Value));

    /// <summary>
    /// Writes fields under their tags, which are positive, and leaves out those that have their defaults. So a field
    /// that is added later changes no stored bytes, and needs no place of its own in the format.
    /// </summary>
    internal SnapshotWriter AddTagged(params ReadOnlySpan<(int Tag, bool IsSet, Action Write)> fields)
    {
        foreach ((int tag, bool isSet, Action write) in fields)
        {
            if (isSet)
            {
                Add(tag);
                write();
            }
        }

        return Add(0);
    }

    /// <summary>Writes whether there is a value, then the value.</summary>
    internal SnapshotWriter AddOptional<T>(T? value, Action<T> write)
        where T : class
    {
        Add(value is not null);
        if (value is not null)
        {
            write(value);
        }

        return this;
    }
}
