using System.Security.Cryptography;
using System.Text;

namespace Swarm.Agent.Security.Certificates;

/// <summary>Encrypts data with AES-256-GCM, under a key that HKDF derives from a random secret and a purpose.</summary>
internal static class SealedBox
{
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeaderBytes = NonceBytes + TagBytes;

    /// <summary>Returns the nonce, the tag and the ciphertext. The secret must not be a password.</summary>
    internal static byte[] Seal(ReadOnlySpan<byte> secret, string purpose, ReadOnlySpan<byte> plain)
    {
        byte[] box = new byte[HeaderBytes + plain.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        using AesGcm cipher = new(Derive(secret, purpose), TagBytes);
        cipher.Encrypt(box.AsSpan(0, NonceBytes), plain, box.AsSpan(HeaderBytes), box.AsSpan(NonceBytes, TagBytes));
        return box;
    }

    /// <summary>The data; null if the secret or the purpose is wrong, or the box was changed.</summary>
    internal static byte[]? Open(ReadOnlySpan<byte> secret, string purpose, ReadOnlySpan<byte> box)
    {
        if (box.Length < HeaderBytes)
        {
            return null;
        }

        try
        {
            byte[] plain = new byte[box.Length - HeaderBytes];
            using AesGcm cipher = new(Derive(secret, purpose), TagBytes);
            cipher.Decrypt(box[..NonceBytes], box[HeaderBytes..], box[NonceBytes..HeaderBytes], plain);
            return plain;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>A key that reveals neither the secret nor the key of another purpose.</summary>
    internal static byte[] Derive(ReadOnlySpan<byte> secret, string purpose) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret.ToArray(), KeyBytes, info: Encoding.UTF8.GetBytes(purpose));
}
