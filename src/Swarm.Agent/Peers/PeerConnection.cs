using System.Net.Security;
using System.Net.Sockets;
using Grpc.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Blobs;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Primitives;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;
using MemberKey = Swarm.Core.Primitives.MemberKey;

namespace Swarm.Agent.Peers;

/// <summary>The mutual TLS connections to one peer, and the cached result of the handshake with it.</summary>
internal sealed class PeerConnection : IDisposable
{
    // Connections for calls do not follow the link back from a detour, and each occupies its forwarders.
    private static readonly TimeSpan s_callsLifetime = TimeSpan.FromMinutes(2);

    // On a slow link the answer to a ping waits behind the data.
    private static readonly TimeSpan s_bulkPingTimeout = TimeSpan.FromSeconds(20);

    private readonly PeerIdentity _identity;
    private readonly PeerOptions _options;
    private readonly TimeProvider _time;
    private readonly Uri _address;
    private readonly ServerCertificateValidator _validator;
    private readonly SemaphoreSlim _handshakeLock = new(1);
    private readonly List<Channels> _channels = [];
    private volatile Channels? _newest;
    private SslStreamCertificateContext? _channelCertificate;
    private PeerSession? _session;

    internal PeerConnection(
        string endpoint, AgentId? expected, PeerIdentity identity, PeerOptions options, TimeProvider time)
    {
        Endpoint = endpoint;
        _address = PeerAddress.Of(endpoint);
        _identity = identity;
        _options = options;
        _time = time;
        _validator = ServerCertificateValidator.OfMember(identity.Credentials.Trust, expected);
        RefreshChannel();
    }

    /// <summary>The peer's address, as <c>host:port</c>.</summary>
    internal string Endpoint { get; }

    /// <summary>How to reach the peer if its address does not work; null for a seed, whose name is unknown.</summary>
    internal PeerRoute? Route { get; init; }

    /// <summary>A recovery of the log that <see cref="EnterAsync"/> announces, with this agent's address.</summary>
    internal ReplicaSet? Recovery { get; init; }

    /// <summary>The gRPC client. It uses a new channel after this agent's certificate is renewed.</summary>
    internal Peer.PeerClient Client => new(_newest!.Calls.Invoker);

    /// <summary>The same on a connection of its own, for calls whose content would delay the others.</summary>
    internal Peer.PeerClient BulkClient => new(_newest!.Bulk.Value.Invoker);

    /// <summary>Performs the handshake, or returns its cached result.</summary>
    /// <exception cref="SwarmException">The peer is unreachable, refuses, or is not the expected agent.</exception>
    internal async Task<PeerSession> EnterAsync(CancellationToken cancellationToken)
    {
        await _handshakeLock.WaitAsync(cancellationToken);
        try
        {
            RefreshChannel();
            using ITimer? overdue = _session is null ? Route?.Expect() : null;
            return _session ??= await CompleteHandshakeAsync(
                await Client.EnterAsync(CallGreeting, WithDeadline(cancellationToken)), cancellationToken);
        }
        catch (RpcException late) when (late.StatusCode == StatusCode.DeadlineExceeded && Route?.InUse is not null)
        {
            // The peer answers on its link, so another connection is worth a try.
            throw Explain(new RpcException(new Status(StatusCode.Unavailable, late.Status.Detail)));
        }
        catch (RpcException e)
        {
            throw Explain(e);
        }
        finally
        {
            _handshakeLock.Release();
        }
    }

    /// <summary>Opens a link and performs the handshake on it.</summary>
    /// <exception cref="SwarmException">The peer is unreachable, refuses, or is not the expected agent.</exception>
    internal async Task<LinkConnection> LinkAsync(CancellationToken cancellationToken) => await LinkAsync(
        await LimitAsync(token => OpenAsync(Traffic.Messages, token), cancellationToken), cancellationToken);

    /// <summary>Opens a link on a connection, which it takes over.</summary>
    /// <exception cref="SwarmException">The peer is unreachable, refuses, or is not the expected agent.</exception>
    internal async Task<LinkConnection> LinkAsync(PathStream path, CancellationToken cancellationToken)
    {
        LinkConnection? link = null;
        try
        {
            return await LimitAsync(GreetAsync, cancellationToken);
        }
        catch (Exception failure)
        {
            // Any other failure is the peer's own answer.
            if (failure is SwarmException { Code: var code } && (link is null || code == ErrorCode.PeerUnreachable))
            {
                Route?.OnMisled(path.Way, _validator.Refusal ?? "the handshake fails");
            }

            await (link?.DisposeAsync() ?? path.DisposeAsync());
            throw;
        }

        async Task<LinkConnection> GreetAsync(CancellationToken token)
        {
            await RefreshAsync(token);
            link = await LinkConnection.OpenAsync(
                path, _address.IdnHost, _identity.Credentials.Context, _validator, token);
            EnterRequest greeting = new(Greeting) { Endpoint = _identity.Endpoint };
            await CompleteHandshakeAsync(await link.EnterAsync(greeting, token), token);
            return link;
        }
    }

    /// <summary>Opens a byte range of a blob; a length of 0 reads to the end.</summary>
    /// <exception cref="SwarmException">The peer is unreachable, refuses, or no longer has the blob.</exception>
    internal async Task<Stream> OpenBlobAsync(
        Digest digest, long offsetBytes, long lengthBytes, CancellationToken cancellationToken)
    {
        await EnterAsync(cancellationToken);
        try
        {
            using ITimer? overdue = Route?.Expect();
            return await _newest!.Blobs.OpenAsync(digest, offsetBytes, lengthBytes, Route, cancellationToken);
        }
        catch (RpcException e)
        {
            throw Explain(e);
        }
    }

    /// <summary>Exchanges trust lists, so that both sides have the newer one.</summary>
    /// <exception cref="SwarmException">The peer is unreachable or refuses.</exception>
    internal async Task ShareTrustAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RefreshAsync(cancellationToken);
            await ExchangeTrustAsync(cancellationToken);
        }
        catch (RpcException e)
        {
            throw Explain(e);
        }
    }

    /// <summary>Asks the peer to renew this agent's certificate.</summary>
    /// <exception cref="SwarmException">The peer is unreachable or cannot issue certificates.</exception>
    internal async Task<EnrolmentResult> RenewAsync(byte[] request, CancellationToken cancellationToken)
    {
        RenewRequest renew = new() { Request = Google.Protobuf.ByteString.CopyFrom(request) };
        try
        {
            await RefreshAsync(cancellationToken);
            return EnrolmentWire.Read(await Client.RenewAsync(renew, WithDeadline(cancellationToken)));
        }
        catch (RpcException e)
        {
            throw Explain(e);
        }
    }

    /// <summary>Asks the peer for the bids that it had as the proposer of an attempt.</summary>
    internal async Task<BidsReply> BidsAsync(BidsRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await RefreshAsync(cancellationToken);
            return await Client.BidsAsync(request, WithDeadline(cancellationToken));
        }
        catch (RpcException e)
        {
            throw Explain(e);
        }
    }

    /// <summary>Translates a failed call into a user-facing exception.</summary>
    internal SwarmException Explain(RpcException failed)
    {
        if (failed.StatusCode == StatusCode.Unauthenticated)
        {
            _session = null;
        }

        return _validator.Refusal is { } reason
            ? new RejectedServerException($"the server at {Endpoint} was rejected: {reason}", failed)
            : PeerErrors.Explain(Endpoint, failed);
    }

    public void Dispose()
    {
        _channels.ForEach(channel => channel.Dispose());
        _handshakeLock.Dispose();
    }

    private async Task<T> LimitAsync<T>(Func<CancellationToken, Task<T>> step, CancellationToken cancellationToken)
    {
        using LoadAwareTimeout timeout = new(_options.IntroductionLimit, _time, Environment.ProcessId);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            return await step(limit.Token);
        }
        catch (RpcException e)
        {
            throw Explain(e);
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException)
        {
            throw Explain(new RpcException(new Status(StatusCode.Unavailable, e.Message)));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Explain(new RpcException(new Status(StatusCode.Unavailable, "the connection timed out")));
        }
    }

    private CallOptions WithDeadline(CancellationToken cancellationToken) =>
        new(deadline: AgentChannel.DeadlineIn(_options.IntroductionLimit), cancellationToken: cancellationToken);

    // For calls without a handshake, which would otherwise present the certificate of the connection's first day.
    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await _handshakeLock.WaitAsync(cancellationToken);
        try
        {
            RefreshChannel();
        }
        finally
        {
            _handshakeLock.Release();
        }
    }

    // Opens new channels when either certificate changes. After our own renewal (every few weeks) the old ones stay
    // open until the next, so that running calls and downloads finish. If the peer's certificate became invalid, all
    // channels close and it must present a valid one.
    private void RefreshChannel()
    {
        SslStreamCertificateContext context = _identity.Credentials.Context;
        bool isPeerInvalid =
            _validator.Result is { } found && _identity.Credentials.Trust.GetRejectionReason(found) is not null;
        if (!ReferenceEquals(context, _channelCertificate) || isPeerInvalid)
        {
            if (isPeerInvalid)
            {
                _channels.ForEach(channel => channel.Dispose());
                _channels.Clear();
                _validator.Reset();
            }

            if (_channels is [var oldest, _])
            {
                oldest.Dispose();
                _channels.RemoveAt(0);
            }

            _channels.Add(_newest = new Channels(
                NewChannel(context, Traffic.Calls), new(() => NewChannel(context, Traffic.Data)), NewBlobs()));
            _channelCertificate = context;
            _session = null;
        }
    }

    private AgentChannel NewChannel(SslStreamCertificateContext context, Traffic traffic) => new(_address, new()
    {
        ConnectTimeout = _options.IntroductionLimit,
        Connect = async token => await OpenAsync(traffic, token),
        Lifetime = s_callsLifetime,
        PingDelay = _options.PingDelay,
        PingTimeout = traffic == Traffic.Data ? s_bulkPingTimeout : _options.PingLimit,
        Certificate = context,
        ValidateServer = _validator.Accepts,
        AdjustTls = OfflineChain.Apply,
    });

    private BlobClient NewBlobs() => new(_address, _options.IntroductionLimit, async cancellationToken =>
        await PeerDialer.SecureAsync(
            await OpenAsync(Traffic.Data, cancellationToken),
            _address.IdnHost,
            SslApplicationProtocol.Http11,
            _identity.Credentials.Context,
            _validator,
            cancellationToken));

    private Task<PathStream> OpenAsync(Traffic traffic, CancellationToken cancellationToken) => Route is null
        ? PathDialer.DirectAsync(_options.Dialer, Endpoint, cancellationToken)
        : Route.Routes.OpenAsync(Route.Peer, Endpoint, traffic, cancellationToken);

    private EnterRequest Greeting => new()
    {
        Version = PeerVersion.Text,
        Protocol = _identity.Protocols.Active,
        MaxProtocol = _identity.Protocols.Highest,
    };

    private EnterRequest CallGreeting =>
        Recovery is null ? Greeting : new(Greeting) { Endpoint = _identity.Endpoint, Recovery = Recovery };

    private async Task<PeerSession> CompleteHandshakeAsync(EnterReply entered, CancellationToken cancellationToken)
    {
        CertificateVerdict host = _validator.Result!;
        if (_identity.Protocols.GetMismatch(host.Who!.Name, entered.Version, entered.Protocol, entered.MaxProtocol)
            is { } reason)
        {
            throw Refuse(reason);
        }

        if (entered.TrustVersion != _identity.Credentials.Trust.Bundle.Version)
        {
            await ExchangeTrustAsync(cancellationToken);
        }

        return new PeerSession(Read(CallerAuthenticator.AgentOf(host), entered), host);
    }

    private async Task ExchangeTrustAsync(CancellationToken cancellationToken)
    {
        TrustStore trust = _identity.Credentials.Trust;
        TrustList theirs =
            await Client.TrustAsync(new TrustList { Text = trust.Text }, WithDeadline(cancellationToken));
        trust.TryAdopt(theirs.Text);
    }

    private PeerWelcome Read(AgentId host, EnterReply entered)
    {
        try
        {
            KnownPeer[] members = [.. entered.Members.Select(Read)];
            string? token = entered.BrokerToken.Length == 0 ? null : entered.BrokerToken;
            return new PeerWelcome(
                host, ModelCodec.Decode(entered.Swarm), entered.BrokerUrl, token, entered.Log, members)
            {
                BrokerHost = entered.BrokerHost.Length == 0 ? null : AgentId.Parse(entered.BrokerHost),
                Replicas = entered.Replicas,
                RunsReplica = entered.RunsReplica,
                Snapshots = entered.Checkpoints,
            };
        }
        catch (FormatException e)
        {
            throw Refuse(
                $"agent {host} at {Endpoint} sent a malformed handshake ({e.Message}): update it or this agent");
        }
    }

    private static KnownPeer Read(KnownMember member) => new(
        new MemberKey(AgentId.Parse(member.Agent), new Incarnation(member.Incarnation)), member.Endpoint);

    private static SwarmException Refuse(string message) => new(ErrorCode.PeerRefused, message);

    /// <summary>The connection pools that present one certificate.</summary>
    private sealed record Channels(AgentChannel Calls, Lazy<AgentChannel> Bulk, BlobClient Blobs) : IDisposable
    {
        public void Dispose()
        {
            Calls.Dispose();
            Blobs.Dispose();
            if (Bulk.IsValueCreated)
            {
                Bulk.Value.Dispose();
            }
        }
    }
}
