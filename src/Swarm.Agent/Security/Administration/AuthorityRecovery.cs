using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Administration;

/// <summary>
/// Saves the CA's keys and its owner's name in the trust list, and restores them. That list is public, so the recovery
/// key is always generated, and is harder to guess than the keys that it protects.
/// </summary>
public static class AuthorityRecovery
{
    private const string Purpose = "swarm-authority-1";
    private const string Prefix = "swarm-recovery-";
    private const int KeyBytes = 20;
    private const int GroupLength = 5;

    /// <summary>Saves the CA, and returns the new recovery key, which is stored nowhere.</summary>
    /// <exception cref="SwarmException">There is no CA.</exception>
    public static string Save(string folder, string owner, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.OpenToChange(folder, NullLogger.Instance, time);
        byte[] secret = RandomBytes.New(KeyBytes);
        opened.Save(keys =>
        {
            string[] lines = [owner, .. keys.Select(key => Convert.ToBase64String(key.ExportPkcs8PrivateKey()))];
            return Convert.ToBase64String(
                SealedBox.Seal(secret, Purpose, Encoding.UTF8.GetBytes(string.Join('\n', lines))));
        });
        return Prefix
            + string.Join('-', Convert.ToHexStringLower(secret).Chunk(GroupLength).Select(group => new string(group)));
    }

    /// <summary>Whether a trust list holds a saved CA.</summary>
    public static bool IsIn(string list) => SignedTrust.TryParse(list)?.Bundle.Saved is not null;

    /// <summary>Restores the CA with the revocations of all its lists among these, and returns its owner.</summary>
    /// <exception cref="FormatException">The recovery key is malformed.</exception>
    /// <exception cref="SwarmException">It opens no list, or only an outdated key, or the folder is taken.</exception>
    public static string Restore(string folder, string recoveryKey, IEnumerable<string> lists, TimeProvider time)
    {
        byte[] secret = Parse(recoveryKey);
        SignedTrust[] found = [.. lists.Select(SignedTrust.TryParse).OfType<SignedTrust>()];
        string[] lines = found.Select(list => Open(list.Bundle.Saved, secret)).FirstOrDefault(one => one is not null)
            ?? throw new SwarmException(
                ErrorCode.NotAllowed,
                "this recovery key does not open the saved CA: check it for typing errors, and use the one that "
                + $"'swarm ca save' printed at {found.Max(list => list.Bundle.Saved?.At):u}");
        Dictionary<Digest, ECDsa> keys = lines.Skip(1).Select(Import).ToDictionary(CertificateKeys.DigestOf);
        try
        {
            Write(folder, found, keys);
        }
        finally
        {
            keys.Values.ToList().ForEach(key => key.Dispose());
        }

        Array.ForEach(found, list => Authority.Merge(folder, list.Text, time));
        return lines[0];
    }

    // Anybody can copy the ciphertext into a list of their own, so only a list that its keys have signed counts.
    private static void Write(string folder, SignedTrust[] lists, Dictionary<Digest, ECDsa> keys)
    {
        X509Certificate2[] roots = [.. lists.SelectMany(list => list.Bundle.Roots).Where(IsOwn)];
        if (lists.Where(list => list.IsSignedBy(roots)).MaxBy(list => list.Bundle.Version) is not { } newest
            || !newest.Bundle.Roots.All(IsOwn))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                "the CA's key was rotated after this copy was saved: use the recovery key of a later 'swarm ca save', "
                + "or a backup of the CA's folder");
        }

        AuthorityFolder.Restore(
            folder, newest, [.. newest.Bundle.Roots.Select(root => keys[CertificateKeys.DigestOf(root)])]);

        bool IsOwn(X509Certificate2 root) => keys.ContainsKey(CertificateKeys.DigestOf(root));
    }

    private static string[]? Open(SavedAuthority? saved, byte[] secret) =>
        saved?.Box is { } box && Base64.IsValid(box)
        && SealedBox.Open(secret, Purpose, Convert.FromBase64String(box)) is { } plain
            ? Encoding.UTF8.GetString(plain).Split('\n') : null;

    private static ECDsa Import(string line)
    {
        ECDsa key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(Convert.FromBase64String(line), out _);
        return key;
    }

    // It may have been typed from paper, or copied with its label.
    private static byte[] Parse(string recoveryKey)
    {
        string digits = string.Concat(recoveryKey.ToUpperInvariant().Split(Prefix.ToUpperInvariant())[^1]
            .Where(c => c != '-' && !char.IsWhiteSpace(c)));
        return digits.Length == 2 * KeyBytes && digits.All(char.IsAsciiHexDigit) ? Convert.FromHexString(digits)
            : throw new FormatException(
                $"That is not a recovery key. 'swarm ca save' printed it as '{Prefix}' and {2 * KeyBytes} "
                + "hexadecimal digits.");
    }
}
