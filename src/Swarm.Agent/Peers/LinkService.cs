using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Identity;
using Swarm.Agent.Lines;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers;

/// <summary>
/// The server end of peer links: authenticates agents and reads their messages while their certificates remain valid.
/// </summary>
internal sealed class LinkService(
    CertificateWatch certificates, CallerCheck callers, PeerEntrance entrance, PeerInbox inbox, ILogger log)
{
    private const int MaxGreetingBytes = 1024;

    private static readonly TimeSpan s_greetingLimit = TimeSpan.FromSeconds(10);

    /// <summary>How many messages could not be read.</summary>
    internal long Malformed => inbox.Malformed;

    /// <summary>Serves a link until it ends. A refusal is sent as the last message.</summary>
    internal async Task ServeAsync(ConnectionContext connection)
    {
        CancellationToken asked =
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using CancellationTokenSource ended =
            CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, asked);
        try
        {
            if (connection.Features.Get<IConnectionSocketFeature>() is { } tcp)
            {
                SteadySocket.Use(tcp.Socket);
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
        if (await GreetingAsync(connection.Transport.Input, cancellationToken) is not { } enter)
        {
            return;
        }

        string address = $"{connection.RemoteEndPoint}";
        if (!callers.IsGood(
            new Inquiry(connection.Items, address, "a link"),
            PrincipalKind.Agent,
            out CertificateVerdict? certificate,
            out string? refusal))
        {
            throw new RpcException(CallerCheck.Refuse(refusal));
        }

        using CertificateWatch.Watched watched = certificates.Begin(certificate, cancellationToken);
        AgentId caller = CallerCheck.AgentOf(certificate);
        try
        {
            EnterReply entered = await entrance.EnterAsync(enter, certificate, address, watched.Token);
            using LinkDatagrams? datagrams = Beside(connection, enter);
            LinkReply welcome = new() { Entered = entered, DatagramPort = datagrams?.Port ?? 0 };
            await LinkWire.WriteAsync(connection.Transport.Output, welcome, watched.Token);
            Log.PeerLinked(log, caller);
            using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(watched.Token);
            Task signals = HearAsync(caller, datagrams, over.Token);
            try
            {
                IAsyncEnumerable<PeerFrame> frames = FramesAsync(connection.Transport, datagrams, watched.Token);
                await inbox.ReadAsync(caller, frames, watched.Token);
            }
            finally
            {
                await over.CancelAsync();
                await signals;
            }
        }
        catch (OperationCanceledException) when (watched.Reason is not null)
        {
            Log.LinkEnded(log, caller, watched.Reason);
            throw PeerErrors.Refusal(StatusCode.Unauthenticated, ErrorCode.PeerRefused, watched.Reason);
        }
    }

    private static async Task<EnterRequest?> GreetingAsync(PipeReader input, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_greetingLimit);
        return await LinkWire.ReadAsync(input, EnterRequest.Parser, MaxGreetingBytes, limit.Token);
    }

    private static LinkDatagrams? Beside(ConnectionContext connection, EnterRequest enter)
    {
        if (enter.DatagramKey.Length != DatagramSeal.KeyBytes
            || enter.DatagramPort is <= 0 or > IPEndPoint.MaxPort
            || connection is not { LocalEndPoint: IPEndPoint local, RemoteEndPoint: IPEndPoint remote })
        {
            return null;
        }

        LinkDatagrams? datagrams = LinkDatagrams.TryOpen(local, enter.DatagramKey.Span);
        datagrams?.Connect(remote.Address, enter.DatagramPort);
        datagrams?.Way = connection.Features.Get<DatagramWay>();
        return datagrams;
    }

    private async Task HearAsync(AgentId caller, LinkDatagrams? datagrams, CancellationToken cancellationToken)
    {
        if (datagrams is null)
        {
            return;
        }

        try
        {
            await foreach (PeerFrame? frame in datagrams.ReadAsync(cancellationToken))
            {
                inbox.Hear(caller, frame);
            }
        }
        catch (OperationCanceledException)
        {
            // The link has ended.
        }
    }

    private static async IAsyncEnumerable<PeerFrame> FramesAsync(
        IDuplexPipe transport,
        LinkDatagrams? datagrams,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await LinkWire.ReadAsync(transport.Input, PeerFrame.Parser, LinkWire.MaxBytes, cancellationToken)
            is { } frame)
        {
            yield return frame;
            if (frame.Asks)
            {
                LinkReply answer = new() { Heard = datagrams?.Number ?? 0 };
                await LinkWire.WriteAsync(transport.Output, answer, cancellationToken);
            }
        }
    }

    private static async Task EndAsync(PipeWriter output, RpcException refused, CancellationToken cancellationToken)
    {
        try
        {
            await LinkWire.WriteAsync(output, PeerErrors.Write(refused), cancellationToken);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The peer disconnected before reading the reason.
        }
    }
}
