using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.EventLog;

/// <summary>Measures the skew between this host's clock and the broker's, which all agents use for timeouts.</summary>
/// <remarks>
/// NATS has no time request and nats-server 2.9 timestamps few replies, so this creates a temporary in-memory consumer
/// and reads its creation time. The error is at most half the round trip.
/// </remarks>
public static class BrokerClock
{
    private static readonly TimeSpan s_maxSkew = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_consumerExpiry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether the skew exceeds 2 s and should be corrected.</summary>
    public static bool IsSkewed(TimeSpan ahead) => ahead.Duration() > s_maxSkew;

    /// <summary>
    /// How far the broker's clock is ahead of this host's, for a stopped agent. Uses the broker at <c>pool.url</c> or
    /// the one that the agent left running.
    /// </summary>
    /// <returns>Negative if it is behind; null if there is no such broker or it has no swarm yet.</returns>
    /// <exception cref="SwarmException">The broker is unreachable or refuses the request.</exception>
    public static async Task<TimeSpan?> AheadAsync(
        AgentOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        using AgentIdentity? identity = IdentityOf(options, time);
        if (BrokerOf(options) is not { } url)
        {
            return null;
        }

        string? token = TokenFile.Read(options.Pool.TokenFile);
        BrokerAccess access = new(url, token, BrokerDurability.LossAccepted("nothing is written"))
        {
            Secure = identity is null ? null : BrokerTls.Secure(identity, options.Pool.Url is null ? options.Id : null),
        };
        await using BrokerConnection connection =
            new(access, options.Id, NullLogger.Instance, time, opts => opts with { Name = "clock" });
        try
        {
            await connection.ConnectAsync(cancellationToken);
            string stream = new LogSubjects(options.Pool.Name).Stream;
            return await AheadAsync(connection, stream, time, cancellationToken);
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.StreamNotFound)
        {
            return null;
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain($"the clock of the broker {BrokerAccess.AddressOf(url)} cannot be read", e);
        }
    }

    /// <summary>How far the clock of the stream's broker is ahead of this host's.</summary>
    /// <exception cref="NatsException">The broker is unreachable or refuses the request.</exception>
    internal static async Task<TimeSpan> AheadAsync(
        BrokerConnection broker, string stream, TimeProvider time, CancellationToken cancellationToken)
    {
        ConsumerConfig config = new()
        {
            Name = $"clock-{Guid.NewGuid():N}",
            DeliverPolicy = ConsumerConfigDeliverPolicy.New,
            AckPolicy = ConsumerConfigAckPolicy.None,
            InactiveThreshold = s_consumerExpiry,
            NumReplicas = 1,
            MemStorage = true,
        };

        // The first request also pays for loading code, which must not count as part of the round trip.
        await broker.QueryAsync(
            token => broker.JetStream.GetStreamAsync(stream, cancellationToken: token), cancellationToken, s_timeout);
        DateTimeOffset sentAt = time.GetUtcNow();
        long began = time.GetTimestamp();
        INatsJSConsumer consumer = await broker.QueryAsync(
            token => broker.JetStream.CreateOrUpdateConsumerAsync(stream, config, token),
            cancellationToken,
            s_timeout);
        TimeSpan halfTrip = time.GetElapsedTime(began) / 2;
        ConfigEcho.Check(config, consumer.Info.Config);
        await broker.ChangeAsync(
            token => broker.JetStream.DeleteConsumerAsync(stream, config.Name, token), cancellationToken, s_timeout);
        return consumer.Info.Created - (sentAt + halfTrip);
    }

    private static string? BrokerOf(AgentOptions options)
    {
        if (options.Pool.Url is { } url)
        {
            return url;
        }

        BrokerFiles files = new(options.State);
        using ServerProcess? left = ServerProcess.TryAdopt(files);
        return left is null || HostPort.ReadAddress(options.Listen) is not { } listen ? null
            : $"tls://{HostPort.OfListener(listen, options.Broker.Port ?? files.Port())}";
    }

    // An agent that never ran has no identity, which is fine for a broker that requires no certificate.
    private static AgentIdentity? IdentityOf(AgentOptions options, TimeProvider time)
    {
        IdentityFolder folder = IdentityFolder.OfAgent(options.State);
        return folder.Exists
            ? AgentIdentity.Load(folder, options.Id, OfflineIssuance.Rules, NullLogger.Instance, time) : null;
    }
}
