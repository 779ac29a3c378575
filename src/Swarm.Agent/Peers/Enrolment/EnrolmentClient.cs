using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Requests a certificate from an agent. Before any credential is sent, the server must prove that it knows the
/// token or the secret.
/// </summary>
internal sealed class EnrolmentClient : IDisposable
{
    private static readonly TimeSpan s_dialTimeout = TimeSpan.FromSeconds(5);

    private readonly string _endpoint;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private readonly ServerCertificateValidator _validator = ServerCertificateValidator.PinFirst();
    private readonly AgentChannel _channel;
    private readonly Peer.PeerClient _client;

    /// <param name="through">A member that forwards the connection; null for none.</param>
    /// <param name="index">Which of the members with that endpoint it forwards to.</param>
    internal EnrolmentClient(
        string endpoint, PeerOptions options, TimeProvider time, string? through = null, byte index = 0)
    {
        Uri address = PeerAddress.Of(through ?? endpoint);
        _endpoint = through is null ? endpoint : $"{endpoint} (through {through})";
        _time = time;
        _timeout = options.IntroductionLimit;
        _channel = new AgentChannel(address, new AgentChannelOptions
        {
            ConnectTimeout = _timeout,
            ValidateServer = _validator.Accepts,
            AdjustTls = OfflineChain.Apply,
            Connect = async token =>
            {
                Stream open = await DialAsync(options.Dialer, address, token);
                return through is null ? open : await EnrolmentTunnel.EnterAsync(open, endpoint, index, token);
            },
        });
        _client = new Peer.PeerClient(_channel.Invoker);
    }

    /// <summary>Whether the server proves that it issued a token. It learns nothing with which to use one.</summary>
    /// <exception cref="SwarmException">The server is unreachable, or belongs to another CA.</exception>
    internal Task<bool> IsIssuerAsync(EnrolmentToken token, CancellationToken cancellationToken) =>
        TranslateErrorsAsync(async () =>
        {
            await RequireAuthorityAsync(token, cancellationToken);
            TokenProof proof = new(Digest.Of(token.Secret.Span));
            HelloReply reply = await _client.HelloAsync(
                new HelloRequest { TokenId = ByteString.CopyFrom(proof.Id) }, WithDeadline(cancellationToken));
            return proof.Accepts(reply.ProofB.Span, _validator.Fingerprint);
        });

    /// <summary>Enrols with a token.</summary>
    /// <exception cref="SwarmException">
    /// The server is unreachable or belongs to another CA, or the token is invalid.
    /// </exception>
    internal Task<EnrolmentResult> EnrolAsync(
        EnrolmentToken token, EnrolmentRequest request, CancellationToken cancellationToken) =>
        TranslateErrorsAsync(async () =>
        {
            if (!await IsIssuerAsync(token, cancellationToken))
            {
                throw Refuse(
                    $"the token has expired, or the agent at {_endpoint} did not issue it: ask for a new one ('swarm "
                    + "invite', or 'swarm ca token' at the founding agent, or at one that has an issuer grant)");
            }

            EnrolRequest wire = EnrolmentWire.Write(request);
            wire.Token = ByteString.CopyFrom(token.Secret.Span);
            return EnrolmentWire.Read(await _client.EnrolAsync(wire, WithDeadline(cancellationToken)));
        });

    /// <summary>Enrols with the swarm's secret.</summary>
    /// <exception cref="SwarmException">
    /// The server is unreachable, has another secret, or does not enrol by secret.
    /// </exception>
    internal Task<EnrolmentResult> EnrolAsync(
        AgentId self, SwarmSecret secret, EnrolmentRequest request, CancellationToken cancellationToken) =>
        TranslateErrorsAsync(async () =>
        {
            (HelloReply reply, SecretHandshake handshake) = await RequireSecretAsync(self, secret, cancellationToken);
            EnrolRequest wire = EnrolmentWire.Write(request);
            wire.NonceB = reply.NonceB;
            wire.ProofA = UnsafeByteOperations.UnsafeWrap(handshake.ProveEnter(secret));
            return EnrolmentWire.Read(await _client.EnrolAsync(wire, WithDeadline(cancellationToken)));
        });

    /// <summary>Asks to renew an expired certificate. The request holds no secret; validate the result.</summary>
    /// <exception cref="SwarmException">The server is unreachable, or refuses.</exception>
    internal Task<EnrolmentResult> ReadmitAsync(
        string expired, EnrolmentRequest request, CancellationToken cancellationToken) =>
        TranslateErrorsAsync(async () =>
        {
            EnrolRequest wire = EnrolmentWire.Write(request);
            wire.Expired = expired;
            return EnrolmentWire.Read(await _client.EnrolAsync(wire, WithDeadline(cancellationToken)));
        });

    public void Dispose() => _channel.Dispose();

    // A busy host's kernel still accepts, so a firewall need not cost the time that a slow handshake may take.
    private async Task<Stream> DialAsync(TcpDialer dialer, Uri address, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(s_dialTimeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await dialer.OpenAsync(address, either.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    private CallOptions WithDeadline(CancellationToken cancellationToken) =>
        new(deadline: AgentChannel.DeadlineIn(_timeout), cancellationToken: cancellationToken);

    private async Task RequireAuthorityAsync(EnrolmentToken token, CancellationToken cancellationToken)
    {
        DateTimeOffset sent = _time.GetUtcNow();
        TrustList offered = await _client.TrustAsync(new TrustList(), WithDeadline(cancellationToken));
        TimeSpan? ahead = -ClockOffset.Of(offered.NowMicros, sent, _time.GetUtcNow());
        TrustStore trust = EnrolmentValidator.Pin(offered.Text, token.Authority, _time);
        RequireClock(ahead ?? TimeSpan.Zero, token.Kind);
        if (trust.Validate(_validator.Presented[0], [.. _validator.Presented.Skip(1)]).Reason is { } reason)
        {
            throw Refuse($"the server at {_endpoint} does not belong to the authority that the token names: {reason}");
        }
    }

    // A slow host rejects its new certificate. Others reject what a fast issuer or user signs.
    private void RequireClock(TimeSpan ahead, PrincipalKind kind)
    {
        if (ahead.Duration() > CertificateAuthority.BackdateOf(PrincipalKind.Agent)
            && (ahead < TimeSpan.Zero || kind != PrincipalKind.Agent))
        {
            throw Refuse(
                $"this host's clock is {ClockOffset.Describe(ahead)} that of the agent at {_endpoint}: "
                + $"{ClockOffset.Remedy} on both hosts, and try again with the same invitation or token");
        }
    }

    // Until the server has proved that it knows the secret, its refusal may be that of another swarm.
    private async Task<(HelloReply Reply, SecretHandshake Handshake)> RequireSecretAsync(
        AgentId self, SwarmSecret secret, CancellationToken cancellationToken)
    {
        HelloRequest hello = new()
        {
            NonceA = UnsafeByteOperations.UnsafeWrap(RandomBytes.New(Digest.SizeBytes)),
            Agent = self.Text,
            Version = PeerVersion.Text,
            Protocol = PeerVersion.Protocol,
        };
        try
        {
            HelloReply reply = await TranslateErrorsAsync(
                async () => await _client.HelloAsync(hello, WithDeadline(cancellationToken)));
            return (reply, Check(hello, reply, self, secret));
        }
        catch (SwarmException refused) when (refused.Code == ErrorCode.PeerRefused)
        {
            throw new RejectedServerException(refused.Message, refused);
        }
    }

    private async Task<T> TranslateErrorsAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (RpcException e)
        {
            throw e.Status.DebugException?.GetBaseException() as SwarmException ?? PeerErrors.Explain(_endpoint, e);
        }
    }

    private SecretHandshake Check(HelloRequest hello, HelloReply reply, AgentId self, SwarmSecret secret)
    {
        if (PeerVersion.GetMismatch(reply.Agent, reply.Version, reply.Protocol) is { } reason)
        {
            throw Refuse(reason);
        }

        if (!AgentId.TryParse(reply.Agent, out AgentId callee) || reply.NonceB.Length != Digest.SizeBytes)
        {
            throw Refuse($"the server at {_endpoint} does not identify itself as an agent: check the address");
        }

        SecretHandshake handshake = new(
            new Digest(hello.NonceA.Span), new Digest(reply.NonceB.Span), _validator.Fingerprint, self, callee);
        return handshake.AcceptsHello(secret, reply.ProofB.Span)
            ? handshake
            : throw Refuse(
                $"agent {callee} at {_endpoint} does not know the secret that this agent was given: copy its secret "
                + "file here and name it with --secret-file");
    }

    private static SwarmException Refuse(string message) => new(ErrorCode.PeerRefused, message);
}
