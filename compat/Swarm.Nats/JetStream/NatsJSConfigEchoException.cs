namespace Swarm.Nats.JetStream;

/// <summary>The server applied a different configuration, because it is too old for some requested fields.</summary>
/// <param name="what">The stream or consumer.</param>
/// <param name="differences">Each as "path: asked X, got Y".</param>
[Obsolete(
    "Use NATS.Client.JetStream.NatsJSContext, and compare Info.Config with the request.",
    DiagnosticId = "SWARM0001")]
public sealed class NatsJSConfigEchoException(string what, IReadOnlyList<string> differences)
    : NatsJSException(
        $"the broker changed the configuration of {what} ({string.Join("; ", differences)}): use a newer nats-server, "
        + "or omit these settings")
{
    /// <summary>Each as "path: asked X, got Y".</summary>
    public IReadOnlyList<string> Differences { get; } = differences;
}
