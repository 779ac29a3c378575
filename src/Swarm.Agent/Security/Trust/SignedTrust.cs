using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;

namespace Swarm.Agent.Security.Trust;

/// <summary>
/// A trust list with the CA's signatures, as stored and gossiped. An agent that trusts one of the signing keys can
/// accept it from any source.
/// </summary>
internal sealed class SignedTrust
{
    /// <summary>The maximum length in characters.</summary>
    internal const int MaxLength = 4 * 1024 * 1024;

    // There are two signatures during a key rotation.
    private const int MaxSignatures = 4;

    private static readonly byte[] s_purpose = Encoding.UTF8.GetBytes("swarm trust\0");

    private readonly byte[] _document;
    private readonly IReadOnlyList<byte[]> _signatures;

    private SignedTrust(TrustBundle bundle, byte[] document, IReadOnlyList<byte[]> signatures)
    {
        Bundle = bundle;
        _document = document;
        _signatures = signatures;
        DigestPrefix = Digest.Of(document).Prefix;
    }

    internal TrustBundle Bundle { get; }

    /// <summary>The start of the list's digest, by which members see that their lists differ.</summary>
    internal ulong DigestPrefix { get; }

    /// <summary>The serialized form.</summary>
    internal string Text => JsonSerializer.Serialize(
        new Envelope(Convert.ToBase64String(_document), [.. _signatures.Select(Convert.ToBase64String)]),
        TrustJson.Default.Envelope);

    /// <summary>Signs a trust list with every key that an agent may still trust.</summary>
    internal static SignedTrust Sign(TrustBundle bundle, IEnumerable<ECDsa> keys)
    {
        byte[] document = TrustDocument.Write(bundle);
        byte[] statement = [.. s_purpose, .. document];
        return new SignedTrust(
            bundle, document, [.. keys.Select(key => key.SignData(statement, HashAlgorithmName.SHA256))]);
    }

    /// <summary>Parses a signed trust list without verifying the signatures.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    internal static SignedTrust Parse(string text)
    {
        try
        {
            Envelope? read =
                text.Length <= MaxLength ? JsonSerializer.Deserialize(text, TrustJson.Default.Envelope) : null;
            if (read is not { Document: not null, Signatures: { Length: <= MaxSignatures } signed }
                || signed.Contains(null))
            {
                throw new FormatException("it is too large or lacks a part");
            }

            byte[] document = Convert.FromBase64String(read.Document);
            byte[][] signatures = [.. signed.Select(one => Convert.FromBase64String(one!))];
            return new SignedTrust(TrustDocument.Read(document), document, signatures);
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new FormatException($"this is not a valid trust list ({e.Message})", e);
        }
    }

    /// <summary>The same, but null if it is malformed.</summary>
    internal static SignedTrust? TryParse(string text)
    {
        try
        {
            return Parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Whether one of these roots signed the list.</summary>
    internal bool IsSignedBy(IEnumerable<X509Certificate2> roots) => roots.Any(IsSignedBy);

    private bool IsSignedBy(X509Certificate2 root)
    {
        using ECDsa? key = root.GetECDsaPublicKey();
        byte[] statement = [.. s_purpose, .. _document];
        return key is not null
            && _signatures.Any(signature => key.VerifyData(statement, signature, HashAlgorithmName.SHA256));
    }

    internal sealed record Envelope(string? Document, string?[]? Signatures);
}
