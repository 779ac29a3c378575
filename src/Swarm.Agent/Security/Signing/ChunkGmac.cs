using System.Buffers.Binary;
using System.Security.Cryptography;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Security.Signing;

/// <summary>GMAC under a new key, which is several times as fast as SHA-256.</summary>
/// <remarks>A nonce is used again for the comparison, so the tags must never leave this process.</remarks>
internal sealed class ChunkGmac : IChunkMac
{
    private const int TagSizeBytes = 16;
    private const int NonceSizeBytes = 12;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(16);

    public UInt128 TagOf(int index, ReadOnlySpan<byte> chunk)
    {
        Span<byte> nonce = stackalloc byte[NonceSizeBytes];
        Span<byte> tag = stackalloc byte[TagSizeBytes];
        nonce.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(nonce, index);
        using AesGcm mac = new(_key, TagSizeBytes);
        mac.Encrypt(nonce, [], [], tag, chunk);
        return BinaryPrimitives.ReadUInt128LittleEndian(tag);
    }
}
