using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Security.Users;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>
/// The requester of a request is authenticated from the log alone, without trusting the agent that appended it.
/// </summary>
public sealed class RequestAuthenticatorTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();
    private readonly RequestAuthenticator _authenticator;

    public RequestAuthenticatorTests() => _authenticator = Founded(_swarm.Authority.TrustText);

    public void Dispose() => _swarm.Dispose();

    private long Now => (_swarm.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    [Fact]
    public void A_request_gets_the_user_and_groups_of_its_certificate()
    {
        LogEntry.MemberEvicted read = Read(Signed(User("ann", "operator"), "evict hpc"));

        Assert.Equal(("ann", null), (read.Requester.User.Name, read.Requester.User.VerificationError));
        Assert.True(read.Requester.User.IsInGroup(CampaignOwner.Operators));
    }

    [Fact]
    public void Unsigned_or_wrongly_signed_requests_are_unverified()
    {
        X509Certificate2 ann = User("ann", "operator");
        using AuthorityFixture other = new();
        X509Certificate2 foreign =
            other.Issue(new(other.Authority.Bundle.Swarm, PrincipalKind.User, "ann"), groups: "operator");
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("hpc"));

        AssertUnverified("is unsigned", Requester.Local);
        AssertUnverified("is unsigned", new Requester(new CampaignOwner("ann", ["operator"]), Now));
        AssertUnverified("signature of user ann is invalid", Signed(ann, "pardon hpc"));
        AssertUnverified("signature of user ann is invalid", Signed(ann, "evict hpc") with { AtMicros = Now - 1 });
        AssertUnverified("not issued by this swarm's authority", Signed(foreign, "evict hpc"));
        AssertUnverified("only users may make requests", Signed(agent, "evict hpc"));
    }

    [Fact]
    public void A_stale_request_is_unverified()
    {
        Requester old = Signed(User("ann", "operator"), "evict hpc");
        _swarm.Time.Advance(TimeSpan.FromMinutes(11));

        AssertUnverified("ten minutes", old);
    }

    [Fact]
    public void A_revocation_applies_once_it_is_in_the_log()
    {
        X509Certificate2 ann = User("ann", "operator");
        _swarm.Authority.Revoke(new Revocation(PrincipalKind.User, "ann", null, _swarm.Time.GetUtcNow(), "left"));
        Assert.Null(Read(Signed(ann, "evict hpc")).Requester.User.VerificationError);

        LogEntry.TrustListUpdated list = new(_swarm.Authority.TrustText);
        Assert.Null(Assert.IsType<LogEntry.TrustListUpdated>(_authenticator.Check(list, Now)).Problem);

        AssertUnverified("was revoked", Signed(ann, "evict hpc"));
        Assert.NotNull(Assert.IsType<LogEntry.TrustListUpdated>(_authenticator.Check(list, Now)).Problem);
    }

    [Fact]
    public void The_root_certificate_identifies_no_user()
    {
        X509Certificate2 ann = User("ann", "operator");
        OwnerProof proof = Signed(ann, "evict hpc").User.Proof!;
        byte[] authority = _swarm.Authority.Bundle.Roots[0].RawData;

        AssertUnverified("authority's root", new Requester(
            CampaignOwner.Anonymous with { Proof = proof with { Certificates = [authority] } }, Now));
    }

    [Theory]
    [InlineData("""{"document":"","signatures":[]}""")]
    [InlineData("""{"document":"e30=","signatures":[null]}""")]
    [InlineData("""{"document":"bnVsbA==","signatures":["AA=="]}""")]
    [InlineData("""{"document":"eyJyb290cyI6W251bGxdLCJyZXZvY2F0aW9ucyI6W251bGxdfQ==","signatures":["AA=="]}""")]
    public void A_malformed_trust_list_is_ignored(string list)
    {
        LogEntry read = _authenticator.Check(new LogEntry.TrustListUpdated(list), 0);

        Assert.NotNull(Assert.IsType<LogEntry.TrustListUpdated>(read).Problem);
        Assert.Null(Founded(list).Version);
    }

    [Fact]
    public void A_trust_list_of_another_authority_is_ignored()
    {
        using AuthorityFixture other = new();
        other.Authority.BeginRotation();

        LogEntry read = _authenticator.Check(new LogEntry.TrustListUpdated(other.Authority.TrustText), 0);

        Assert.NotNull(Assert.IsType<LogEntry.TrustListUpdated>(read).Problem);
        Assert.Equal(1, _authenticator.Version);
    }

    [Fact]
    public void A_swarm_without_an_authority_trusts_its_agents()
    {
        RequestAuthenticator authenticator = Founded("");

        LogEntry read = authenticator.Check(new LogEntry.MemberCleared(AgentId.Parse("hpc")), Now);

        Assert.Equal(Requester.Local, Assert.IsType<LogEntry.MemberCleared>(read).Requester);
        Assert.Null(authenticator.Version);
    }

    private RequestAuthenticator Founded(string list)
    {
        RequestAuthenticator authenticator = new(NullLogger.Instance, _swarm.Time);
        AgentId founder = AgentId.Parse("a");
        authenticator.Check(
            new LogEntry.Founded(
                default, SwarmRules.Default, FakeSignatures.KeyOf(founder), "a:1",
                new Capabilities([], [], [], Resources.OneCore, 1000))
            { Trust = list },
            Now);
        return authenticator;
    }

    private X509Certificate2 User(string name, params string[] groups) =>
        _swarm.Issue(new(_swarm.Authority.Bundle.Swarm, PrincipalKind.User, name), groups: groups);

    private Requester Signed(X509Certificate2 user, string request)
    {
        using ECDsa key = user.GetECDsaPrivateKey()!;
        byte[] signature = key.SignData(
            Encoding.UTF8.GetBytes($"swarm-order-1\n{request}\n{Now.ToString(CultureInfo.InvariantCulture)}"),
            HashAlgorithmName.SHA256);
        return new Requester(
            CampaignOwner.Anonymous with { Proof = new OwnerProof([user.RawDataMemory], signature) }, Now);
    }

    private LogEntry.MemberEvicted Read(Requester requester) => Assert.IsType<LogEntry.MemberEvicted>(
        _authenticator.Check(new LogEntry.MemberEvicted(AgentId.Parse("hpc"), "") { Requester = requester }, Now));

    private void AssertUnverified(string expected, Requester requester) =>
        Assert.Contains(expected, Read(requester).Requester.User.VerificationError, StringComparison.Ordinal);
}
