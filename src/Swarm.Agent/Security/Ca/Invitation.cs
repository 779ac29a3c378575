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

    internal string Text => Prefix + fields.Text[EnrolmentToken.Prefix.Length..];

    /// <summary>The token that is redeemed at the issuer.</summary>
    internal EnrolmentToken Token =>
        fields with { Secret = EnrolmentToken.SecretOf(SealedBox.Derive(fields.Secret.Span, Purpose("token"))) };

    /// <summary>Parses an invitation; null if the text does not begin like one.</summary>
    /// <exception cref="FormatException">It is malformed or truncated.</exception>
    internal static Invitation? Read(string text) => !text.Trim().StartsWith(Prefix, StringComparison.Ordinal) ? null
        : EnrolmentToken.TryParse(EnrolmentToken.Prefix + text.Trim()[Prefix.Length..], out EnrolmentToken? read)
            && HostPort.Read(read.Place) is not null
            ? new Invitation(read)
            : throw new FormatException("The invitation is malformed or truncated. Copy its whole line again.");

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

    private string Purpose(string part) => $"swarm-invitation-1 {part} {Principal.NameOf(fields.Kind)} {fields.Name}";
}
