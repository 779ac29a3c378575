namespace Swarm.Agent.Security.Ca;

/// <summary>An enrolment made with a token.</summary>
/// <param name="Key">The hexadecimal digest of the key.</param>
/// <param name="Name">The requested name.</param>
internal sealed record TokenBearer(string Key, string Name);
