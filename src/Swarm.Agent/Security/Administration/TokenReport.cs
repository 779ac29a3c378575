using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Administration;

/// <summary>An outstanding token, for display; the token cannot be derived from it.</summary>
/// <param name="Id">The first digits of its digest.</param>
/// <param name="Kind">The role it enrols.</param>
/// <param name="Name">The name it is for; empty for any free name.</param>
/// <param name="Until">When it expires.</param>
/// <param name="UsedFor">The names enrolled with it; empty if unused.</param>
public sealed record TokenReport(string Id, PrincipalKind Kind, string Name, DateTimeOffset Until, string UsedFor);
