namespace Swarm.Agent.Security.Ca;

/// <summary>The result of an enrolment.</summary>
/// <param name="Certificates">The certificate and its intermediates, in PEM.</param>
/// <param name="IssuerGrant">The issuer grant certificate in PEM; null if none was issued.</param>
/// <param name="Trust">The trust list, as <c>SignedTrust.Text</c>.</param>
internal sealed record EnrolmentResult(string Certificates, string? IssuerGrant, string Trust)
{
    /// <summary>The sealed parcel of an <see cref="Invitation"/>; null for a plain token.</summary>
    internal byte[]? Parcel { get; init; }
}
