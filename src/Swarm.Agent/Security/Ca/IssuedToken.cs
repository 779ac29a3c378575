using System.Text.Json.Serialization;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Ca;

/// <summary>The issuer's record of a token. Only the digest of the secret is stored.</summary>
/// <param name="Hash">The hexadecimal digest of the secret.</param>
/// <param name="Kind">The role it enrols.</param>
/// <param name="Name">The name it is for; null for any free name.</param>
/// <param name="Until">When the token expires.</param>
/// <param name="Valid">The validity of the certificates it yields.</param>
internal sealed record IssuedToken(
    string Hash, PrincipalKind Kind, string? Name, DateTimeOffset Until, TimeSpan Valid)
{
    /// <summary>When the token was created. It cannot enrol a name that was revoked later.</summary>
    public DateTimeOffset MadeAt { get; init; }

    /// <summary>The groups of the user that it enrols.</summary>
    public IReadOnlyList<string> Groups { get; set; } = [];

    /// <summary>The sealed parcel of an <see cref="Invitation"/>; null for a plain token.</summary>
    /// <remarks>The generated serializer would write null as an empty array.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? Parcel { get; init; }

    /// <summary>How many enrolments it allows.</summary>
    public int Uses { get; set; } = 1;

    /// <summary>The enrolments so far. The same key and name may retry, because the reply may have been lost.</summary>
    public IReadOnlyList<TokenBearer> Bearers { get; set; } = [];

    /// <summary>The <see cref="Hash"/> of a record that readmits an agent. No secret has it as its digest.</summary>
    internal static string ReadmissionOf(string agent) => $"readmit {agent}";
}
