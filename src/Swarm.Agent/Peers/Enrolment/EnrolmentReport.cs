using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>The result of an enrolment, for display.</summary>
/// <param name="Kind">The enrolled role.</param>
/// <param name="Name">The enrolled name.</param>
/// <param name="Title">The swarm's display name.</param>
/// <param name="Folder">The folder with the certificate.</param>
/// <param name="NotAfter">When the certificate expires.</param>
/// <param name="Place">The issuer: <c>host:port</c>, or the CA directory.</param>
public sealed record EnrolmentReport(
    PrincipalKind Kind, string Name, string Title, string Folder, DateTimeOffset NotAfter, string Place)
{
    /// <summary>The campaign that an inviter has signed to test this host; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Check { get; init; }
}
