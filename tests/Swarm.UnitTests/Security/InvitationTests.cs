using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Cli.Output;
using Swarm.Cli.Setup;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

public sealed class InvitationTests : IDisposable
{
    private static readonly TimeSpan s_valid = TimeSpan.FromMinutes(15);

    private readonly AuthorityFixture _ca = new();
    private AgentIdentity _first = null!;

    [Theory]
    [InlineData(PrincipalKind.Agent, "agent new, issuer first")]
    [InlineData(PrincipalKind.Issuer, "agent new, issuer new")]
    [InlineData(PrincipalKind.User, "user new")]
    public async Task It_works_once_and_only_an_ordinary_host_depends_on_the_issuer(PrincipalKind kind, string chain)
    {
        Invitation invitation = await InviteAsync(kind);

        (EnrolmentResult reply, CertificateVerdict verdict) = await JoinAsync(invitation, "new");

        Assert.Equal(chain, string.Join(", ", verdict.Chain.Select(one => one.Who)));
        Assert.Equal(kind == PrincipalKind.User, verdict.Groups.Contains("sandboxed"));
        Assert.Equal(kind == PrincipalKind.Issuer, IdentityFolder.OfAgent(_ca.StateOf("new")).HasIssuerGrant);
        Assert.Equal(kind == PrincipalKind.Agent, reply.Certificates.Length > 0);
        await Assert.ThrowsAsync<SwarmException>(() => JoinAsync(invitation, "other"));
    }

    [Fact]
    public async Task The_issuer_cannot_open_or_change_the_parcel_and_deletes_it_at_its_expiry()
    {
        Invitation invitation = await InviteAsync(PrincipalKind.User);
        IssuanceStore store = _first.Issuer!.Issuances;
        byte[] parcel = Assert.Single(store.ReadTokens()).Parcel!;

        Assert.Throws<SwarmException>(() => new Invitation(invitation.Token).Open(parcel));
        Assert.Throws<SwarmException>(() => invitation.Open(parcel[..^1]));
        Assert.Throws<SwarmException>(() => invitation.Open(null));
        Assert.Equal("***", ExportRedactor.WithoutTokens(invitation.Text));

        _ca.Time.Advance(s_valid);
        await Assert.ThrowsAsync<SwarmException>(() => JoinAsync(invitation, "new"));
        await store.DeleteExpiredParcelsAsync(CancellationToken.None);
        Assert.Empty(await File.ReadAllTextAsync(Path.Combine(_first.Folder.Folder, "tokens.jsonl")));
    }

    [Fact]
    public async Task Its_wrapped_lines_are_joined_and_any_truncation_is_noticed()
    {
        string text = (await InviteAsync(PrincipalKind.Agent)).Text;
        Terminal terminal = new(TextWriter.Null, TextWriter.Null, false, false)
        {
            Input = new StringReader($"\uFEFF{text[..40]}\r\n  {text[40..80]}\n{text[80..]}\nnext command\n"),
        };

        Assert.Equal(text, await JoinCommand.ReadInvitationAsync(terminal, CancellationToken.None));
        Assert.All(Enumerable.Range(1, 20), cut => Assert.Throws<FormatException>(() => Invitation.Read(text[..^cut])));
    }

    [Fact]
    public async Task A_revocation_withdraws_it()
    {
        Invitation invitation = await InviteAsync(PrincipalKind.Issuer);
        _ca.Time.Advance(TimeSpan.FromSeconds(1));
        _ca.Authority.Revoke(new(PrincipalKind.Agent, "new", null, _ca.Time.GetUtcNow(), "sent to the wrong list"));
        _first.Trust.TryAdopt(_ca.Authority.TrustText);

        Assert.Contains(
            "revoked", (await Assert.ThrowsAsync<SwarmException>(() => JoinAsync(invitation, "new"))).Message);
    }

    [Fact]
    public async Task The_authority_of_another_swarm_signs_nothing()
    {
        using AuthorityFixture other = new();

        await Assert.ThrowsAsync<SwarmException>(() => InviteAsync(PrincipalKind.Issuer, other.Ca));
    }

    public void Dispose()
    {
        _first.Dispose();
        _ca.Dispose();
    }

    private async Task<Invitation> InviteAsync(PrincipalKind kind, string? authority = null)
    {
        _first = await _ca.EnrolAsync("first", PrincipalKind.Issuer);
        TokenRequest request = new(kind, "new", s_valid, TimeSpan.FromDays(90), "127.0.0.1:7411")
        {
            Groups = kind == PrincipalKind.User ? ["sandboxed"] : [],
        };
        Inviter inviter = new(_first.Folder.Folder, authority ?? _ca.Ca, _ca.Time);
        (string text, Digest hash, byte[] parcel) = await inviter.InviteAsync(request, [], CancellationToken.None);
        DateTimeOffset now = _ca.Time.GetUtcNow();
        await _first.Issuer!.Issuances.AddAsync(
            new IssuedToken(hash.ToString(), kind, "new", now + s_valid, s_valid) { MadeAt = now, Parcel = parcel },
            CancellationToken.None);
        return Invitation.Read($" {text}\r\n")!;
    }

    private async Task<(EnrolmentResult, CertificateVerdict)> JoinAsync(Invitation invitation, string host)
    {
        using EnrolmentKeys keys = new(IdentityFolder.OfAgent(_ca.StateOf(host)), false, NullLogger.Instance, _ca.Time);
        EnrolmentResult reply =
            await _first.Issuer!.EnrolAsync(invitation.Token.Secret, keys.Request("new"), CancellationToken.None);
        return (reply, keys.Save(reply, invitation.Token, invitation.Open(reply.Parcel)));
    }
}
