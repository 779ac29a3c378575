using System.Text.Json.Serialization;

namespace Swarm.Agent.Security.Ca;

/// <summary>What an inviter has signed for the invited, and the issuer in between must not read.</summary>
/// <param name="Certificate">A user's certificate or a host's issuer grant, in PEM; null for an ordinary host.</param>
/// <param name="Key">Its private key, in PEM.</param>
/// <param name="Check">The signed campaign that tests a new host; empty for a user.</param>
internal sealed record InvitationParcel(
    string? Certificate,
    string? Key,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[] Check)
{
    /// <summary>Omits the key.</summary>
    public override string ToString() => "parcel";
}
