using System.Text;
using System.Text.Json;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Ca;

/// <summary>
/// A token with a sealed parcel. The token's secret and the parcel's key are both derived from the invitation's secret,
/// so the issuer, which keeps the parcel and is sent the token, cannot open it.
/// </summary>
/// <param name="fields">The fields of the token, but with the invitation's secret.</param>
internal sealed class Invitation(EnrolmentToken fields)
{
    // It begins like a token, so that whatever redacts those redacts it too.
    private const string Prefix = EnrolmentToken.Prefix + "invite-";
    private const int ChecksumLength = 6;

    internal string Text => WithChecksum(Prefix + fields.Text[EnrolmentToken.Prefix.Length..]);

    /// <summary>The token that is redeemed at the issuer.</summary>
    internal EnrolmentToken Token =>
        fields with { Secret = EnrolmentToken.SecretOf(SealedBox.Derive(fields.Secret.Span, Purpose("token"))) };

    /// <summary>Parses an invitation; null if the text does not begin like one.</summary>
    /// <exception cref="FormatException">It is malformed or truncated.</exception>
    internal static Invitation? Read(string text)
    {
        text = text.Trim();
        return !text.StartsWith(Prefix, StringComparison.Ordinal) ? null
            : !IsPartial(text)
                && EnrolmentToken.TryParse(EnrolmentToken.Prefix + text[Prefix.Length..^ChecksumLength], out var read)
                && HostPort.Read(read.Place) is not null
                ? new Invitation(read)
                : throw new FormatException("The invitation is malformed or truncated. Copy all of it again.");
    }

    /// <summary>Whether a text begins like an invitation, and does not end with its checksum.</summary>
    internal static bool IsPartial(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal) && text != WithChecksum(text[..^ChecksumLength]);

    internal byte[] Seal(InvitationParcel parcel) => SealedBox.Seal(
        fields.Secret.Span,
        Purpose("parcel"),
        JsonSerializer.SerializeToUtf8Bytes(parcel, IssuanceJson.Default.InvitationParcel));

    /// <exception cref="SwarmException">It was not sealed for this invitation.</exception>
    internal InvitationParcel Open(byte[]? parcel) =>
        SealedBox.Open(fields.Secret.Span, Purpose("parcel"), parcel) is { } plain
            ? JsonSerializer.Deserialize(plain, IssuanceJson.Default.InvitationParcel)!
            : throw new SwarmException(
                ErrorCode.PeerRefused,
                "the issuer's reply does not belong to this invitation: ask for a new one ('swarm invite')");

    private static string WithChecksum(string text) =>
        text + Digest.Of(Encoding.UTF8.GetBytes(text)).ToString()[^ChecksumLength..];

    private string Purpose(string part) => $"swarm-invitation-1 {part} {Principal.NameOf(fields.Kind)} {fields.Name}";
}
