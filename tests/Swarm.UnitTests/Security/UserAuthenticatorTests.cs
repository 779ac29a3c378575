using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Security.Users;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A campaign's owner is established only by a signature and a certificate from the CA.</summary>
public sealed class UserAuthenticatorTests : IDisposable
{
    private static readonly Digest s_body = Digest.Of("campaign"u8);

    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task The_signer_owns_the_campaign_with_the_groups_of_its_certificate()
    {
        UserAuthenticator authenticator = await CreateAuthenticatorAsync();
        OwnerProof proof = Prove(User("ann", "lab", "operator"), s_body);

        CampaignOwner ann = authenticator.Authenticate(proof, s_body);
        LogEntry.CampaignSubmitted read = authenticator.Check(Submitted(ann), Now);

        Assert.Equal(("ann", null), (ann.Name, ann.VerificationError));
        Assert.Equal(["lab", "operator"], ann.Groups);
        Assert.Null(read.Owner.VerificationError);
        Assert.Null(authenticator.GetRevocationReason(read.Graph.Id));
    }

    [Fact]
    public async Task Unsigned_ownership_claims_are_rejected()
    {
        UserAuthenticator authenticator = await CreateAuthenticatorAsync();
        CampaignOwner ann = authenticator.Authenticate(Prove(User("ann"), s_body), s_body);

        AssertError("is unsigned", ErrorOf(authenticator, CampaignOwner.Anonymous));
        AssertError("is unsigned", ErrorOf(authenticator, ann with { Proof = null }));
        AssertError("names bob as its owner", ErrorOf(authenticator, ann with { Name = "bob" }));
        AssertError("names ann as its owner", ErrorOf(authenticator, ann with { Groups = ["founder"] }));
        AssertError("signature of user ann is invalid",
            authenticator.Authenticate(ann.Proof!, Digest.Of("x"u8)).VerificationError);
        OwnerProof cut = ann.Proof! with { Signature = ann.Proof!.Signature[..63] };
        Assert.NotNull(authenticator.Authenticate(cut, s_body).VerificationError);
        OwnerProof garbage = ann.Proof with { Certificates = [new byte[] { 1, 2, 3 }] };
        AssertError("cannot be read", authenticator.Authenticate(garbage, s_body).VerificationError);
    }

    [Fact]
    public async Task Only_users_of_this_swarm_can_own_campaigns()
    {
        UserAuthenticator authenticator = await CreateAuthenticatorAsync();
        using AuthorityFixture other = new();
        X509Certificate2 foreign = other.Issue(new(other.Authority.Bundle.Swarm, PrincipalKind.User, "ann"));
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("hpc"));

        AssertError("not issued by this swarm's authority",
            authenticator.Authenticate(Prove(foreign, s_body), s_body).VerificationError);
        AssertError(
            "only users may own campaigns", authenticator.Authenticate(Prove(agent, s_body), s_body).VerificationError);
    }

    [Fact]
    public async Task Only_the_root_authority_can_grant_groups()
    {
        UserAuthenticator authenticator = await CreateAuthenticatorAsync();
        X509Certificate2 issuerGrant = _swarm.Grant("hpc");
        X509Certificate2 plain = _swarm.Issue(UserNamed("bob"), by: issuerGrant);
        X509Certificate2 withGroups = _swarm.Issue(UserNamed("bob"), by: issuerGrant, groups: "operator");

        Assert.Equal("bob", authenticator.Authenticate(Prove(plain, s_body, issuerGrant), s_body).Name);
        Assert.Contains(
            "swarm ca user",
            authenticator.Authenticate(Prove(withGroups, s_body, issuerGrant), s_body).VerificationError,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_expired_certificate_signs_nothing_new_but_earlier_campaigns_stay_valid()
    {
        UserAuthenticator authenticator = await CreateAuthenticatorAsync();
        X509Certificate2 ann = _swarm.Issue(UserNamed("ann"), TimeSpan.FromHours(1));
        CampaignOwner before = authenticator.Authenticate(Prove(ann, s_body), s_body);
        long accepted = Now;
        _swarm.Time.Advance(TimeSpan.FromHours(2));

        AssertError("expired at", authenticator.Authenticate(Prove(ann, s_body), s_body).VerificationError);
        Assert.Null(authenticator.Check(Submitted(before), accepted).Owner.VerificationError);
        AssertError("expired at", authenticator.Check(Submitted(before), Now).Owner.VerificationError);
    }

    [Fact]
    public async Task Revocation_blocks_new_and_accepted_campaigns()
    {
        AgentIdentity identity = await _swarm.EnrolAsync("hpc");
        UserAuthenticator authenticator = new(identity, NullLogger.Instance, _swarm.Time);
        CampaignOwner ann = authenticator.Authenticate(Prove(User("ann"), s_body), s_body);
        LogEntry.CampaignSubmitted accepted = authenticator.Check(Submitted(ann), Now);

        _swarm.Authority.Revoke(new Revocation(PrincipalKind.User, "ann", null, _swarm.Time.GetUtcNow(), "left"));
        Assert.True(identity.Trust.TryAdopt(_swarm.Authority.TrustText));

        AssertError("revoked", authenticator.Authenticate(ann.Proof!, s_body).VerificationError);
        AssertError("revoked", authenticator.GetRevocationReason(accepted.Graph.Id));
        AssertError("left", authenticator.Check(Submitted(ann), Now).Owner.VerificationError);
    }

    [Fact]
    public async Task A_call_signature_is_bound_to_its_method_and_time()
    {
        UserAuthenticator authenticator = await CreateAuthenticatorAsync();
        X509Certificate2 ann = User("ann");
        byte[] signature = Sign(ann, $"swarm-call-1\n/swarm.v1.Control/CancelCampaign\n{Now}");
        long then = Now;

        Assert.Equal(
            "ann",
            authenticator.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/CancelCampaign", then, signature).Name);
        Assert.NotNull(
            authenticator.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/RetryCampaign", then, signature)
                .VerificationError);
        Assert.NotNull(
            authenticator.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/CancelCampaign", then + 1, signature)
                .VerificationError);
        _swarm.Time.Advance(TimeSpan.FromMinutes(6));
        Assert.Contains(
            "clocks",
            authenticator.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/CancelCampaign", then, signature)
                .VerificationError,
            StringComparison.Ordinal);
    }

    private static void AssertError(string expected, string? error) =>
        Assert.Contains(expected, error, StringComparison.Ordinal);

    private long Now => (_swarm.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    private static string ErrorOf(UserAuthenticator authenticator, CampaignOwner owner) =>
        authenticator.Check(Submitted(owner), 1_777_636_800_000_000).Owner.VerificationError!;

    private static LogEntry.CampaignSubmitted Submitted(CampaignOwner owner) =>
        new(
            CampaignGraph.Create(
                CampaignId.Parse("c"), "c", [new ActivitySpec { Name = "a", Plugin = "noop" }], []),
            s_body)
        {
            Owner = owner,
        };

    private static OwnerProof Prove(X509Certificate2 user, Digest campaign, params X509Certificate2[] others) => new(
        [user.RawDataMemory, .. others.Select(other => other.RawDataMemory)],
        Sign(user, $"swarm-campaign-1\n{campaign}"));

    private static byte[] Sign(X509Certificate2 user, string statement)
    {
        using ECDsa key = user.GetECDsaPrivateKey()!;
        return key.SignData(Encoding.UTF8.GetBytes(statement), HashAlgorithmName.SHA256);
    }

    private async Task<UserAuthenticator> CreateAuthenticatorAsync() =>
        new(await _swarm.EnrolAsync("watcher"), NullLogger.Instance, _swarm.Time);

    private X509Certificate2 User(string name, params string[] groups) =>
        _swarm.Issue(UserNamed(name), groups: groups);

    private Principal UserNamed(string name) => new(_swarm.Authority.Bundle.Swarm, PrincipalKind.User, name);
}
