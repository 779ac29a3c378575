using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Blobs;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Peers;
using Swarm.Model;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Xunit;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.IntegrationTests.Security;

/// <summary>
/// Peers from outside the swarm are rejected with a reason on both sides, over real Kestrel, TLS and HTTP/2.
/// </summary>
public sealed class PeerTlsTests : TlsTestBase
{
    private const int CallerRefused = 1716;
    private const int CallerLeft = 1717;
    private const int LinkRefused = 1302;
    private const int LinkEnded = 1308;
    private const int LinkBroken = 1301;

    private readonly RecordedLog _log = new();

    [Fact]
    public async Task A_caller_without_a_certificate_is_refused_and_told_how_to_enrol()
    {
        await using PeerNode alice = await AliceAsync();
        using AgentChannel channel = new(
            new Uri($"https://{alice.Endpoint}"),
            new AgentChannelOptions { ValidateServer = ServerCertificateValidator.PinFirst().Accepts });

        RpcException[] refused =
        [
            await Assert.ThrowsAsync<RpcException>(
                async () => await channel.Peer().EnterAsync(new EnterRequest(), cancellationToken: Ct)),
            await Assert.ThrowsAsync<RpcException>(
                async () => await channel.Peer().RenewAsync(new RenewRequest(), cancellationToken: Ct)),
        ];

        Assert.All(refused, one => Assert.Equal(StatusCode.Unauthenticated, one.StatusCode));
        Assert.All(refused, one => Assert.Contains("swarm ca join", one.Status.Detail, StringComparison.Ordinal));
        using HttpClient web = new(new SocketsHttpHandler
        {
            SslOptions = new() { RemoteCertificateValidationCallback = ServerCertificateValidator.PinFirst().Accepts },
        });
        using HttpResponseMessage content = await web.GetAsync(
            new Uri($"https://{alice.Endpoint}{BlobService.PathOf(Digest.Of("x"u8))}"), Ct);
        Assert.Equal(HttpStatusCode.Unauthorized, content.StatusCode);
        Assert.Contains("swarm ca join", await content.Content.ReadAsStringAsync(Ct), StringComparison.Ordinal);
        using HostileLink link = new(alice.Endpoint, null);
        Assert.Contains(
            "swarm ca join", await link.SendAsync([new PeerFrame()], Ct), StringComparison.Ordinal);
        Assert.Equal(3, _log.Of(CallerRefused).Count);
        Assert.All(
            _log.Of(CallerRefused),
            line => Assert.Contains("presented no certificate", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_address_of_an_issuer_in_a_callers_certificate_is_not_contacted()
    {
        await using PeerNode alice = await AliceAsync();
        using TcpListener issuer = new(IPAddress.Loopback, 0);
        issuer.Start();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=stranger", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509AuthorityInformationAccessExtension(null, [$"http://{issuer.LocalEndpoint}/ca.cer"]));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 issued = request.Create(
            new("CN=unknown"), X509SignatureGenerator.CreateForECDsa(key), now.AddHours(-1), now.AddHours(1), [1]);
        using X509Certificate2 stranger = issued.CopyWithPrivateKey(key);
        using AgentChannel channel = new(new Uri($"https://{alice.Endpoint}"), new AgentChannelOptions
        {
            Certificate = SslStreamCertificateContext.Create(stranger, [], offline: true),
            ValidateServer = ServerCertificateValidator.PinFirst().Accepts,
        });

        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await channel.Peer().EnterAsync(new EnterRequest(), cancellationToken: Ct));

        Assert.False(issuer.Pending());
        Assert.Contains("stranger", refused.Status.Detail, StringComparison.Ordinal);
    }

    // Found by fuzzing the port: an alert, application data and a handshake message other than ClientHello, as the
    // first record.
    [Theory]
    [InlineData("1503010002020a")]
    [InlineData("170303000161")]
    [InlineData("1603010004020000ff")]
    public async Task An_invalid_first_TLS_record_is_logged_and_the_server_continues(string bytes)
    {
        await using PeerNode alice = await AliceAsync();
        using (Socket socket = new(SocketType.Stream, ProtocolType.Tcp))
        {
            await socket.ConnectAsync(IPEndPoint.Parse(alice.Endpoint), Ct);
            await socket.SendAsync(Convert.FromHexString(bytes), Ct);
            socket.Shutdown(SocketShutdown.Send);
            await Until.HoldsAsync(() => _log.Of(CallerLeft).Count == 1, s_timeout, "it is seen to leave");
        }

        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        Assert.Equal(alice.Name, (await bob.Transport.JoinAsync(alice.Endpoint, Ct)).Host);
    }

    [Fact]
    public async Task Many_concurrent_anonymous_calls_are_refused_with_few_log_lines()
    {
        await using PeerNode alice = await AliceAsync();
        using AgentChannel channel = new(
            new Uri($"https://{alice.Endpoint}"),
            new AgentChannelOptions { ValidateServer = ServerCertificateValidator.PinFirst().Accepts });
        await channel.Peer().TrustAsync(new TrustList(), cancellationToken: Ct);

        StatusCode[] answers = await Task.WhenAll(Enumerable.Range(0, 500).Select(async _ =>
            (await Assert.ThrowsAsync<RpcException>(
                async () => await channel.Peer().EnterAsync(new EnterRequest(), cancellationToken: Ct))).StatusCode));

        Assert.All(answers, answer => Assert.Equal(StatusCode.Unauthenticated, answer));
        Assert.InRange(_log.Of(CallerRefused).Count, 1, 8);
    }

    [Fact]
    public async Task A_plaintext_connection_fails_and_is_logged()
    {
        await using PeerNode alice = await AliceAsync();
        using AgentChannel channel = new(new Uri($"http://{alice.Endpoint}"), new AgentChannelOptions());

        await Assert.ThrowsAsync<RpcException>(
            async () => await channel.Peer().EnterAsync(new EnterRequest(), cancellationToken: Ct));

        await WaitForLogAsync(_log, CallerLeft);
    }

    [Fact]
    public async Task A_peer_of_another_authority_is_refused_by_both_sides_and_both_log_why()
    {
        using TestAuthority foreign = new();
        await using PeerNode alice = await AliceAsync();
        RecordedLog log = new();
        await using PeerNode eve = await PeerNode.StartAsync(await foreign.PeerAsync("eve"), log: log);

        // Eve rejects alice's certificate; if she accepts it anyway, alice rejects hers.
        SwarmException distrusted =
            await Assert.ThrowsAsync<RejectedServerException>(() => eve.Transport.JoinAsync(alice.Endpoint, Ct));
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            () => EnterWithoutValidationAsync(alice, eve.Identity.Credentials));
        Link(eve, alice);

        Assert.Equal(ErrorCode.PeerRefused, distrusted.Code);
        Assert.Contains(
            "of agent alice was not issued by this swarm's authority", distrusted.Message, StringComparison.Ordinal);
        Assert.Contains(
            "of agent eve was not issued by this swarm's authority", refused.Status.Detail, StringComparison.Ordinal);
        Assert.Contains("agent eve", Assert.Single(_log.Of(CallerRefused)), StringComparison.Ordinal);
        Assert.Contains("agent alice", await WaitForLogAsync(log, LinkRefused), StringComparison.Ordinal);
        await WaitForLogAsync(_log, CallerLeft);
    }

    [Fact]
    public async Task An_expired_certificate_is_refused_by_both_sides_and_both_logs_say_when()
    {
        ShiftedTime late = new() { By = TimeSpan.FromHours(2) };
        await using PeerNode alice = await AliceAsync(new() { Time = late });
        RecordedLog log = new();
        await using PeerNode bob = await PeerNode.StartAsync(
            await _swarm.PeerAsync("bob", new() { Valid = TimeSpan.FromHours(1) }), log: log);

        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(() => bob.Transport.JoinAsync(alice.Endpoint, Ct));
        Link(bob, alice);
        SwarmException other =
            await Assert.ThrowsAsync<RejectedServerException>(() => alice.Transport.JoinAsync(bob.Endpoint, Ct));

        Assert.Equal(ErrorCode.PeerRefused, refused.Code);
        Assert.Contains("certificate of agent bob expired at", refused.Message, StringComparison.Ordinal);
        Assert.Contains("swarm ca join", refused.Message, StringComparison.Ordinal);
        Assert.Contains("certificate of agent bob expired at", other.Message, StringComparison.Ordinal);
        Assert.Contains("expired at", await WaitForLogAsync(_log, CallerRefused), StringComparison.Ordinal);
        Assert.Contains("expired at", await WaitForLogAsync(log, LinkRefused), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_revoked_certificate_is_refused_by_both_sides_and_both_logs_say_so()
    {
        PeerIdentity stolen = await _swarm.PeerAsync("bob");
        _swarm.Revoke("bob");
        await using PeerNode alice = await AliceAsync();
        RecordedLog log = new();
        await using PeerNode bob = await PeerNode.StartAsync(stolen, log: log);

        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(() => bob.Transport.JoinAsync(alice.Endpoint, Ct));
        Link(bob, alice);
        SwarmException other =
            await Assert.ThrowsAsync<RejectedServerException>(() => alice.Transport.JoinAsync(bob.Endpoint, Ct));

        Assert.Contains("was revoked at", refused.Message, StringComparison.Ordinal);
        Assert.Contains("lost in a test", refused.Message, StringComparison.Ordinal);
        Assert.Contains("was revoked at", other.Message, StringComparison.Ordinal);
        Assert.Contains("revoked", await WaitForLogAsync(_log, CallerRefused), StringComparison.Ordinal);
        Assert.Contains("revoked", await WaitForLogAsync(log, LinkRefused), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_link_closes_when_its_peer_is_revoked_and_reopens_after_a_new_enrolment()
    {
        string state = _swarm.NewState();
        AgentIdentity credentials = await _swarm.EnrolAsync("bob", state);
        await using PeerNode alice = await AliceAsync();
        await using PeerNode bob = await PeerNode.StartAsync(new PeerIdentity(AgentId.Parse("bob"), credentials, null));
        Link(alice, bob);
        Link(bob, alice);
        await AssertDeliversAsync(bob, alice, 1);
        await AssertDeliversAsync(alice, bob, 1);

        _swarm.Revoke("bob");
        Assert.True(alice.Identity.Credentials.Trust.TryAdopt(_swarm.Authority.TrustText));
        alice.Identity.Credentials.Callers.CancelInvalid();

        await Until.HoldsAsync(() => !alice.Transport.IsLinked(bob.Name), s_timeout, "alice lets go of bob");
        await Until.HoldsAsync(() => !bob.Transport.IsLinked(alice.Name), s_timeout, "bob is let go of");
        Assert.Contains("revoked", await WaitForLogAsync(_log, LinkEnded), StringComparison.Ordinal);
        Assert.Equal(LogLevel.Warning, _log.LastLevels[LinkEnded]);
        Assert.Contains("revoked", await WaitForLogAsync(_log, LinkBroken), StringComparison.Ordinal);
        Assert.Contains("revoked", await WaitForLogAsync(_log, LinkRefused), StringComparison.Ordinal);

        // A certificate issued in the same second as the revocation is revoked too.
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        await Until.HoldsAsync(() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() > now, s_timeout, "a second");
        await _swarm.EnrolAsync("bob", state);
        credentials.Refresh();

        await Until.HoldsAsync(() => alice.Transport.IsLinked(bob.Name), s_timeout, "alice links to bob again");
        await Until.HoldsAsync(() => bob.Transport.IsLinked(alice.Name), s_timeout, "bob links to alice again");
        await AssertDeliversAsync(bob, alice, 2);
    }

    [Fact]
    public async Task A_link_closes_when_its_peers_certificate_expires()
    {
        ShiftedTime clock = new();
        await using PeerNode alice = await AliceAsync(new() { Time = clock });
        await using PeerNode bob = await PeerNode.StartAsync(
            await _swarm.PeerAsync("bob", new() { Valid = TimeSpan.FromHours(1) }));
        Link(bob, alice);
        await AssertDeliversAsync(bob, alice, 1);

        clock.By = TimeSpan.FromHours(2);
        alice.Identity.Credentials.Callers.CancelInvalid();

        await Until.HoldsAsync(() => !bob.Transport.IsLinked(alice.Name), s_timeout, "bob is let go of");
        Assert.Contains("expired", await WaitForLogAsync(_log, LinkEnded), StringComparison.Ordinal);
        Assert.Equal(LogLevel.Information, _log.LastLevels[LinkEnded]);
    }

    [Fact]
    public async Task After_a_renewal_the_next_connection_presents_the_new_certificate()
    {
        ShiftedTime later = new() { By = TimeSpan.FromMinutes(4) };
        await using PeerNode alice = await AliceAsync(new() { IsIssuer = true, Time = later });
        string state = _swarm.NewState();
        AgentIdentity credentials = await _swarm.EnrolAsync("bob", state, new() { Valid = TimeSpan.FromHours(1) });
        await using PeerNode bob = await PeerNode.StartAsync(new PeerIdentity(AgentId.Parse("bob"), credentials, null));
        KnownPeer known = new(alice.Key, alice.Endpoint);
        DateTimeOffset before = credentials.NotAfter;

        credentials.Renew(await bob.Transport.RenewAsync(known, credentials.RequestRenewal(), Ct));

        Assert.InRange(credentials.NotAfter, before + later.By, before + later.By + s_timeout);
        Assert.Equal(["agent bob", "issuer alice"], credentials.Verdict.Chain.Select(one => one.Who.ToString()));
        Assert.Equal(alice.Name, (await bob.Transport.JoinAsync(alice.Endpoint, Ct)).Host);
        Assert.Equal(bob.Name, (await alice.Transport.JoinAsync(bob.Endpoint, Ct)).Host);
    }

    [Fact]
    public async Task After_a_renewal_running_downloads_finish_and_new_ones_present_the_new_certificate()
    {
        byte[] content = new byte[16 << 20];
        ShiftedTime clock = new() { By = TimeSpan.FromMinutes(4) };
        await using PeerNode alice = await PeerNode.StartAsync(
            await _swarm.PeerAsync("alice", new() { IsIssuer = true, Time = clock }),
            change: serving => serving with { OpenBlob = (_, _) => new MemoryStream(content) });
        await using PeerNode bob = await PeerNode.StartAsync(
            await _swarm.PeerAsync("bob", new() { Valid = TimeSpan.FromHours(1) }));
        AgentIdentity credentials = bob.Identity.Credentials;
        DataOffer offer = new(alice.Name, alice.Endpoint, 0, Digest.Of(content), 0);
        await using Stream running = await bob.Transport.OpenAsync(offer, 0, 0, Ct);
        await DownloadAsync();

        KnownPeer issuer = new(alice.Key, alice.Endpoint);
        credentials.Renew(await bob.Transport.RenewAsync(issuer, credentials.RequestRenewal(), Ct));
        clock.By = TimeSpan.FromMinutes(62);

        await DownloadAsync();
        await running.ReadExactlyAsync(new byte[content.Length], Ct);

        async Task DownloadAsync()
        {
            await using Stream stream = await bob.Transport.OpenAsync(offer, 0, 0, Ct);
            await stream.CopyToAsync(Stream.Null, Ct);
        }
    }

    [Fact]
    public async Task A_user_certificate_is_refused_on_the_peer_service()
    {
        await using PeerNode alice = await AliceAsync();
        IdentityFolder folder = IdentityFolder.OfAgent(_swarm.NewState());
        await Assert.ThrowsAsync<SwarmException>(
            () => _swarm.EnrolAsync("ann", Path.GetDirectoryName(folder.Folder), new() { Kind = PrincipalKind.User }));
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(folder.CertificateFile);
        using X509Certificate2 user = X509Certificate2.CreateFromPemFile(folder.CertificateFile, folder.KeyFile);
        using AgentChannel channel = new(new Uri($"https://{alice.Endpoint}"), new AgentChannelOptions
        {
            Certificate = SslStreamCertificateContext.Create(user, chain, offline: true),
            ValidateServer = ServerCertificateValidator.PinFirst().Accepts,
        });

        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await channel.Peer().EnterAsync(new EnterRequest(), cancellationToken: Ct));

        Assert.Equal(StatusCode.Unauthenticated, refused.StatusCode);
        Assert.Contains("user ann", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Peers_exchange_the_newer_trust_list_when_they_connect()
    {
        PeerIdentity before = await _swarm.PeerAsync("bob");
        await using PeerNode bob = await PeerNode.StartAsync(before);
        _swarm.Revoke("nobody");
        await using PeerNode alice = await AliceAsync();
        Assert.Equal((2, 1), (VersionOf(alice), VersionOf(bob)));

        await bob.Transport.JoinAsync(alice.Endpoint, Ct);
        Assert.Equal(2, VersionOf(bob));

        _swarm.Revoke("nobody");
        Assert.True(bob.Identity.Credentials.Trust.TryAdopt(_swarm.Authority.TrustText));
        await bob.Transport.ShareTrustAsync(new KnownPeer(alice.Key, alice.Endpoint), Ct);
        Assert.Equal(3, VersionOf(alice));
    }

    [Fact]
    public async Task A_link_shows_whether_its_peer_has_the_same_trust_list()
    {
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        await using PeerNode alice = await AliceAsync();
        Assert.False(bob.Transport.HasSameTrust(alice.Name));
        Link(bob, alice);
        await Until.HoldsAsync(() => bob.Transport.HasSameTrust(alice.Name), s_timeout, "a ping is answered");

        _swarm.Revoke("nobody");
        Assert.True(alice.Identity.Credentials.Trust.TryAdopt(_swarm.Authority.TrustText));
        bob.Routes.To("alice").InUse!.AskNow();

        await Until.HoldsAsync(() => !bob.Transport.HasSameTrust(alice.Name), s_timeout, "the change is seen");
        Assert.True(bob.Transport.IsLinked(alice.Name));
    }

    private static long VersionOf(PeerNode node) => node.Identity.Credentials.Trust.Bundle.Version;

    private async Task<PeerNode> AliceAsync(TestAuthority.EnrolmentSettings? how = null) =>
        await PeerNode.StartAsync(await _swarm.PeerAsync("alice", how), log: _log);

    private static void Link(PeerNode from, PeerNode to)
    {
        from.Transport.SetIncarnation(from.Key);
        from.Transport.Link([to.AsMember]);
    }

    private async Task AssertDeliversAsync(PeerNode from, PeerNode to, int number)
    {
        from.Transport.Send(to.Name, new PeerMessage.DataReply(number, null));
        AgentInput.Peer received = await to.NextAsync(Ct);
        Assert.Equal((from.Key, new PeerMessage.DataReply(number, null)), (received.From, received.Message));
    }

    private async Task EnterWithoutValidationAsync(PeerNode to, AgentIdentity identity)
    {
        using AgentChannel channel = new(
            new Uri($"https://{to.Endpoint}"),
            new AgentChannelOptions
            {
                Certificate = identity.Context,
                ValidateServer = ServerCertificateValidator.PinFirst().Accepts,
            });
        await channel.Peer().EnterAsync(new EnterRequest(), cancellationToken: Ct);
    }

    private static async Task<string> WaitForLogAsync(RecordedLog log, int id)
    {
        await Until.HoldsAsync(() => log.Of(id).Count > 0, s_timeout, $"event {id} is logged");
        return string.Join('\n', log.Of(id));
    }
}
