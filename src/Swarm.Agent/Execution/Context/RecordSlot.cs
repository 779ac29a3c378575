using System.Buffers.Binary;
using System.Numerics;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// A file that holds the record of one attempt after another, because creating one would slow short programs down. A
/// record is a list of sections, each with its length and checksum, up to a length of 0.
/// </summary>
/// <param name="staysOpen">Whether it may keep a descriptor.</param>
internal sealed class RecordSlot(string path, bool staysOpen) : IDisposable
{
    private const int HeaderBytes = 8;
    private const int KeptBytes = 64 << 10;

    // Room for the end of a run that has filled the disk.
    private const int SpareBytes = 4 << 10;

    private SafeFileHandle? _file;
    private int _length;
    private int _allocated;

    public void Dispose() => Interlocked.Exchange(ref _file, null)?.Dispose();

    /// <summary>Reads the intact sections. The next one is appended after them.</summary>
    internal List<BinaryReader> Read()
    {
        byte[] all = File.ReadAllBytes(path);
        List<BinaryReader> sections = [];
        for (_length = 0; all.Length - _length >= HeaderBytes;)
        {
            (int size, int start) = (BitConverter.ToInt32(all, _length), _length + HeaderBytes);
            if (size <= 0 || size > all.Length - start
                || ChecksumOf(all.AsSpan(start, size)) != BitConverter.ToUInt32(all, _length + sizeof(int)))
            {
                break;
            }

            sections.Add(new BinaryReader(new MemoryStream(all, start, size)));
            _length = start + size;
        }

        return sections;
    }

    /// <exception cref="IOException">The disk is full.</exception>
    internal void Append(Action<BinaryWriter> section)
    {
        MemoryStream stream = new();
        using BinaryWriter writer = new(stream);
        writer.Write(0L);
        section(writer);
        int end = (int)stream.Length;
        writer.Write(0);
        Span<byte> bytes = stream.GetBuffer().AsSpan(0, (int)stream.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes, end - HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[sizeof(int)..], ChecksumOf(bytes[HeaderBytes..end]));
        Write(bytes);
        _length += end;
    }

    /// <summary>Overwrites the record, which quotes the program's output and must not outlive its campaign.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    internal void Clear()
    {
        int length = Interlocked.Exchange(ref _length, 0);
        if (length > KeptBytes)
        {
            Dispose();
            _allocated = 0;
            File.Delete(path);
            return;
        }

        Write(new byte[length + sizeof(int)]);
    }

    /// <exception cref="IOException">The disk has failed.</exception>
    internal void Flush()
    {
        using OpenInode file = new(path);
        file.Sync();
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> bytes)
    {
        uint sum = uint.MaxValue;
        foreach (byte one in bytes)
        {
            sum = BitOperations.Crc32C(sum, one);
        }

        return sum;
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        _file ??= File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(_file, bytes, _length);
        if (_length == 0 && bytes.Length + SpareBytes > _allocated)
        {
            RandomAccess.Write(_file, new byte[2 * SpareBytes], bytes.Length);
            _allocated = bytes.Length + (2 * SpareBytes);
        }

        if (!staysOpen)
        {
            Dispose();
        }
    }
}
