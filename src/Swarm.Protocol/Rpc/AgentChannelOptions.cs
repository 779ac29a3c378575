using System.Net.Security;

namespace Swarm.Protocol.Rpc;

/// <summary>How an <see cref="AgentChannel"/> connects.</summary>
internal sealed record AgentChannelOptions
{
    /// <summary>For a connection that carries files: on a slow link, a ping waits behind megabytes of them.</summary>
    internal static AgentChannelOptions Bulk { get; } =
        new() { PingDelay = TimeSpan.FromSeconds(20), PingTimeout = TimeSpan.FromMinutes(5) };

    /// <summary>How long one attempt to connect may take. Default 5 s.</summary>
    internal TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a connection with open calls may be silent before it is pinged. Default: no pings.</summary>
    internal TimeSpan PingDelay { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>How long a ping may stay unanswered before the calls fail with UNAVAILABLE. Default 5 s.</summary>
    internal TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Opens the connection on which TLS runs; null for TCP to the channel's address.</summary>
    internal Func<CancellationToken, ValueTask<Stream>>? Connect { get; init; }

    /// <summary>How long a connection takes new calls. Default: no limit.</summary>
    internal TimeSpan Lifetime { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>The client certificate with its chain; null for none.</summary>
    internal SslStreamCertificateContext? Certificate { get; init; }

    /// <summary>Validates the server's certificate; null for the system's trust store and the host name.</summary>
    internal RemoteCertificateValidationCallback? ValidateServer { get; init; }

    /// <summary>Changes further options of the handshake.</summary>
    internal Action<SslClientAuthenticationOptions>? AdjustTls { get; init; }
}
