namespace Swarm.Agent.Platform;

/// <summary>Lists and optional values for compact binary formats, which need no serializer at run time.</summary>
internal static class BinaryFields
{
    /// <summary>Writes whether an optional value follows, and returns that.</summary>
    internal static bool WriteFlag(this BinaryWriter writer, bool isPresent)
    {
        writer.Write(isPresent);
        return isPresent;
    }

    internal static void WriteOptional(this BinaryWriter writer, string? text)
    {
        if (writer.WriteFlag(text is not null))
        {
            writer.Write(text!);
        }
    }

    internal static string? ReadOptional(this BinaryReader reader) => reader.ReadBoolean() ? reader.ReadString() : null;

    internal static void WriteSpan(this BinaryWriter writer, TimeSpan? span) => writer.Write(span?.Ticks ?? -1);

    internal static TimeSpan? ReadSpan(this BinaryReader reader) =>
        reader.ReadInt64() is >= 0 and long ticks ? new TimeSpan(ticks) : null;

    internal static void WriteDigest(this BinaryWriter writer, Digest? digest)
    {
        if (writer.WriteFlag(digest is not null))
        {
            writer.Write(digest!.Value.ToArray());
        }
    }

    internal static Digest? ReadDigest(this BinaryReader reader) =>
        reader.ReadBoolean() ? new Digest(reader.ReadBytes(Digest.SizeBytes)) : null;

    internal static void WriteList<T>(this BinaryWriter writer, IReadOnlyList<T> items, Action<T> write)
    {
        writer.Write(items.Count);
        for (int i = 0; i < items.Count; i++)
        {
            write(items[i]);
        }
    }

    internal static T[] ReadList<T>(this BinaryReader reader, Func<T> read)
    {
        T[] items = new T[reader.ReadInt32()];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = read();
        }

        return items;
    }

    internal static void WriteTexts(this BinaryWriter writer, IReadOnlyList<string> texts) =>
        writer.WriteList(texts, writer.Write);

    internal static string[] ReadTexts(this BinaryReader reader) => reader.ReadList(reader.ReadString);

    internal static void WritePairs(this BinaryWriter writer, IReadOnlyDictionary<string, string> pairs)
    {
        writer.Write(pairs.Count);
        foreach (KeyValuePair<string, string> pair in pairs)
        {
            writer.Write(pair.Key);
            writer.Write(pair.Value);
        }
    }

    internal static Dictionary<string, string> ReadPairs(this BinaryReader reader)
    {
        int count = reader.ReadInt32();
        Dictionary<string, string> pairs = new(count, StringComparer.Ordinal);
        for (int i = 0; i < count; i++)
        {
            pairs[reader.ReadString()] = reader.ReadString();
        }

        return pairs;
    }

    internal static void WriteUsage(this BinaryWriter writer, ProgramUsage usage)
    {
        writer.Write(usage.CpuMicros);
        writer.Write(usage.PeakMemoryBytes);
        writer.Write(usage.ReadBytes);
        writer.Write(usage.WrittenBytes);
    }

    internal static ProgramUsage ReadUsage(this BinaryReader reader) =>
        new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());

    /// <summary>Ends a message with bytes that may be absent.</summary>
    internal static void WriteLast(this BinaryWriter writer, byte[]? bytes)
    {
        if (bytes is not null)
        {
            writer.Write(bytes.Length);
            writer.Write(bytes);
        }
    }

    internal static byte[]? ReadLast(this BinaryReader reader) =>
        reader.BaseStream.Position == reader.BaseStream.Length ? null : reader.ReadBytes(reader.ReadInt32());
}
