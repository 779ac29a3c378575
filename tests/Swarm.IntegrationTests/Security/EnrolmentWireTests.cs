using Google.Protobuf;
using Grpc.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.IntegrationTests.Peers;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Xunit;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.IntegrationTests.Security;

/// <summary>Enrolment over the network, with an operator's token or with the secret of a swarm without a CA.</summary>
public sealed class EnrolmentWireTests : TlsTestBase
{
    private const int EnrolmentRefused = 1305;

    private readonly RecordedLog _log = new();

    [Fact]
    public async Task An_agent_with_an_issuer_grant_redeems_a_token()
    {
        await using PeerNode alice = await IssuerAsync();
        string state = _swarm.NewState();

        EnrolmentReport done = await HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(await TokenAsync(alice, "bob"), "bob", state), TimeProvider.System, Ct);

        using AgentIdentity bob = _swarm.Load("bob", IdentityFolder.OfAgent(state), new());
        Assert.Equal(alice.Endpoint, done.Place);
        Assert.Equal(["agent bob", "issuer alice"], bob.Verdict.Chain.Select(one => one.Who.ToString()));
        await using PeerNode node = await PeerNode.StartAsync(new PeerIdentity(AgentId.Parse("bob"), bob, null));
        Assert.Equal(alice.Name, (await node.Transport.JoinAsync(alice.Endpoint, Ct)).Host);
        Assert.Equal([alice.Endpoint], new SeedFile(state).Read());
    }

    [Fact]
    public async Task The_issuer_is_recognized_at_another_address_which_becomes_the_seed()
    {
        await using PeerNode alice = await IssuerAsync();
        await using WideAreaLink tunnel = new(PeerAddress.Of(alice.Endpoint).Port);
        string state = _swarm.NewState();

        await HostEnrolment.JoinAsync(
            new(await TokenAsync(alice, "bob"), "bob", state) { Address = tunnel.Address }, TimeProvider.System, Ct);

        Assert.Equal([tunnel.Address], new SeedFile(state).Read());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_that_repeats_the_issuers_proof_is_not_sent_the_token(bool hasTokensAddress)
    {
        await using PeerNode alice = await IssuerAsync();
        string state = _swarm.NewState();
        await HostEnrolment.JoinAsync(new(await TokenAsync(alice, "eve"), "eve", state), TimeProvider.System, Ct);
        using AgentIdentity eve = _swarm.Load("eve", IdentityFolder.OfAgent(state), new());
        await using ImpostorServer member =
            await ImpostorServer.StartAsync(new(AgentId.Parse("eve"), eve, null), eve.Trust.Text);
        string token = await TokenAsync(alice, "bob");
        member.Proof = new TokenProof(Digest.Of(EnrolmentToken.Parse(token).Secret.Span))
            .Prove(alice.Identity.Credentials.Fingerprint);

        HostEnrolmentRequest request = hasTokensAddress
            ? new((EnrolmentToken.Parse(token) with { Place = member.Endpoint }).Text, "bob", _swarm.NewState())
            : new(token, "bob", _swarm.NewState()) { Address = member.Endpoint };

        await Assert.ThrowsAsync<SwarmException>(() => HostEnrolment.JoinAsync(request, TimeProvider.System, Ct));

        Assert.Equal(0, member.Enrolments);
    }

    [Fact]
    public async Task A_token_is_valid_once_and_a_bad_one_is_throttled_and_logged()
    {
        await using PeerNode alice = await IssuerAsync();
        string token = await TokenAsync(alice, "bob");
        await HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(token, "bob", _swarm.NewState()), TimeProvider.System, Ct);
        long began = TimeProvider.System.GetTimestamp();

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(token, "bob", _swarm.NewState()), TimeProvider.System, Ct));

        Assert.True(TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromSeconds(0.9));
        Assert.Equal(ErrorCode.PeerRefused, refused.Code);
        Assert.Contains("ask for a new one", refused.Message, StringComparison.Ordinal);
        Assert.Contains("bob", Assert.Single(_log.Of(EnrolmentRefused)), StringComparison.Ordinal);
        Assert.All(_log.Lines, line => Assert.DoesNotContain(token, line.Line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_token_is_not_sent_to_a_server_of_another_authority()
    {
        using TestAuthority foreign = new();
        await using PeerNode alice = await IssuerAsync();
        await using PeerNode eve = await PeerNode.StartAsync(
            await foreign.PeerAsync("eve", new() { IsIssuer = true }), log: _log);
        string good = await TokenAsync(alice, "bob");
        string redirected = (EnrolmentToken.Parse(good) with { Place = eve.Endpoint }).Text;

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(redirected, "bob", _swarm.NewState()), TimeProvider.System, Ct));

        Assert.Contains(
            "does not belong to the authority that the token names", refused.Message, StringComparison.Ordinal);
        Assert.Contains("--address", refused.Message, StringComparison.Ordinal);
        Assert.Empty(_log.Of(EnrolmentRefused));
        await HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(good, "bob", _swarm.NewState()), TimeProvider.System, Ct);
    }

    [Fact]
    public async Task The_token_is_not_sent_to_a_server_with_the_right_trust_list_and_a_foreign_certificate()
    {
        using TestAuthority foreign = new();
        await using PeerNode alice = await IssuerAsync();
        PeerIdentity eve = await foreign.PeerAsync("eve");
        await using ImpostorServer impostor = await ImpostorServer.StartAsync(eve, _swarm.Authority.TrustText);
        EnrolmentToken token = EnrolmentToken.Parse(await TokenAsync(alice, "bob"));

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => HostEnrolment.JoinAsync(
            new HostEnrolmentRequest((token with { Place = impostor.Endpoint }).Text, "bob", _swarm.NewState()),
            TimeProvider.System, Ct));

        Assert.Contains("not issued by this swarm's authority", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0, impostor.Enrolments);
    }

    [Fact]
    public async Task An_agent_without_an_issuer_grant_refuses_to_enrol()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        string token = await EnrolmentAdmin.OfAuthority(_swarm.Ca, TimeProvider.System).NewTokenAsync(
            new TokenRequest(
                PrincipalKind.Agent, "bob", TimeSpan.FromMinutes(1), TimeSpan.FromDays(1), alice.Endpoint), Ct);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(token, "bob", _swarm.NewState()), TimeProvider.System, Ct));

        Assert.Contains("one that has an issuer grant", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_secret_of_a_swarm_without_an_operator_enrols()
    {
        using TestAuthority selfSigned = new(isThrowaway: true);
        await using PeerNode alice = await FounderAsync(selfSigned);
        using EnrolmentKeys keys = new(IdentityFolder.OfAgent(selfSigned.NewState()), true, _log, TimeProvider.System);
        using EnrolmentClient caller = new(alice.Endpoint, new PeerOptions(), TimeProvider.System);

        EnrolmentResult enrolled =
            await caller.EnrolAsync(AgentId.Parse("bob"), selfSigned.Secret, keys.Request("bob"), Ct);

        CertificateVerdict bob = keys.Save(enrolled, EnrolmentValidator.AuthorityOf(enrolled));
        Assert.Equal("agent bob", $"{bob.Who}");
        Assert.NotNull(enrolled.IssuerGrant);
    }

    [Fact]
    public async Task A_wrong_secret_is_refused_with_the_remedy_by_both_sides()
    {
        using TestAuthority selfSigned = new(isThrowaway: true);
        await using PeerNode alice = await FounderAsync(selfSigned);
        SwarmSecret wrong = new(RandomBytes.New(SwarmSecret.SizeBytes));
        using EnrolmentKeys keys = new(IdentityFolder.OfAgent(selfSigned.NewState()), true, _log, TimeProvider.System);
        using EnrolmentClient caller = new(alice.Endpoint, new PeerOptions(), TimeProvider.System);

        SwarmException refused = await Assert.ThrowsAsync<RejectedServerException>(
            () => caller.EnrolAsync(AgentId.Parse("eve"), wrong, keys.Request("eve"), Ct));
        Assert.Contains("--secret-file", refused.Message, StringComparison.Ordinal);

        // A client that ignores the failed check and continues.
        using AgentChannel channel = Open(alice, out ServerCertificateValidator _);
        HelloReply hello = await channel.Peer().HelloAsync(NewHello("eve"), cancellationToken: Ct);
        EnrolRequest request = EnrolmentWire.Write(keys.Request("eve"));
        request.NonceB = hello.NonceB;
        request.ProofA = ByteString.CopyFrom(new byte[32]);
        RpcException denied = await Assert.ThrowsAsync<RpcException>(
            async () => await channel.Peer().EnrolAsync(request, cancellationToken: Ct));

        Assert.Equal(StatusCode.PermissionDenied, denied.StatusCode);
        Assert.Equal("402", denied.Trailers.GetValue(WireProtocol.CodeTrailer));
        Assert.Contains("eve", Assert.Single(_log.Of(EnrolmentRefused)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_proof_is_valid_once_for_its_name_and_its_connection()
    {
        using TestAuthority selfSigned = new(isThrowaway: true);
        await using PeerNode alice = await FounderAsync(selfSigned);
        using EnrolmentKeys keys = new(IdentityFolder.OfAgent(selfSigned.NewState()), true, _log, TimeProvider.System);
        using AgentChannel channel = Open(alice, out ServerCertificateValidator check);

        async Task<StatusCode> EnrolAsync(string name, Digest certificate, bool reflect, bool again)
        {
            HelloRequest request = NewHello("bob");
            HelloReply hello = await channel.Peer().HelloAsync(request, cancellationToken: Ct);
            SecretHandshake handshake = new(
                new Digest(request.NonceA.Span), new Digest(hello.NonceB.Span), certificate, AgentId.Parse("bob"),
                alice.Name);
            EnrolRequest enrol = EnrolmentWire.Write(keys.Request(name));
            enrol.NonceB = hello.NonceB;
            enrol.ProofA = reflect ? hello.ProofB : ByteString.CopyFrom(handshake.ProveEnter(selfSigned.Secret));
            try
            {
                await channel.Peer().EnrolAsync(enrol, cancellationToken: Ct);
                if (again)
                {
                    await channel.Peer().EnrolAsync(enrol, cancellationToken: Ct);
                }

                return StatusCode.OK;
            }
            catch (RpcException refused)
            {
                return refused.StatusCode;
            }
        }

        await channel.Peer().HelloAsync(NewHello("bob"), cancellationToken: Ct);
        Assert.Equal(StatusCode.OK, await EnrolAsync("bob", check.Fingerprint, reflect: false, again: false));
        Assert.Equal(
            [
                StatusCode.PermissionDenied, StatusCode.PermissionDenied, StatusCode.PermissionDenied,
                StatusCode.PermissionDenied,
            ],
            await Task.WhenAll(
                EnrolAsync("bob", check.Fingerprint, reflect: false, again: true),
                EnrolAsync("carol", check.Fingerprint, reflect: false, again: false),
                EnrolAsync("bob", check.Fingerprint, reflect: true, again: false),
                EnrolAsync("bob", Digest.Of("another connection"u8), reflect: false, again: false)));
    }

    [Fact]
    public async Task A_swarm_with_an_operator_accepts_no_secret()
    {
        await using PeerNode alice = await IssuerAsync();
        using EnrolmentKeys keys = new(IdentityFolder.OfAgent(_swarm.NewState()), true, _log, TimeProvider.System);
        using EnrolmentClient caller = new(alice.Endpoint, new PeerOptions(), TimeProvider.System);

        SwarmException refused = await Assert.ThrowsAsync<RejectedServerException>(
            () => caller.EnrolAsync(AgentId.Parse("bob"), _swarm.Secret, keys.Request("bob"), Ct));

        Assert.Contains("swarm ca join", refused.Message, StringComparison.Ordinal);
    }

    private static HelloRequest NewHello(string agent) => new()
    {
        NonceA = ByteString.CopyFrom(RandomBytes.New(32)),
        Agent = agent,
        Version = PeerVersion.Text,
        Protocol = PeerVersion.Protocol,
    };

    private static AgentChannel Open(PeerNode node, out ServerCertificateValidator check)
    {
        check = ServerCertificateValidator.PinFirst();
        return new AgentChannel(
            new Uri($"https://{node.Endpoint}"),
            new AgentChannelOptions { ValidateServer = check.Accepts });
    }

    private async Task<PeerNode> IssuerAsync() =>
        await PeerNode.StartAsync(await _swarm.PeerAsync("alice", new() { IsIssuer = true }), log: _log);

    private async Task<PeerNode> FounderAsync(TestAuthority selfSigned)
    {
        PeerIdentity alice = await selfSigned.PeerAsync("alice", new() { Secret = selfSigned.Secret });
        alice.Credentials.UseAuthority(selfSigned.Authority);
        return await PeerNode.StartAsync(alice, log: _log);
    }

    private Task<string> TokenAsync(PeerNode issuer, string name)
    {
        string state = Path.GetDirectoryName(issuer.Identity.Credentials.Folder.Folder)!;
        return EnrolmentAdmin.OfAgent(state, TimeProvider.System)!.NewTokenAsync(
            new TokenRequest(
                PrincipalKind.Agent, name, TimeSpan.FromMinutes(1), TimeSpan.FromDays(1), issuer.Endpoint), Ct);
    }
}
