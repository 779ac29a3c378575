using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Tls;

/// <summary>
/// Mutual TLS on the agent's port. A caller without a valid certificate completes the handshake, but gets an
/// explanatory refusal for everything except enrolment.
/// </summary>
internal static class TlsMiddleware
{
    private static readonly TimeSpan s_handshakeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The ALPN protocol of peer links. Connections without a Swarm protocol use HTTP.</summary>
    internal static SslApplicationProtocol Link { get; } = new("swarm-link");

    /// <summary>The ALPN protocol of relay connections, through which others reach the caller via this agent.</summary>
    internal static SslApplicationProtocol Relay { get; } = new("swarm-relay");

    /// <summary>The ALPN protocol of hops, which carry another connection towards a member or the log.</summary>
    internal static SslApplicationProtocol Hop { get; } = new("swarm-hop");

    /// <summary>Adds TLS to a listener.</summary>
    /// <param name="listen">The listener.</param>
    /// <param name="identity">Returns the current identity; called for each connection.</param>
    /// <param name="log">The logger.</param>
    /// <param name="certificateFor">Returns another certificate for a server name, or null.</param>
    /// <param name="others">The handlers of non-HTTP connections, by ALPN protocol.</param>
    internal static void Secure(
        ListenOptions listen,
        Func<AgentIdentity> identity,
        ILogger log,
        Func<string, SslStreamCertificateContext?>? certificateFor = null,
        params (SslApplicationProtocol Use, ConnectionDelegate Serve)[] others)
    {
        listen.Protocols = HttpProtocols.Http1AndHttp2;
        List<SslApplicationProtocol> protocols =
            [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11, .. others.Select(one => one.Use)];
        listen.Use(next => connection => TrackConnectionAsync(next, connection, log));
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = s_handshakeTimeout,
            OnConnection = context =>
            {
                SslServerAuthenticationOptions tls = OptionsOf(context.Connection, identity(), protocols);
                tls.ServerCertificateContext =
                    certificateFor?.Invoke(context.ClientHelloInfo.ServerName) ?? tls.ServerCertificateContext;
                return ValueTask.FromResult(tls);
            },
        });
        listen.Use(next => connection =>
        {
            SslStream? stream = connection.Features.Get<ISslStreamFeature>()?.SslStream;
            ConnectionDelegate? serve =
                others.FirstOrDefault(one => one.Use == stream?.NegotiatedApplicationProtocol).Serve;
            return (serve ?? next)(connection);
        });
    }

    private static SslServerAuthenticationOptions OptionsOf(
        BaseConnectionContext connection, AgentIdentity identity, List<SslApplicationProtocol> protocols) => new()
        {
            ApplicationProtocols = protocols,
            ServerCertificateContext = identity.Context,
            ClientCertificateRequired = true,
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            AllowTlsResume = false,
            CertificateChainPolicy = OfflineChain.NewPolicy(),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                RecordClientCertificate(
                    connection, identity.Trust, ServerCertificateValidator.CopyOf(certificate, chain)),
        };

    // An invalid certificate does not abort the handshake, so that each call can be refused with a readable reason.
    private static bool RecordClientCertificate(
        BaseConnectionContext connection, TrustStore trust, IEnumerable<X509Certificate2> presented)
    {
        X509Certificate2[] all = [.. presented];
        ConnectionAuthState? state = connection.Items[typeof(ConnectionAuthState)] as ConnectionAuthState;
        state?.Presented = all;
        state?.Verdict = trust.Validate(all.FirstOrDefault(), [.. all.Skip(1)]);
        return state is not null;
    }

    // A caller that rejects our certificate disconnects before it sends its own, and only it knows the reason.
    private static async Task TrackConnectionAsync(ConnectionDelegate next, ConnectionContext connection, ILogger log)
    {
        ConnectionAuthState state = new();
        connection.Items[typeof(ConnectionAuthState)] = state;
        try
        {
            await next(connection);
        }
        catch (NotSupportedException) when (state.Verdict is null)
        {
            // The peer sent a TLS record other than ClientHello; SslStream then reports a missing server certificate.
        }

        if (!state.HasRequests)
        {
            string caller = state.Verdict is { } presented ? presented.Reason ?? presented.Who!.ToString()
                : "it has not finished the TLS handshake, and may have refused this agent's certificate";
            Log.CallerLeft(log, $"{connection.RemoteEndPoint}", caller);
        }
    }
}
