using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Hosting;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>How a host proves its issuer grant, and what outlives that grant.</summary>
public sealed class TrustedHostTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    [Fact]
    public async Task Only_the_holder_of_a_valid_grant_proves_it()
    {
        AgentIdentity hpc = await _swarm.EnrolAsync("hpc", PrincipalKind.Issuer);
        AgentIdentity edge = await _swarm.EnrolAsync("edge");
        string proof = GrantProof.Create(hpc, _swarm.Time);
        EnrolmentResult issued = await hpc.Issuer!.AdmitAsync(new("edge", edge.RequestRenewal(), null), default);

        Assert.Equal(LocalCertificate.PinOf(hpc), GrantProof.Verify(proof, "hpc", hpc.Verdict.Key, _swarm.Trust));
        Assert.Null(GrantProof.Verify(proof, "hpc", edge.Verdict.Key, _swarm.Trust));
        Assert.All(
            [
                GrantProof.Create(edge, _swarm.Time), proof, issued.Certificates,
                File.ReadAllText(edge.Folder.CertificateFile),
            ],
            other => Assert.Null(GrantProof.Verify(other, "edge", edge.Verdict.Key, _swarm.Trust)));
        Revoke("hpc");
        Assert.Null(GrantProof.Verify(proof, "hpc", hpc.Verdict.Key, _swarm.Trust));
    }

    [Fact]
    public void Revoking_an_issuer_spares_only_the_listed_names_and_keys()
    {
        X509Certificate2 grant = _swarm.Grant("first");
        X509Certificate2 edge = Issue("edge");
        X509Certificate2[] others = [Issue("edge"), Issue("renamed"), Issue("first")];

        Revoke("first", Entry("edge", edge), Entry("other", others[1]), Entry("first", others[2]));

        Assert.True(BrokerUser.Of(_swarm.Validate(edge, grant)).IsValid(_swarm.Trust));
        Assert.All(others, other => Assert.Matches("was revoked", _swarm.Validate(other, grant).Reason));
        Revoke("edge");
        Assert.Matches("was revoked", _swarm.Validate(edge, grant).Reason);

        X509Certificate2 Issue(string name) => _swarm.Issue(_swarm.AgentOf(name), by: grant);
        static string Entry(string name, X509Certificate2 own) => $"{name} {CertificateKeys.DigestOf(own)}";
    }

    [Fact]
    public async Task With_automatic_replication_any_issuer_renews_what_the_lost_founder_issued()
    {
        AgentIdentity first = await _swarm.EnrolAsync("first", PrincipalKind.Issuer);
        byte[] request = (await _swarm.EnrolAsync("edge")).RequestRenewal();
        string old = (await first.Issuer!.AdmitAsync(new("edge", request, null), default)).Certificates;
        CertificateVerdict edge = _swarm.Trust.ValidateDespiteExpiry(old);
        Revoke("first", $"edge {edge.Key}");
        _swarm.Time.Advance(TimeSpan.FromDays(5));
        AgentIdentity hpc = await _swarm.EnrolAsync("hpc", PrincipalKind.Issuer);
        AgentOptions options = new() { Name = "hpc", State = _swarm.StateOf("hpc") };
        ReplicaDirectory directory = new(options);
        using CertificateIssuer issuer = hpc.Folder.OpenIssuer(
            hpc.Trust, new SwarmIssuance(options, null!, directory), NullLogger.Instance, _swarm.Time)!;

        await Assert.ThrowsAsync<SwarmException>(() => issuer.RenewAsync(edge, request, default));
        directory.Adopt(new() { AsOfMicros = 1, Planner = "first" });
        EnrolmentResult renewed = await issuer.RenewAsync(hpc.Trust.ValidateDespiteExpiry(old), request, default);

        Assert.Equal("hpc", _swarm.Trust.ValidateDespiteExpiry(renewed.Certificates).Chain[1].Who.Name);
    }

    public void Dispose() => _swarm.Dispose();

    private void Revoke(string name, params string[] spared) =>
        _swarm.Authority.Revoke(new(PrincipalKind.Agent, name, null, _swarm.Time.GetUtcNow(), "lost", spared));
}
