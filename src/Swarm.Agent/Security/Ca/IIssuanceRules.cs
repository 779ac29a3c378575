namespace Swarm.Agent.Security.Ca;

/// <summary>What an issuer needs to know about its swarm, in which other issuers enrol agents too.</summary>
internal interface IIssuanceRules
{
    /// <summary>The key that the swarm has on record for an agent name; null if there is none.</summary>
    Digest? RegisteredKeyOf(string agent);

    /// <summary>Whether this issuer may renew the certificates of another agent's issuer grant.</summary>
    bool SharesIssuanceWith(string issuer);
}
