using Google.Protobuf;
using Grpc.Core;
using Swarm.Agent.Identity;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers;

/// <summary>
/// Requests a certificate from an agent. Before any credential is sent, the server must chain to the token's CA or
/// prove that it knows the secret.
/// </summary>
internal sealed class EnrolmentCaller : IDisposable
{
    private readonly string _endpoint;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private readonly ServerCheck _check = ServerCheck.OfAnybody();
    private readonly AgentChannel _channel;
    private readonly Peer.PeerClient _client;

    internal EnrolmentCaller(string endpoint, PeerOptions options, TimeProvider time)
    {
        _endpoint = endpoint;
        _time = time;
        _timeout = options.IntroductionLimit;
        _channel = new AgentChannel(
            PeerAddress.Of(endpoint),
            new AgentChannelOptions { ConnectTimeout = _timeout, ValidateServer = _check.Accepts });
        _client = new Peer.PeerClient(_channel.Invoker);
    }

    /// <summary>Enrols with a token.</summary>
    /// <exception cref="SwarmException">
    /// The server is unreachable or belongs to another CA, or the token is invalid.
    /// </exception>
    internal Task<Enrolled> AskAsync(
        EnrolmentToken token, EnrolmentRequest request, CancellationToken cancellationToken) =>
        ExplainedAsync(async () =>
        {
            TrustList told = await _client.TrustAsync(new TrustList(), Limited(cancellationToken));
            TrustStore trust = EnrolmentCheck.Pin(told.Text, token.Authority, _time);
            if (trust.Judge(_check.Shown[0], [.. _check.Shown.Skip(1)]).Reason is { } reason)
            {
                throw Refuse($"the server at {_endpoint} does not belong to the authority that the token names: {reason}");
            }

            EnrolRequest wire = EnrolmentWire.Write(request);
            wire.Token = ByteString.CopyFrom(token.Secret.Span);
            return EnrolmentWire.Read(await _client.EnrolAsync(wire, Limited(cancellationToken)));
        });

    /// <summary>Enrols with the swarm's secret.</summary>
    /// <exception cref="SwarmException">
    /// The server is unreachable, has another secret, or does not enrol by secret.
    /// </exception>
    internal Task<Enrolled> AskAsync(
        AgentId self, SwarmSecret secret, EnrolmentRequest request, CancellationToken cancellationToken) =>
        ExplainedAsync(async () =>
        {
            HelloRequest hello = new()
            {
                NonceA = UnsafeByteOperations.UnsafeWrap(RandomBytes.New(Digest.SizeBytes)),
                Agent = self.Text,
                Version = PeerVersion.Text,
                Protocol = PeerVersion.Protocol,
            };
            HelloReply reply = await _client.HelloAsync(hello, Limited(cancellationToken));
            Introduction introduction = Check(hello, reply, self, secret);
            EnrolRequest wire = EnrolmentWire.Write(request);
            wire.NonceB = reply.NonceB;
            wire.ProofA = UnsafeByteOperations.UnsafeWrap(introduction.ProveEnter(secret));
            return EnrolmentWire.Read(await _client.EnrolAsync(wire, Limited(cancellationToken)));
        });

    public void Dispose() => _channel.Dispose();

    private CallOptions Limited(CancellationToken cancellationToken) =>
        new(deadline: AgentChannel.DeadlineIn(_timeout), cancellationToken: cancellationToken);

    private async Task<Enrolled> ExplainedAsync(Func<Task<Enrolled>> ask)
    {
        try
        {
            return await ask();
        }
        catch (RpcException e)
        {
            throw PeerErrors.Explain(_endpoint, e);
        }
    }

    private Introduction Check(HelloRequest hello, HelloReply reply, AgentId self, SwarmSecret secret)
    {
        if (PeerVersion.WhyNot(reply.Agent, reply.Version, reply.Protocol) is { } reason)
        {
            throw Refuse(reason);
        }

        if (!AgentId.TryParse(reply.Agent, out AgentId callee) || reply.NonceB.Length != Digest.SizeBytes)
        {
            throw Refuse($"the server at {_endpoint} does not identify itself as an agent: check the address");
        }

        Introduction introduction = new(
            new Digest(hello.NonceA.Span), new Digest(reply.NonceB.Span), _check.Fingerprint, self, callee);
        return introduction.AcceptsHello(secret, reply.ProofB.Span)
            ? introduction
            : throw Refuse(
                $"agent {callee} at {_endpoint} does not know the secret that this agent was given: copy its secret "
                + "file here and name it with --secret-file");
    }

    private static SwarmException Refuse(string sentence) => new(ErrorCode.PeerRefused, sentence);
}
