using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>Which certificates are accepted, and the reasons for rejecting the others.</summary>
public sealed class CertificateTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public void The_authority_signs_for_an_agent_and_so_does_an_issuer_grant()
    {
        X509Certificate2 issuerGrant = _swarm.Grant("alice");
        CertificateVerdict direct = _swarm.Validate(_swarm.Issue(_swarm.AgentOf("hpc")));
        CertificateVerdict granted =
            _swarm.Validate(_swarm.Issue(_swarm.AgentOf("hpc"), by: issuerGrant), issuerGrant);

        Assert.Null(direct.Reason);
        Assert.Null(granted.Reason);
        Assert.Equal(_swarm.AgentOf("hpc"), direct.Who);
        Assert.Equal(["agent hpc", "issuer alice"], granted.Chain.Select(one => one.Who.ToString()));
        Assert.Equal(_swarm.Time.GetUtcNow(), direct.Chain[0].IssuedAt);
        Assert.Equal(_swarm.Time.GetUtcNow() + TimeSpan.FromDays(7), granted.Chain[0].NotAfter);
    }

    [Fact]
    public void Missing_and_foreign_certificates_are_refused()
    {
        using AuthorityFixture other = new();

        Assert.Contains("swarm ca join", _swarm.Validate(null).Reason!, StringComparison.Ordinal);
        string reason = _swarm.Validate(other.Issue(other.AgentOf("hpc"))).Reason!;
        Assert.Contains("of agent hpc was not issued by this swarm's authority", reason, StringComparison.Ordinal);
        Assert.Null(_swarm.Validate(other.Issue(other.AgentOf("hpc"))).Who);
    }

    [Fact]
    public void A_certificate_of_our_authority_that_names_another_swarm_is_refused()
    {
        Principal foreign = new(new string('0', Principal.SwarmLength), PrincipalKind.Agent, "hpc");

        Assert.Contains(
            "no valid name for this swarm", _swarm.Validate(_swarm.Issue(foreign)).Reason!, StringComparison.Ordinal);
    }

    [Fact]
    public void Expired_and_not_yet_valid_certificates_are_refused_with_the_cause()
    {
        X509Certificate2 shortly = _swarm.Issue(_swarm.AgentOf("hpc"), TimeSpan.FromHours(1));
        CertificateVerdict once = _swarm.Validate(shortly);
        _swarm.Time.Advance(TimeSpan.FromHours(2));
        X509Certificate2 later = _swarm.Issue(_swarm.AgentOf("hpc"), TimeSpan.FromHours(1));

        Assert.Contains("expired at 2026-05-01 13:00:00Z", _swarm.Validate(shortly).Reason!, StringComparison.Ordinal);
        Assert.Contains(
            "expired at 2026-05-01 13:00:00Z", _swarm.Trust.GetRejectionReason(once)!, StringComparison.Ordinal);

        using AuthorityFixture early = new();
        CertificateVerdict verdict = new ChainValidator(_swarm.Authority.Bundle, early.Time).Validate(later, []);
        Assert.Contains("synchronize the clocks", verdict.Reason!, StringComparison.Ordinal);
    }

    [Fact]
    public void An_expired_issuer_grant_invalidates_the_certificates_it_issued()
    {
        X509Certificate2 issuerGrant = _swarm.Grant("alice", TimeSpan.FromHours(1));
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("hpc"), by: issuerGrant);
        Assert.Null(_swarm.Validate(agent, issuerGrant).Reason);

        _swarm.Time.Advance(TimeSpan.FromHours(1) + TimeSpan.FromSeconds(1));

        Assert.Contains("expired", _swarm.Validate(agent, issuerGrant).Reason!, StringComparison.Ordinal);
        Assert.Throws<SwarmException>(() => _swarm.Issue(_swarm.AgentOf("late"), by: issuerGrant));
    }

    [Fact]
    public void A_revoked_name_is_refused_until_it_is_enrolled_again()
    {
        X509Certificate2 old = _swarm.Issue(_swarm.AgentOf("hpc"));
        CertificateVerdict once = _swarm.Validate(old);
        X509Certificate2 other = _swarm.Issue(_swarm.AgentOf("repository"));
        _swarm.Time.Advance(TimeSpan.FromSeconds(2));
        Authority.Revoke(_swarm.Ca, PrincipalKind.Agent, "hpc", "stolen", _swarm.Time);
        Reopen();
        _swarm.Time.Advance(TimeSpan.FromSeconds(2));

        Assert.Contains("of agent hpc was revoked", _swarm.Validate(old).Reason!, StringComparison.Ordinal);
        Assert.Contains("stolen", _swarm.Trust.GetRejectionReason(once)!, StringComparison.Ordinal);
        Assert.Null(_swarm.Validate(other).Reason);
        Assert.Null(_swarm.Validate(_swarm.Issue(_swarm.AgentOf("hpc"))).Reason);
    }

    [Fact]
    public void One_certificate_is_revoked_by_its_serial_number()
    {
        X509Certificate2 one = _swarm.Issue(_swarm.AgentOf("hpc"));
        X509Certificate2 two = _swarm.Issue(_swarm.AgentOf("hpc"));
        Authority.Revoke(_swarm.Ca, PrincipalKind.Agent, one.SerialNumber, "lost", _swarm.Time);
        Reopen();

        Assert.Contains("revoked", _swarm.Validate(one).Reason!, StringComparison.Ordinal);
        Assert.Null(_swarm.Validate(two).Reason);
        Assert.Throws<SwarmException>(
            () => Authority.Revoke(_swarm.Ca, PrincipalKind.Agent, "No Name", "x", _swarm.Time));
    }

    [Fact]
    public void Revoking_an_agent_revokes_its_issuer_grant_and_the_certificates_it_issued()
    {
        X509Certificate2 issuerGrant = _swarm.Grant("alice");
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("hpc"), by: issuerGrant);
        Authority.Revoke(_swarm.Ca, PrincipalKind.Agent, "alice", "stolen", _swarm.Time);
        Reopen();

        string reason = _swarm.Validate(agent, issuerGrant).Reason!;
        Assert.Contains("of issuer alice was revoked", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void An_agent_cannot_issue_and_an_issuer_grant_cannot_be_passed_on()
    {
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("mallory"));
        X509Certificate2 forged = Forge(agent, _swarm.AgentOf("alice"));
        Assert.NotNull(_swarm.Validate(forged, agent).Reason);

        X509Certificate2 issuerGrant = _swarm.Grant("mallory");
        Principal further = new(_swarm.Authority.Bundle.Swarm, PrincipalKind.Issuer, "mallory");
        X509Certificate2 second = Forge(issuerGrant, further, isAuthority: true);
        X509Certificate2 third = Forge(second, _swarm.AgentOf("alice"));
        Assert.NotNull(_swarm.Validate(third, second, issuerGrant).Reason);
        Assert.NotNull(_swarm.Validate(issuerGrant).Reason);
    }

    [Theory]
    [InlineData("email")]
    [InlineData("dns")]
    [InlineData("key")]
    [InlineData("none")]
    public void A_certificate_with_unexpected_alternative_names_is_refused(string kind)
    {
        X509Certificate2 issuerGrant = _swarm.Grant("mallory");
        SubjectAlternativeNameBuilder names = new();
        names.AddUri(new Uri(_swarm.AgentOf("mallory").Uri));
        switch (kind)
        {
            case "email": names.AddEmailAddress("alice@example.org"); break;
            case "dns": names.AddDnsName("alice"); break;
            case "key":
                names.AddUri(new Uri(CertificateNames.OfKey(_swarm.Authority.Bundle.Swarm, Digest.Of("alice"u8))));
                break;
        }

        X509Certificate2 forged = Forge(issuerGrant, _swarm.AgentOf("mallory"), names: names.Build());

        Assert.Contains(
            "no valid name for this swarm", _swarm.Validate(forged, issuerGrant).Reason!, StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_yields_only_its_key_and_must_be_self_signed()
    {
        using ECDsa key = CertificateKeys.New();
        using ECDsa big = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        byte[] request = CertificateKeys.Request(key);

        Assert.Equal(CertificateKeys.DigestOf(key), CertificateKeys.DigestOf(CertificateKeys.ReadRequest(request)));
        byte[] corrupt = [.. request];
        corrupt[^5] ^= 1;
        Assert.Throws<FormatException>(() => CertificateKeys.ReadRequest(corrupt));
        Assert.Throws<FormatException>(() => CertificateKeys.ReadRequest(request.AsSpan(0, 40)));
        Assert.Throws<FormatException>(() => CertificateKeys.ReadRequest(CertificateKeys.Request(big)));
        byte[] huge = new byte[CertificateKeys.MaxRequestBytes + 1];
        Assert.Throws<FormatException>(() => CertificateKeys.ReadRequest(huge));
    }

    private void Reopen()
    {
        _swarm.Authority.Dispose();
        _swarm.Authority = AuthorityFolder.Open(
            _swarm.Ca, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance, _swarm.Time);
    }

    // Signs a certificate with any key, bypassing the issuing rules.
    private static X509Certificate2 Forge(
        X509Certificate2 by, Principal who, bool isAuthority = false, X509Extension? names = null)
    {
        using ECDsa key = CertificateKeys.New();
        CertificateRequest request = new($"CN={who.Name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        Digest? named = isAuthority ? null : CertificateKeys.DigestOf(key);
        request.CertificateExtensions.Add(names ?? CertificateNames.Write(who, named, []));
        X509SignatureGenerator signer = X509SignatureGenerator.CreateForECDsa(by.GetECDsaPrivateKey()!);
        using X509Certificate2 bare = request.Create(
            by.SubjectName, signer, by.NotBefore, by.NotAfter, RandomNumberGenerator.GetBytes(8));
        return bare.CopyWithPrivateKey(key);
    }
}
