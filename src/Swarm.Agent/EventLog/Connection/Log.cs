using Microsoft.Extensions.Logging;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(3000, LogLevel.Information, "connected to broker {Name}, nats-server {Version}")]
    internal static partial void Connected(ILogger log, string? name, string? version);

    [LoggerMessage(3001, LogLevel.Warning, "connection to the broker lost: {Reason}")]
    internal static partial void Disconnected(ILogger log, string reason);

    [LoggerMessage(3002, LogLevel.Warning, "attempt {Attempt} to reach the broker failed: {Reason}")]
    internal static partial void ReconnectFailed(ILogger log, int attempt, string reason);

    [LoggerMessage(3004, LogLevel.Error, "broker error: {Message}")]
    internal static partial void ServerError(ILogger log, string message);

    [LoggerMessage(3005, LogLevel.Warning, "the broker is about to stop")]
    internal static partial void LameDuck(ILogger log);

    [LoggerMessage(3006, LogLevel.Warning, "closed before the broker confirmed that it had received everything")]
    internal static partial void NotDrained(ILogger log);

    [LoggerMessage(3007, LogLevel.Information, "consumer {Consumer} is recreated after sequence {Sequence}: {Reason}")]
    internal static partial void ConsumerRecreated(ILogger log, string consumer, ulong sequence, string reason);

    [LoggerMessage(3008, LogLevel.Warning, "{Advisory}")]
    internal static partial void Advisory(ILogger log, string advisory);
}
