using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swarm.Agent.Identity;

/// <summary>
/// Seals datagrams with a key that only the two ends of a link know: nobody else can make or read one, and none counts
/// twice. A key is for one direction.
/// </summary>
internal sealed class DatagramSeal : IDisposable
{
    /// <summary>How long a key is.</summary>
    internal const int KeyBytes = 32;

    /// <summary>How much longer a datagram is than its message.</summary>
    internal const int AddedBytes = NumberBytes + TagBytes;

    private const int NumberBytes = sizeof(long);
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int WindowBits = 64;

    private readonly AesGcm _cipher;

    // Bit i: the number i below the highest one was heard.
    private ulong _heard;

    internal DatagramSeal(ReadOnlySpan<byte> key) => _cipher = new AesGcm(key, TagBytes);

    /// <summary>The highest number that was sealed or opened.</summary>
    internal long Number { get; private set; }

    /// <summary>Seals a message under the next number.</summary>
    internal byte[] Seal(ReadOnlySpan<byte> message)
    {
        byte[] datagram = new byte[message.Length + AddedBytes];
        BinaryPrimitives.WriteInt64BigEndian(datagram, ++Number);
        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(nonce, Number);
        _cipher.Encrypt(nonce, message, datagram.AsSpan(NumberBytes, message.Length), datagram.AsSpan(^TagBytes..));
        return datagram;
    }

    /// <summary>Opens a datagram; null when it is forged, was opened before, or is so old that nobody knows.</summary>
    internal byte[]? Open(ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length < AddedBytes)
        {
            return null;
        }

        long number = BinaryPrimitives.ReadInt64BigEndian(datagram);
        if (number <= 0 || Number - number >= WindowBits || (number <= Number && IsHeard(number)))
        {
            return null;
        }

        byte[] message = new byte[datagram.Length - AddedBytes];
        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(nonce, number);
        try
        {
            _cipher.Decrypt(nonce, datagram[NumberBytes..^TagBytes], datagram[^TagBytes..], message);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }

        Remember(number);
        return message;
    }

    /// <summary>Forgets the key.</summary>
    public void Dispose() => _cipher.Dispose();

    private bool IsHeard(long number) => (_heard >> (int)(Number - number) & 1) == 1;

    private void Remember(long number)
    {
        if (number > Number)
        {
            _heard = number - Number < WindowBits ? _heard << (int)(number - Number) : 0;
            Number = number;
        }

        _heard |= 1UL << (int)(Number - number);
    }

    private static void WriteNonce(Span<byte> nonce, long number)
    {
        nonce.Clear();
        BinaryPrimitives.WriteInt64BigEndian(nonce[^NumberBytes..], number);
    }
}
