using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Administration;

/// <summary>The parameters of a new token.</summary>
/// <param name="Kind">The role it enrols; an issuer is an agent that can enrol others.</param>
/// <param name="Name">The name it is for; null for any free name.</param>
/// <param name="Valid">The token's validity.</param>
/// <param name="CertificateValid">The validity of the certificate or issuer grant that it yields.</param>
/// <param name="Place">The issuer: an agent's <c>host:port</c>, or the CA directory.</param>
public sealed record TokenRequest(
    PrincipalKind Kind, string? Name, TimeSpan Valid, TimeSpan CertificateValid, string Place)
{
    /// <summary>The maximum number of enrolments per token.</summary>
    public const int MaxUses = 1_000;

    /// <summary>How many enrolments it allows, each with its own name and key.</summary>
    public int Uses { get; init; } = 1;

    /// <summary>The groups of the enrolled user. Only the root CA can grant groups.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];
}
