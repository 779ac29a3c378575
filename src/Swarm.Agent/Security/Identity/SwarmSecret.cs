using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Security.Identity;

/// <summary>
/// The swarm's shared secret: 32 random bytes in an owner-only file. It never appears on a command line, in a log or on
/// the wire; only proofs of it are sent.
/// </summary>
internal sealed class SwarmSecret
{
    /// <summary>The length of the secret in bytes.</summary>
    internal const int SizeBytes = 32;

    private readonly byte[] _bytes;

    internal SwarmSecret(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != SizeBytes)
        {
            throw new ArgumentException($"a secret has {SizeBytes} bytes, not {bytes.Length}", nameof(bytes));
        }

        _bytes = bytes.ToArray();
    }

    /// <summary>Loads the secret.</summary>
    /// <exception cref="SwarmException">
    /// The file is missing, accessible to other users, or has the wrong length.
    /// </exception>
    internal static SwarmSecret Load(string path)
    {
        if (!File.Exists(path))
        {
            throw Refuse($"there is no secret file '{path}': copy it from the agent that founded the swarm");
        }

        byte[] bytes = FileAt(path).ReadBytes();
        return bytes.Length == SizeBytes
            ? new SwarmSecret(bytes)
            : throw Refuse(
                $"the secret file '{path}' does not have exactly {SizeBytes} bytes: copy it again, byte for byte");
    }

    /// <summary>Loads the secret, generating it first if the file is missing.</summary>
    /// <exception cref="SwarmException">The file cannot be created or read.</exception>
    internal static SwarmSecret LoadOrCreate(string path, ILogger log)
    {
        if (!File.Exists(path))
        {
            FileAt(path).Create(RandomBytes.New(SizeBytes));
            Log.SecretCreated(log, path);
        }

        return Load(path);
    }

    /// <summary>The HMAC-SHA256 of a statement under the secret.</summary>
    internal byte[] Prove(ReadOnlySpan<byte> statement) => HMACSHA256.HashData(_bytes, statement);

    /// <summary>Verifies a proof in constant time.</summary>
    internal bool Accepts(ReadOnlySpan<byte> proof, ReadOnlySpan<byte> statement) =>
        CryptographicOperations.FixedTimeEquals(Prove(statement), proof);

    /// <summary>Does not reveal the secret.</summary>
    public override string ToString() => "secret";

    private static OwnerOnlyFile FileAt(string path) => new(path, "the secret file");

    private static SwarmException Refuse(string message) => new(ErrorCode.PeerRefused, message);
}
