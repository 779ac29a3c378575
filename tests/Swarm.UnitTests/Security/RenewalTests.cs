using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A renewal that would not extend the certificate is refused.</summary>
public sealed class RenewalTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task A_renewal_without_a_later_expiry_is_refused_and_not_recorded()
    {
        AgentIdentity alice = await _swarm.EnrolAsync("alice", PrincipalKind.Issuer);
        _swarm.Time.Advance(TimeSpan.FromDays(1));

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => alice.Issuer!.RenewAsync(alice.Verdict, alice.RequestRenewal(), default));

        Assert.Contains("swarm ca token --issuer", refused.Message, StringComparison.Ordinal);
        Assert.Empty(EnrolmentAdmin.OfAgent(_swarm.StateOf("alice"), _swarm.Time)!.Certificates);
    }
}
