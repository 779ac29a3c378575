using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Ca;

/// <summary>A short-lived enrolment token. It pins the CA, which prevents a man-in-the-middle attack.</summary>
/// <param name="Kind">The role it enrols.</param>
/// <param name="Name">The name it is for; null if the bearer may choose any free name.</param>
/// <param name="Authority">The fingerprint of the root certificate.</param>
/// <param name="Secret">Sixteen bytes; see <see cref="NewSecret"/>.</param>
/// <param name="Place">The issuer: <c>host:port</c>, or a local directory.</param>
internal sealed record EnrolmentToken(
    PrincipalKind Kind, string? Name, Digest Authority, ReadOnlyMemory<byte> Secret, string Place)
{
    /// <summary>The length of the secret in bytes.</summary>
    internal const int SecretBytes = 16;

    /// <summary>How every token begins.</summary>
    internal const string Prefix = "swarm-join-";

    private const byte Version = 1;
    private const int FixedBytes = 2 + Digest.SizeBytes + SecretBytes + 1;
    private const int MaxBytes = 1024;

    /// <summary>Whether the issuer is a local directory.</summary>
    internal bool IsFolder => Place.StartsWith('/');

    // A joiner of the previous release asks for a TokenProof only if the secret starts with this.
    private static ReadOnlySpan<byte> ProofMark => "prf"u8;

    /// <summary>The encoded token.</summary>
    internal string Text
    {
        get
        {
            byte[] name = Encoding.UTF8.GetBytes(Name ?? "");
            byte[] bytes =
            [
                Version, (byte)Kind, .. Authority.ToArray(), .. Secret.Span, (byte)name.Length, .. name,
                .. Encoding.UTF8.GetBytes(Place),
            ];
            return Prefix + Base64Url.EncodeToString(bytes);
        }
    }

    /// <summary>A secret of 104 random bits.</summary>
    internal static byte[] NewSecret() => SecretOf(RandomBytes.New(SecretBytes));

    /// <summary>The same from given random bytes.</summary>
    internal static byte[] SecretOf(ReadOnlySpan<byte> random) =>
        [.. ProofMark, .. random[..(SecretBytes - ProofMark.Length)]];

    /// <summary>Parses a token.</summary>
    /// <exception cref="FormatException">It is malformed or truncated.</exception>
    internal static EnrolmentToken Parse(string text) =>
        TryParse(text, out EnrolmentToken? read)
            ? read
            : throw new FormatException(
                $"The token is malformed or truncated. Tokens begin with '{Prefix}' and are printed by 'swarm ca "
                + "token'.");

    /// <summary>Parses a token; false if it is malformed or truncated.</summary>
    internal static bool TryParse(string text, [NotNullWhen(true)] out EnrolmentToken? token)
    {
        token = null;
        string trimmed = text.Trim();
        if (!trimmed.StartsWith(Prefix, StringComparison.Ordinal)
            || trimmed.Length > Prefix.Length + MaxBytes
            || !Base64Url.IsValid(trimmed.AsSpan(Prefix.Length)))
        {
            return false;
        }

        ReadOnlySpan<byte> bytes = Base64Url.DecodeFromChars(trimmed.AsSpan(Prefix.Length));
        if (bytes.Length < FixedBytes || bytes[0] != Version || !Enum.IsDefined((PrincipalKind)bytes[1])
            || bytes.Length <= FixedBytes + bytes[FixedBytes - 1])
        {
            return false;
        }

        string name = Encoding.UTF8.GetString(bytes.Slice(FixedBytes, bytes[FixedBytes - 1]));
        token = new EnrolmentToken(
            (PrincipalKind)bytes[1],
            name.Length == 0 ? null : name,
            new Digest(bytes.Slice(2, Digest.SizeBytes)),
            bytes.Slice(2 + Digest.SizeBytes, SecretBytes).ToArray(),
            Encoding.UTF8.GetString(bytes[(FixedBytes + name.Length)..]));
        return name.Length == 0 || AgentId.TryParse(name, out _);
    }

    /// <summary>Describes the token without its secret.</summary>
    public override string ToString() => $"token for {Principal.NameOf(Kind)} {Name ?? "(any)"} at {Place}";
}
