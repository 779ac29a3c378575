namespace Swarm.Agent.Security.Administration;

/// <summary>Public information about a CA or an issuer grant.</summary>
/// <param name="Folder">Its directory.</param>
/// <param name="Title">The swarm's display name.</param>
/// <param name="Swarm">The trust domain: 32 hexadecimal digits.</param>
/// <param name="Fingerprint">The hexadecimal digest of the newest root certificate.</param>
/// <param name="IsAuthority">True for the CA itself, false for an agent's issuer grant.</param>
/// <param name="IsRotating">Whether a key rotation is in progress.</param>
/// <param name="TrustVersion">The version of the trust list.</param>
/// <param name="NotAfter">When it can no longer issue certificates.</param>
public sealed record AuthorityReport(
    string Folder,
    string Title,
    string Swarm,
    string Fingerprint,
    bool IsAuthority,
    bool IsRotating,
    long TrustVersion,
    DateTimeOffset NotAfter);
