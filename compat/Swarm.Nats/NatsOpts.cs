using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swarm.Nats;

/// <summary>Immutable connection options; derive variants with <c>with</c>.</summary>
[Obsolete("Use NATS.Client.Core.NatsOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsOpts
{
    /// <summary>The defaults below.</summary>
    public static NatsOpts Default { get; } = new();

    /// <summary>
    /// One or more addresses, separated by commas and tried in turn: nats://host:port, tls://host:port,
    /// nats://user:password@host or nats://token@host. Default nats://127.0.0.1:4222.
    /// </summary>
    public string Url { get; init; } = "nats://127.0.0.1:4222";

    /// <summary>The connection's name in the server's monitoring.</summary>
    public string Name { get; init; } = "swarm";

    /// <summary>User, password or token.</summary>
    public NatsAuthOpts AuthOpts { get; init; } = NatsAuthOpts.None;

    /// <summary>Encryption and certificates.</summary>
    public NatsTlsOpts TlsOpts { get; init; } = new();

    /// <summary>
    /// Sets options of each socket before it connects; in the official client a <c>SocketConnectionFactory</c> does.
    /// </summary>
    public Action<Socket>? ConfigureSocket { get; init; }

    /// <summary>The prefix of reply subjects, which a broker with permissions must allow. Default _INBOX.</summary>
    public string InboxPrefix { get; init; } = "_INBOX";

    /// <summary>How long one attempt to connect may take. Default 5 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a request waits for its reply. Default 5 s.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The interval between pings. The connection is dropped after <see cref="MaxPingOut"/> unanswered pings. A shorter
    /// interval detects a hung server sooner, at one packet per ping. Default 10 s.
    /// </summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many pings may stay unanswered. Default 2.</summary>
    public int MaxPingOut { get; init; } = 2;

    /// <summary>The wait after the first failed attempt to reconnect, doubled each time. Default 50 ms.</summary>
    public TimeSpan ReconnectWaitMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The longest wait between attempts. Default 2 s.
    /// </summary>
    public TimeSpan ReconnectWaitMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The size of the write buffer, beyond which publishers wait. Default 1 MiB.</summary>
    public int WriterBufferSizeBytes { get; init; } = 1024 * 1024;

    /// <summary>Messages a subscription holds for a slow reader before it drops new ones. Default 1,024.</summary>
    public int SubPendingChannelCapacity { get; init; } = 1024;

    /// <summary>Bytes a subscription holds for a slow reader before it drops new ones. Default 8 MiB.</summary>
    public int SubPendingSizeBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>The logger factory. Default: no logging.</summary>
    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;

    /// <summary>The clock of requests and consumers. Connecting and pings use the system clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
