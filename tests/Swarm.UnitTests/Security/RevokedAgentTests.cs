using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A revoked agent can return only with a new token.</summary>
public sealed class RevokedAgentTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task Renewal_by_an_uninformed_issuer_does_not_lift_a_revocation()
    {
        AgentIdentity alice = await _swarm.EnrolAsync("alice", PrincipalKind.Issuer);
        using ECDsa key = CertificateKeys.New();
        EnrolmentToken token = EnrolmentToken.Parse(
            await EnrolmentAdmin.OfAgent(_swarm.StateOf("alice"), _swarm.Time)!.NewTokenAsync(
                NewTokenRequest(), default));
        CertificateVerdict first = Validate(await alice.Issuer!.EnrolAsync(token.Secret, Request(key), default));
        Assert.Null(first.Reason);

        _swarm.Time.Advance(TimeSpan.FromMinutes(1));
        Revoke("hpc");
        _swarm.Time.Advance(TimeSpan.FromMinutes(1));
        EnrolmentResult renewed = await alice.Issuer.RenewAsync(first, CertificateKeys.Request(key), default);

        Assert.Contains("revoked", Validate(renewed).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_old_token_cannot_be_reused_after_revocation()
    {
        EnrolmentToken old = EnrolmentToken.Parse(await TokenAsync());
        using CertificateIssuer issuer = _swarm.Authority.OpenIssuer();
        using ECDsa key = CertificateKeys.New();
        await issuer.EnrolAsync(old.Secret, Request(key), default);

        _swarm.Time.Advance(TimeSpan.FromMinutes(1));
        Revoke("hpc");
        _swarm.Time.Advance(TimeSpan.FromMinutes(1));

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => issuer.EnrolAsync(old.Secret, Request(key), default));
        Assert.Contains("revoked", refused.Message, StringComparison.Ordinal);
        EnrolmentToken next = EnrolmentToken.Parse(await TokenAsync());
        Assert.Null(Validate(await issuer.EnrolAsync(next.Secret, Request(key), default)).Reason);
    }

    private void Revoke(string name) => _swarm.Authority.Revoke(
        new Revocation(PrincipalKind.Agent, name, null, _swarm.Time.GetUtcNow(), "stolen"));

    private CertificateVerdict Validate(EnrolmentResult enrolled)
    {
        X509Certificate2Collection presented = [];
        presented.ImportFromPem(enrolled.Certificates);
        return _swarm.Trust.Validate(presented[0], [.. presented.Skip(1)]);
    }

    private static EnrolmentRequest Request(ECDsa key) => new("hpc", CertificateKeys.Request(key), null);

    private TokenRequest NewTokenRequest() => new(
        PrincipalKind.Agent, "hpc", TimeSpan.FromMinutes(15), TimeSpan.FromDays(1), _swarm.Ca);

    private Task<string> TokenAsync() =>
        EnrolmentAdmin.OfAuthority(_swarm.Ca, _swarm.Time).NewTokenAsync(NewTokenRequest(), default);
}
