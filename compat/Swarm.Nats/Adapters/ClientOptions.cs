using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Official = NATS.Client.Core;

namespace Swarm.Nats.Adapters;

/// <summary>
/// Translates <see cref="NatsOpts"/> for the official client, and chooses the address of each attempt.
/// </summary>
internal sealed class ClientOptions(NatsOpts opts) : Official.INatsSocketConnectionFactory
{
    private readonly NatsUri[] _uris = NatsUri.ParseList(opts.Url, opts.AuthOpts);
    private int _current = -1;

    /// <summary>The number of addresses.</summary>
    internal int Count => _uris.Length;

    /// <summary>The address of the latest attempt.</summary>
    internal NatsUri Current => _uris[Math.Max(0, _current)];

    /// <summary>A client whose requests have no time limit: the layer applies its own, on its own clock.</summary>
    internal Official.NatsConnection CreateClient(ClientErrors errors) => new(new Official.NatsOpts
    {
        Url = string.Join(',', _uris.AsEnumerable()),
        NoRandomize = true,
        Name = opts.Name,
        InboxPrefix = opts.InboxPrefix,
        AuthOpts = Array.TrueForAll(_uris, uri => uri.Auth == _uris[0].Auth)
            ? new() { Username = Current.Auth.Username, Password = Current.Auth.Password, Token = Current.Auth.Token }
            : new() { AuthCredCallback = (_, _) => new(CredentialsOf(Current.Auth)) },
        TlsOpts = new Official.NatsTlsOpts
        {
            Mode = opts.TlsOpts.Mode switch
            {
                NatsTlsMode.Require => Official.TlsMode.Require,
                NatsTlsMode.Disable => Official.TlsMode.Disable,
                _ => Official.TlsMode.Prefer,
            },
            ConfigureClientAuthentication = SecureAsync,
        },
        SocketConnectionFactory = this,
        LoggerFactory = errors,
        HeaderEncoding = Encoding.UTF8,
        CaseSensitiveHeaders = true,
        ConnectTimeout = opts.ConnectTimeout,
        RequestTimeout = Timeout.InfiniteTimeSpan,
        PingInterval = opts.PingInterval,
        MaxPingOut = opts.MaxPingOut,
        ReconnectWaitMin = opts.ReconnectWaitMin,
        ReconnectWaitMax = opts.ReconnectWaitMax,
        ReconnectJitter = opts.ReconnectWaitMin,
        IgnoreAuthErrorAbort = true,
        WriterBufferSize = Math.Max(opts.WriterBufferSizeBytes, Official.NatsOpts.Default.WriterBufferSize),
    })
    {
        OnConnectingAsync = chosen => new(Next(chosen)),
    };

    /// <inheritdoc/>
    public async ValueTask<Official.INatsSocketConnection> ConnectAsync(
        Uri uri, Official.NatsOpts client, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            opts.ConfigureSocket?.Invoke(socket);
            await socket.ConnectAsync(uri.IdnHost, uri.Port, cancellationToken).ConfigureAwait(false);
            return new Connected(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static Official.NatsAuthCred CredentialsOf(NatsAuthOpts auth) => auth.Username is { } user
        ? Official.NatsAuthCred.FromUserInfo(user, auth.Password ?? "")
        : Official.NatsAuthCred.FromToken(auth.Token ?? "");

    // The configured addresses in turn, never one that a cluster advertises. The client keeps the scheme of its own
    // choice, so a tls:// address may only replace another one.
    private (string Host, int Port) Next((string Host, int Port) chosen)
    {
        bool tls = Array.Find(_uris, uri => (uri.Host, uri.Port) == (chosen.Host.Trim('[', ']'), chosen.Port))?.IsTls
            ?? Array.TrueForAll(_uris, uri => uri.IsTls);
        do
        {
            _current = (_current + 1) % _uris.Length;
        }
        while (Current.IsTls != tls);

        return (Current.Host, Current.Port);
    }

    private ValueTask SecureAsync(SslClientAuthenticationOptions options)
    {
        NatsTlsOpts tls = opts.TlsOpts;
        options.TargetHost = tls.ServerName ?? Current.Host;
        if (tls.ClientCertificate is { } certificate)
        {
            options.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true);
        }

        if (tls.CaCertificates is { } roots)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(roots);
        }

        return tls.ConfigureClientAuthentication?.Invoke(options) ?? ValueTask.CompletedTask;
    }

    private sealed class Connected(Socket socket) : Official.INatsTlsUpgradeableSocketConnection
    {
        public Socket Socket => socket;

        public ValueTask<int> SendAsync(ReadOnlyMemory<byte> buffer) => socket.SendAsync(buffer);

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => socket.ReceiveAsync(buffer);

        public ValueTask DisposeAsync()
        {
            socket.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
