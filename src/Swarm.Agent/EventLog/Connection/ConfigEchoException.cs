using NATS.Client.JetStream;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>The server created or changed a stream or consumer, but not with the requested settings.</summary>
internal sealed class ConfigEchoException(string message) : NatsJSException(message);
