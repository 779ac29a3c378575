using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Forwards a few short connections of callers without a certificate to other members, so that a host can enrol at an
/// issuer that it cannot reach. TLS runs end to end inside.
/// </summary>
/// <remarks>
/// The caller sends the digest of a member's endpoint and one byte, an index, because agents that only dial out may
/// advertise the same endpoint. The answer is one byte.
/// </remarks>
/// <param name="options">Whether this agent forwards.</param>
/// <param name="others">Returns the other members.</param>
/// <param name="open">Opens a connection to a member's port.</param>
/// <param name="time">The clock.</param>
internal sealed class EnrolmentTunnel(
    PeerOptions options,
    Func<IEnumerable<KnownPeer>> others,
    Func<KnownPeer, CancellationToken, Task<Stream>> open,
    TimeProvider time)
{
    private const int MaxTunnels = 16;
    private const int MaxRequestBytes = 64 << 10;

    // The issuer sends its trust list three times.
    private const int MaxReplyBytes = 4 << 20;

    private static readonly TimeSpan s_lifetime = TimeSpan.FromSeconds(30);

    private int _tunnels;

    private enum Answer : byte
    {
        Open,
        Off,
        Unknown,
        Busy,
        Unreachable,
    }

    /// <summary>The ALPN protocol of its connections.</summary>
    internal static SslApplicationProtocol Protocol { get; } = new("swarm-enrol");

    /// <summary>Turns a connection to a member's port into one to another member's.</summary>
    /// <exception cref="SwarmException">The member does not forward it.</exception>
    internal static async Task<Stream> EnterAsync(
        Stream member, string endpoint, byte index, CancellationToken cancellationToken)
    {
        SslStream tunnel = new(member);
        try
        {
            // The member is trusted with nothing, so its certificate does not matter.
            await tunnel.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    ApplicationProtocols = [Protocol],
                    RemoteCertificateValidationCallback = ServerCertificateValidator.PinFirst().Accepts,
                    AllowTlsResume = false,
                    CertificateChainPolicy = OfflineChain.NewPolicy(),
                },
                cancellationToken);
            await tunnel.WriteAsync((byte[])[.. NameOf(endpoint).ToArray(), index], cancellationToken);
            byte[] answer = new byte[1];
            await tunnel.ReadExactlyAsync(answer, cancellationToken);

            // HttpClient would take a bare SslStream for its own TLS.
            return (Answer)answer[0] == Answer.Open ? new PathStream(tunnel, Way.To(endpoint))
                : throw Explain((Answer)answer[0], Printable.Of(endpoint));
        }
        catch
        {
            await tunnel.DisposeAsync();
            throw;
        }
    }

    /// <summary>Serves a caller until either side closes, or a bound is reached.</summary>
    internal async Task ServeAsync(ConnectionContext connection)
    {
        ConnectionAuthState.In(connection.Items)?.HasRequests = true;
        using CancellationTokenSource over = new(s_lifetime, time);
        await using AcceptedStream caller = new(connection, usesPipes: true);
        try
        {
            byte[] request = new byte[Digest.SizeBytes + 1];
            await caller.ReadExactlyAsync(request, over.Token);
            Digest name = new(request.AsSpan(..^1));
            KnownPeer[] found = [.. others().Where(member => NameOf(member.Endpoint) == name).Skip(request[^1])];
            Answer? refusal = !options.Forward ? Answer.Off
                : found is [var target, ..] ? await ForwardAsync(target, caller, over.Token) : Answer.Unknown;
            if (refusal is { } answer)
            {
                await caller.WriteAsync(new[] { (byte)answer }, over.Token);
            }
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The caller has left, or its time is up.
        }
    }

    private static Digest NameOf(string endpoint) => Digest.Of(Encoding.UTF8.GetBytes(endpoint));

    private static SwarmException Explain(Answer answer, string endpoint) => answer switch
    {
        Answer.Off => new(
            ErrorCode.PeerRefused,
            "that member is not the issuer, and its 'peers.forward' is false: use another member's address"),
        Answer.Unknown => new(
            ErrorCode.PeerRefused,
            $"neither that member nor one that advertises {endpoint} knows the token: it may have expired, or its "
            + "issuer may be down; ask for a new one ('swarm ca token', without --at)"),
        Answer.Busy => new(ErrorCode.PeerUnreachable, "that member forwards too many enrolments now: try again"),
        _ => new(ErrorCode.PeerUnreachable, $"that member cannot reach the issuer at {endpoint}: start the issuer"),
    };

    // Returns why it has not forwarded the connection.
    private async Task<Answer?> ForwardAsync(KnownPeer target, Stream caller, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _tunnels) > MaxTunnels)
            {
                return Answer.Busy;
            }

            await using Stream member = await open(target, cancellationToken);
            await caller.WriteAsync(new[] { (byte)Answer.Open }, cancellationToken);
            await Splice.RunLimitedAsync(caller, MaxRequestBytes, member, MaxReplyBytes, cancellationToken);
            return null;
        }
        catch (Exception down) when (down is SocketException or IOException or SwarmException)
        {
            return Answer.Unreachable;
        }
        finally
        {
            Interlocked.Decrement(ref _tunnels);
        }
    }
}
