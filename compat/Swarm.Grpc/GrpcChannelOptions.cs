using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Grpc;

/// <summary>How a channel connects; every value has a default that suits a local network.</summary>
[Obsolete("Use Grpc.Net.Client.GrpcChannelOptions.", DiagnosticId = "SWARM0002")]
public sealed record GrpcChannelOptions
{
    /// <summary>The message size limits of calls that do not set their own. Default: 4 MiB in each direction.</summary>
    public GrpcLimits Limits { get; init; } = GrpcLimits.Default;

    /// <summary>
    /// How long one attempt to connect may take, before the call fails with UNAVAILABLE. Default: 10 s.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a connection may be idle before a keepalive ping; at least 1 s. A lower value detects a failed host
    /// sooner, at 17 bytes per ping. Stock C servers close connections that ping too often (more than once in five
    /// minutes without data). Default: null, no pings.
    /// </summary>
    public TimeSpan? KeepAlivePingDelay { get; init; }

    /// <summary>
    /// How long a ping may stay unanswered before the connection and its calls fail with UNAVAILABLE; at least 1 s.
    /// Default: 5 s.
    /// </summary>
    public TimeSpan KeepAlivePingTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The client certificate for an https server that requests one; null for none.</summary>
    public X509Certificate2? ClientCertificate { get; init; }

    /// <summary>
    /// The client certificate with its chain, for servers that know only the CA. It takes precedence over
    /// <see cref="ClientCertificate"/>. Null for none.
    /// </summary>
    public SslStreamCertificateContext? ClientCertificateContext { get; init; }

    /// <summary>Validates an https server's certificate; null for the system's trust store and the host name.</summary>
    public RemoteCertificateValidationCallback? ServerCertificateValidation { get; init; }

    /// <summary>
    /// Whether a call that its caller cancelled throws <see cref="OperationCanceledException"/> instead of a
    /// <see cref="GrpcException"/> with CANCELLED. Default: false.
    /// </summary>
    public bool ThrowOperationCanceledOnCancellation { get; init; }

    /// <summary>The clock for deadlines. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
