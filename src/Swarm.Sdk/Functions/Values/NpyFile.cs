using System.Buffers.Binary;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Stores a numeric array in NumPy's format, which is its bytes after a short header.</summary>
internal static class NpyFile
{
    private const int PieceBytes = 1 << 20;
    private const int Alignment = 64;

    private static readonly Dictionary<Type, string> s_types = new()
    {
        [typeof(double)] = "<f8",
        [typeof(float)] = "<f4",
        [typeof(Half)] = "<f2",
        [typeof(long)] = "<i8",
        [typeof(int)] = "<i4",
        [typeof(short)] = "<i2",
        [typeof(sbyte)] = "|i1",
        [typeof(ulong)] = "<u8",
        [typeof(uint)] = "<u4",
        [typeof(ushort)] = "<u2",
        [typeof(byte)] = "|u1",
        [typeof(bool)] = "|b1",
    };

    private static readonly byte[] s_magic = [0x93, .. "NUMPY"u8, 1, 0];

    /// <summary>Whether a type is an array of numbers, of any rank.</summary>
    internal static bool Handles(Type type) => type.IsArray && s_types.ContainsKey(type.GetElementType()!);

    /// <summary>NumPy's name for a type of number; null for any other type.</summary>
    internal static string? CodeOf(Type type) => s_types.GetValueOrDefault(type);

    /// <summary>Passes the file's content on in pieces.</summary>
    internal static void Write(Array array, Action<ReadOnlySpan<byte>> append)
    {
        append(HeaderOf(array));
        ForEachPiece(array, piece => append(piece));
    }

    /// <exception cref="InvalidDataException">The file holds another array.</exception>
    internal static Array Read(string path, Type element, int[] shape)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        Array array = shape is not [int length] ? Array.CreateInstance(element, shape)
            : (Array)typeof(GC).GetMethod(nameof(GC.AllocateUninitializedArray))!.MakeGenericMethod(element)
                .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [length, false], null)!;
        byte[] expected = HeaderOf(array);
        byte[] header = new byte[expected.Length];
        file.ReadExactly(header);
        if (!header.AsSpan().SequenceEqual(expected))
        {
            throw new InvalidDataException($"'{path}' is not an array of {element.Name} with the expected shape");
        }

        HugePages.Advise(array, SizeOf(array));
        ForEachPiece(array, file.ReadExactly);
        return array;
    }

    /// <summary>Shows the memory of an array, which may be larger than a span.</summary>
    internal static void ForEachPiece(Array array, Action<Span<byte>> use)
    {
        long size = SizeOf(array);
        for (long at = 0; at < size; at += PieceBytes)
        {
            use(MemoryMarshal.CreateSpan(
                ref Unsafe.Add(ref MemoryMarshal.GetArrayDataReference(array), (nint)at),
                (int)Math.Min(PieceBytes, size - at)));
        }
    }

    private static long SizeOf(Array array) =>
        array.LongLength * (s_types[array.GetType().GetElementType()!][^1] - '0');

    private static byte[] HeaderOf(Array array)
    {
        string shape = string.Concat(Enumerable.Range(0, array.Rank)
            .Select(dimension => array.GetLength(dimension).ToString("0','", CultureInfo.InvariantCulture)));
        string text = $"{{'descr': '{s_types[array.GetType().GetElementType()!]}', 'fortran_order': False, "
            + $"'shape': ({shape})}}";
        int start = s_magic.Length + sizeof(ushort);
        text = text.PadRight(((start + text.Length) / Alignment * Alignment) + Alignment - start - 1) + "\n";
        byte[] header = [.. s_magic, 0, 0, .. Encoding.ASCII.GetBytes(text)];
        BinaryPrimitives.WriteUInt16LittleEndian(header.AsSpan(s_magic.Length), (ushort)text.Length);
        return header;
    }
}
