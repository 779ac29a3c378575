using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers.Links;

/// <summary>
/// The server end of peer links: authenticates agents and reads their messages while their certificates remain valid.
/// </summary>
internal sealed class LinkService(
    CertificateMonitor certificates, CallerAuthenticator callers, PeerHandshakeHandler admission, PeerInbox inbox,
    RouteTable routes, ILogger log)
{
    private const int MaxGreetingBytes = 1024;

    private static readonly TimeSpan s_greetingTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How many messages could not be read.</summary>
    internal long Malformed => inbox.Malformed;

    /// <summary>Serves a link until it ends. A refusal is sent as the last message.</summary>
    internal async Task ServeAsync(ConnectionContext connection)
    {
        CancellationToken closeRequested =
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using CancellationTokenSource ended =
            CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, closeRequested);
        try
        {
            if (connection.Features.Get<IConnectionSocketFeature>() is { } tcp)
            {
                TcpTuning.Apply(tcp.Socket);
            }

            await ServeAsync(connection, ended.Token);
        }
        catch (RpcException refused)
        {
            await EndAsync(connection.Transport.Output, refused, ended.Token);
        }
        catch (FormatException malformed)
        {
            await EndAsync(
                connection.Transport.Output,
                PeerErrors.Refusal(StatusCode.Internal, ErrorCode.PeerRefused, malformed.Message),
                ended.Token);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The peer has disconnected or will notice the close.
        }
    }

    private async Task ServeAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        if (await ReadGreetingAsync(connection.Transport.Input, cancellationToken) is not { } enter)
        {
            return;
        }

        string address = $"{connection.RemoteEndPoint}";
        if (!callers.TryAuthenticate(
            new IncomingRequest(connection.Items, address, "a link"),
            PrincipalKind.Agent,
            out CertificateVerdict? certificate,
            out string? refusal))
        {
            throw new RpcException(CallerAuthenticator.Refuse(refusal));
        }

        using CertificateMonitor.Registration session = certificates.Register(certificate, cancellationToken);
        AgentId caller = CallerAuthenticator.AgentOf(certificate);
        try
        {
            EnterReply entered = await admission.EnterAsync(enter, certificate, address, session.Token);
            using LinkDatagrams? datagrams = OpenDatagrams(connection, enter);
            LinkReply welcome = new() { Entered = entered, DatagramPort = datagrams?.Port ?? 0, ServesHops = true };
            await LinkFraming.WriteAsync(connection.Transport.Output, welcome, session.Token);
            Log.PeerLinked(log, caller);
            using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(session.Token);
            Task receiving =
                ReceiveDatagramsAsync(caller, datagrams, connection.Features.Get<DatagramFilter>(), over.Token);
            using LinkReplier replier = new(connection.Transport.Output, caller, routes);
            Task replying = replier.RunAsync(enter.CallsBack, over.Token);
            try
            {
                IAsyncEnumerable<PeerFrame> frames =
                    FramesAsync(connection.Transport.Input, replier, datagrams, session.Token);
                await inbox.ReadAsync(caller, frames, session.Token);
            }
            finally
            {
                await over.CancelAsync();
                await Task.WhenAll(receiving, replying);
            }
        }
        catch (OperationCanceledException) when (session.Reason is not null)
        {
            LogLevel level = CertificateMonitor.LevelOf(session.Reason);
            Log.LinkEnded(log, level, caller, session.Reason);
            throw PeerErrors.Refusal(StatusCode.Unauthenticated, ErrorCode.PeerRefused, session.Reason);
        }
    }

    private static async Task<EnterRequest?> ReadGreetingAsync(PipeReader input, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_greetingTimeout);
        return await LinkFraming.ReadAsync(input, EnterRequest.Parser, MaxGreetingBytes, limit.Token);
    }

    private static LinkDatagrams? OpenDatagrams(ConnectionContext connection, EnterRequest enter)
    {
        if (enter.DatagramKey.Length != DatagramCipher.KeyBytes
            || enter.DatagramPort is <= 0 or > IPEndPoint.MaxPort
            || connection is not { LocalEndPoint: IPEndPoint local, RemoteEndPoint: IPEndPoint remote })
        {
            return null;
        }

        LinkDatagrams? datagrams = LinkDatagrams.TryOpen(local, enter.DatagramKey.Span);
        datagrams?.Connect(remote.Address, enter.DatagramPort);
        return datagrams;
    }

    private async Task ReceiveDatagramsAsync(
        AgentId caller, LinkDatagrams? datagrams, DatagramFilter? filter, CancellationToken cancellationToken)
    {
        if (datagrams is null)
        {
            return;
        }

        try
        {
            await foreach (PeerFrame? frame in datagrams.ReadAsync(filter, cancellationToken))
            {
                if (frame?.Messages is not [{ Heartbeat: not null }])
                {
                    // Verifying or logging it would hold up the thread that polls the sockets.
                    await Task.Yield();
                }

                inbox.ReceiveDatagram(caller, frame);
            }
        }
        catch (OperationCanceledException)
        {
            // The link has ended.
        }
    }

    private static async IAsyncEnumerable<PeerFrame> FramesAsync(
        PipeReader input,
        LinkReplier replier,
        LinkDatagrams? datagrams,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await LinkFraming.ReadAsync(input, PeerFrame.Parser, LinkFraming.MaxBytes, cancellationToken)
            is { } frame)
        {
            yield return frame;
            if (frame.Asks)
            {
                await replier.AnswerAsync(frame, datagrams?.Number ?? 0, cancellationToken);
            }
        }
    }

    private static async Task EndAsync(PipeWriter output, RpcException refused, CancellationToken cancellationToken)
    {
        try
        {
            await LinkFraming.WriteAsync(output, PeerErrors.Write(refused), cancellationToken);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The peer disconnected before reading the reason.
        }
    }
}
