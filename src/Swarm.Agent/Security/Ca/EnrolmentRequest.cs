namespace Swarm.Agent.Security.Ca;

/// <summary>A request to enrol.</summary>
/// <param name="Name">The requested name.</param>
/// <param name="Request">A certificate signing request.</param>
/// <param name="IssuerGrantRequest">A signing request for an issuer grant key; null if none is wanted.</param>
internal sealed record EnrolmentRequest(string Name, byte[] Request, byte[]? IssuerGrantRequest);
