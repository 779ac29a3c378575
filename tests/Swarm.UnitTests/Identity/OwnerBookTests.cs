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

namespace Swarm.UnitTests.Identity;

/// <summary>A campaign's owner is established only by a signature and a certificate from the CA.</summary>
public sealed class OwnerBookTests : IDisposable
{
    private static readonly Digest s_body = Digest.Of("campaign"u8);

    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task A_user_owns_what_it_signed_with_the_groups_that_the_authority_gave()
    {
        UserAuthenticator book = await BookAsync();
        OwnerProof proof = Prove(User("ann", "lab", "operator"), s_body);

        CampaignOwner ann = book.Authenticate(proof, s_body);
        LogEntry.CampaignSubmitted read = book.Check(Submitted(ann), Now);

        Assert.Equal(("ann", null), (ann.Name, ann.VerificationError));
        Assert.Equal(["lab", "operator"], ann.Groups);
        Assert.Null(read.Owner.VerificationError);
        Assert.Null(book.GetRevocationReason(read.Graph.Id));
    }

    [Fact]
    public async Task What_is_said_and_not_signed_is_not_believed()
    {
        UserAuthenticator book = await BookAsync();
        CampaignOwner ann = book.Authenticate(Prove(User("ann"), s_body), s_body);

        Says("is unsigned", DoubtOf(book, CampaignOwner.Anonymous));
        Says("is unsigned", DoubtOf(book, ann with { Proof = null }));
        Says("names bob as its owner", DoubtOf(book, ann with { Name = "bob" }));
        Says("names ann as its owner", DoubtOf(book, ann with { Groups = ["founder"] }));
        Says("signature of user ann is invalid", book.Authenticate(ann.Proof!, Digest.Of("x"u8)).VerificationError);
        OwnerProof cut = ann.Proof! with { Signature = ann.Proof!.Signature[..63] };
        Assert.NotNull(book.Authenticate(cut, s_body).VerificationError);
        OwnerProof garbage = ann.Proof with { Certificates = [new byte[] { 1, 2, 3 }] };
        Says("cannot be read", book.Authenticate(garbage, s_body).VerificationError);
    }

    [Fact]
    public async Task Nobody_but_a_user_of_this_swarm_owns_anything()
    {
        UserAuthenticator book = await BookAsync();
        using AuthorityFixture other = new();
        X509Certificate2 stranger = other.Issue(new(other.Authority.Bundle.Swarm, PrincipalKind.User, "ann"));
        X509Certificate2 agent = _swarm.Issue(_swarm.AgentOf("hpc"));

        Says("not issued by this swarm's authority", book.Authenticate(Prove(stranger, s_body), s_body).VerificationError);
        Says("only users may own campaigns", book.Authenticate(Prove(agent, s_body), s_body).VerificationError);
    }

    [Fact]
    public async Task Groups_are_the_authoritys_to_give_and_no_delegations()
    {
        UserAuthenticator book = await BookAsync();
        X509Certificate2 delegation = _swarm.Delegate("hpc");
        X509Certificate2 plain = _swarm.Issue(UserNamed("bob"), by: delegation);
        X509Certificate2 proud = _swarm.Issue(UserNamed("bob"), by: delegation, groups: "operator");

        Assert.Equal("bob", book.Authenticate(Prove(plain, s_body, delegation), s_body).Name);
        Assert.Contains(
            "swarm ca user", book.Authenticate(Prove(proud, s_body, delegation), s_body).VerificationError,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_that_ran_out_signs_nothing_new_and_what_it_signed_before_stays()
    {
        UserAuthenticator book = await BookAsync();
        X509Certificate2 ann = _swarm.Issue(UserNamed("ann"), TimeSpan.FromHours(1));
        CampaignOwner before = book.Authenticate(Prove(ann, s_body), s_body);
        long accepted = Now;
        _swarm.Time.Advance(TimeSpan.FromHours(2));

        Says("expired at", book.Authenticate(Prove(ann, s_body), s_body).VerificationError);
        Assert.Null(book.Check(Submitted(before), accepted).Owner.VerificationError);
        Says("expired at", book.Check(Submitted(before), Now).Owner.VerificationError);
    }

    [Fact]
    public async Task Who_is_revoked_owns_nothing_new_and_what_was_accepted_is_not_run_any_more()
    {
        AgentIdentity identity = await _swarm.EnrolAsync("hpc");
        UserAuthenticator book = new(identity, NullLogger.Instance, _swarm.Time);
        CampaignOwner ann = book.Authenticate(Prove(User("ann"), s_body), s_body);
        LogEntry.CampaignSubmitted accepted = book.Check(Submitted(ann), Now);

        _swarm.Authority.Revoke(new Revocation(PrincipalKind.User, "ann", null, _swarm.Time.GetUtcNow(), "left"));
        Assert.True(identity.Trust.TryAdopt(_swarm.Authority.TrustText));

        Says("revoked", book.Authenticate(ann.Proof!, s_body).VerificationError);
        Says("revoked", book.GetRevocationReason(accepted.Graph.Id));
        Says("left", book.Check(Submitted(ann), Now).Owner.VerificationError);
    }

    [Fact]
    public async Task A_call_is_shown_by_a_signature_over_it_that_is_soon_too_old()
    {
        UserAuthenticator book = await BookAsync();
        X509Certificate2 ann = User("ann");
        byte[] signature = Sign(ann, $"swarm-call-1\n/swarm.v1.Control/CancelCampaign\n{Now}");
        long then = Now;

        Assert.Equal(
            "ann", book.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/CancelCampaign", then, signature).Name);
        Assert.NotNull(
            book.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/RetryCampaign", then, signature)
                .VerificationError);
        Assert.NotNull(
            book.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/CancelCampaign", then + 1, signature)
                .VerificationError);
        _swarm.Time.Advance(TimeSpan.FromMinutes(6));
        Assert.Contains(
            "clocks",
            book.Authenticate([ann.RawDataMemory], "/swarm.v1.Control/CancelCampaign", then, signature)
                .VerificationError,
            StringComparison.Ordinal);
    }

    private static void Says(string words, string? doubt) => Assert.Contains(words, doubt, StringComparison.Ordinal);

    private long Now => (_swarm.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    private static string DoubtOf(UserAuthenticator book, CampaignOwner owner) =>
        book.Check(Submitted(owner), 1_777_636_800_000_000).Owner.VerificationError!;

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

    private async Task<UserAuthenticator> BookAsync() =>
        new(await _swarm.EnrolAsync("watcher"), NullLogger.Instance, _swarm.Time);

    private X509Certificate2 User(string name, params string[] groups) =>
        _swarm.Issue(UserNamed(name), groups: groups);

    private Principal UserNamed(string name) => new(_swarm.Authority.Bundle.Swarm, PrincipalKind.User, name);
}
