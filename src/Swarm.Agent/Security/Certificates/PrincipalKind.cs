namespace Swarm.Agent.Security.Certificates;

/// <summary>The role of a certificate's subject.</summary>
public enum PrincipalKind
{
    /// <summary>An agent: a member of the swarm, a peer of others, a user of the broker.</summary>
    Agent,

    /// <summary>An agent's issuer grant, which may enrol others for a limited time.</summary>
    Issuer,

    /// <summary>A person or program that calls agents over the network.</summary>
    User,
}
