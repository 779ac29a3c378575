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

namespace Swarm.UnitTests.Identity;

/// <summary>
/// The requester of an order is authenticated from the log alone, without trusting the agent that appended it.
/// </summary>
public sealed class LogTrustTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();
    private readonly OrderAuthenticator _trust;

    public LogTrustTests() => _trust = Founded(_swarm.Authority.TrustText);

    public void Dispose() => _swarm.Dispose();

    private long Now => (_swarm.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    [Fact]
    public void An_order_is_of_the_user_who_signed_it_with_the_groups_that_the_authority_gave()
    {
        LogEntry.MemberEvicted read = Read(Signed(User("ann", "operator"), "evict hpc"));

        Assert.Equal(("ann", null), (read.Requester.User.Name, read.Requester.User.VerificationError));
        Assert.True(read.Requester.User.IsInGroup(CampaignOwner.Operators));
    }

    [Fact]
    public void What_nobody_signed_or_somebody_for_something_else_is_doubted()
    {
        X509Certificate2 ann = User("ann", "operator");
        using AuthorityFixture other = new();
        X509Certificate2 stranger =
            other.Issue(new(other.Authority.Bundle.Swarm, PrincipalKind.User, "ann"), groups: "operator");
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("hpc"));

        Says("is unsigned", Requester.Local);
        Says("is unsigned", new Requester(new CampaignOwner("ann", ["operator"]), Now));
        Says("signature of user ann is invalid", Signed(ann, "pardon hpc"));
        Says("signature of user ann is invalid", Signed(ann, "evict hpc") with { AtMicros = Now - 1 });
        Says("not issued by this swarm's authority", Signed(stranger, "evict hpc"));
        Says("only users may give orders", Signed(agent, "evict hpc"));
    }

    [Fact]
    public void An_order_cannot_be_kept_for_later()
    {
        Requester old = Signed(User("ann", "operator"), "evict hpc");
        _swarm.Time.Advance(TimeSpan.FromMinutes(11));

        Says("ten minutes", old);
    }

    [Fact]
    public void Whoever_was_revoked_orders_nothing_once_the_log_says_so()
    {
        X509Certificate2 ann = User("ann", "operator");
        _swarm.Authority.Revoke(new Revocation(PrincipalKind.User, "ann", null, _swarm.Time.GetUtcNow(), "left"));
        Assert.Null(Read(Signed(ann, "evict hpc")).Requester.User.VerificationError);

        LogEntry.TrustListUpdated list = new(_swarm.Authority.TrustText);
        Assert.Null(Assert.IsType<LogEntry.TrustListUpdated>(_trust.Check(list, Now)).Problem);

        Says("was revoked", Signed(ann, "evict hpc"));
        Assert.NotNull(Assert.IsType<LogEntry.TrustListUpdated>(_trust.Check(list, Now)).Problem);
    }

    [Fact]
    public void Who_shows_the_authoritys_own_certificate_is_nobody()
    {
        X509Certificate2 ann = User("ann", "operator");
        OwnerProof proof = Signed(ann, "evict hpc").User.Proof!;
        byte[] authority = _swarm.Authority.Bundle.Roots[0].RawData;

        Says("authority's root", new Requester(
            CampaignOwner.Anonymous with { Proof = proof with { Certificates = [authority] } }, Now));
    }

    [Theory]
    [InlineData("""{"document":"","signatures":[]}""")]
    [InlineData("""{"document":"e30=","signatures":[null]}""")]
    [InlineData("""{"document":"bnVsbA==","signatures":["AA=="]}""")]
    [InlineData("""{"document":"eyJyb290cyI6W251bGxdLCJyZXZvY2F0aW9ucyI6W251bGxdfQ==","signatures":["AA=="]}""")]
    public void A_list_that_says_nothing_does_not_stand_and_harms_nobody(string list)
    {
        LogEntry read = _trust.Check(new LogEntry.TrustListUpdated(list), 0);

        Assert.NotNull(Assert.IsType<LogEntry.TrustListUpdated>(read).Problem);
        Assert.Null(Founded(list).Version);
    }

    [Fact]
    public void A_list_of_another_authority_does_not_stand()
    {
        using AuthorityFixture other = new();
        other.Authority.BeginRotation();

        LogEntry read = _trust.Check(new LogEntry.TrustListUpdated(other.Authority.TrustText), 0);

        Assert.NotNull(Assert.IsType<LogEntry.TrustListUpdated>(read).Problem);
        Assert.Equal(1, _trust.Version);
    }

    [Fact]
    public void A_swarm_without_an_authority_takes_its_agents_word()
    {
        OrderAuthenticator trust = Founded("");

        LogEntry read = trust.Check(new LogEntry.MemberCleared(AgentId.Parse("hpc")), Now);

        Assert.Equal(Requester.Local, Assert.IsType<LogEntry.MemberCleared>(read).Requester);
        Assert.Null(trust.Version);
    }

    private OrderAuthenticator Founded(string list)
    {
        OrderAuthenticator trust = new(NullLogger.Instance, _swarm.Time);
        AgentId founder = AgentId.Parse("a");
        trust.Check(
            new LogEntry.Founded(
                default, SwarmRules.Default, StandInSignatures.KeyOf(founder), "a:1",
                new Capabilities([], [], [], Resources.OneCore, 1000))
            { Trust = list },
            Now);
        return trust;
    }

    private X509Certificate2 User(string name, params string[] groups) =>
        _swarm.Issue(new(_swarm.Authority.Bundle.Swarm, PrincipalKind.User, name), groups: groups);

    private Requester Signed(X509Certificate2 user, string wish)
    {
        using ECDsa key = user.GetECDsaPrivateKey()!;
        byte[] signature = key.SignData(
            Encoding.UTF8.GetBytes($"swarm-order-1\n{wish}\n{Now.ToString(CultureInfo.InvariantCulture)}"),
            HashAlgorithmName.SHA256);
        return new Requester(
            CampaignOwner.Anonymous with { Proof = new OwnerProof([user.RawDataMemory], signature) }, Now);
    }

    private LogEntry.MemberEvicted Read(Requester asker) => Assert.IsType<LogEntry.MemberEvicted>(
        _trust.Check(new LogEntry.MemberEvicted(AgentId.Parse("hpc"), "") { Requester = asker }, Now));

    private void Says(string expected, Requester asker) =>
        Assert.Contains(expected, Read(asker).Requester.User.VerificationError, StringComparison.Ordinal);
}
