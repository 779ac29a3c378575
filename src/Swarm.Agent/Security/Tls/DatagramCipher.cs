using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swarm.Agent.Security.Tls;

/// <summary>
/// Authenticated encryption (AES-GCM) with replay protection for a link's datagrams. Each key is used in one direction
/// only.
/// </summary>
internal sealed class DatagramCipher : IDisposable
{
    internal const int KeyBytes = 32;

    /// <summary>The overhead per datagram.</summary>
    internal const int AddedBytes = NumberBytes + TagBytes;

    private const int NumberBytes = sizeof(long);
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int WindowBits = 64;

    private readonly AesGcm _cipher;

    // The replay window: bit i is set if the sequence number i below the highest was received.
    private ulong _received;

    internal DatagramCipher(ReadOnlySpan<byte> key) => _cipher = new AesGcm(key, TagBytes);

    /// <summary>The highest sequence number sent or received.</summary>
    internal long Number { get; private set; }

    /// <summary>Encrypts a message under the next sequence number.</summary>
    internal byte[] Seal(ReadOnlySpan<byte> message)
    {
        byte[] datagram = new byte[message.Length + AddedBytes];
        BinaryPrimitives.WriteInt64BigEndian(datagram, ++Number);
        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(nonce, Number);
        _cipher.Encrypt(nonce, message, datagram.AsSpan(NumberBytes, message.Length), datagram.AsSpan(^TagBytes..));
        return datagram;
    }

    /// <summary>Decrypts a datagram; null if it is forged, replayed or older than the replay window.</summary>
    internal byte[]? Open(ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length < AddedBytes)
        {
            return null;
        }

        long number = BinaryPrimitives.ReadInt64BigEndian(datagram);
        if (number <= 0 || Number - number >= WindowBits || (number <= Number && IsReceived(number)))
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

    public void Dispose() => _cipher.Dispose();

    private bool IsReceived(long number) => (_received >> (int)(Number - number) & 1) == 1;

    private void Remember(long number)
    {
        if (number > Number)
        {
            _received = number - Number < WindowBits ? _received << (int)(number - Number) : 0;
            Number = number;
        }

        _received |= 1UL << (int)(Number - number);
    }

    private static void WriteNonce(Span<byte> nonce, long number)
    {
        nonce.Clear();
        BinaryPrimitives.WriteInt64BigEndian(nonce[^NumberBytes..], number);
    }
}
