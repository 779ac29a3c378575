namespace Swarm.Agent.EventLog.Connection;

/// <summary>Releases of nats-server with a known fault that weakens Swarm's guarantees.</summary>
public static class BrokerAdvisory
{
    /// <summary>The fault of a release and its remedy; null if none is known.</summary>
    /// <param name="version">The version as the server reports it, such as <c>2.11.3</c> or <c>2.12.0-RC.1</c>.</param>
    public static string? For(string? version) =>
        Version.TryParse(version?.Split('-')[0], out Version? number)
        && number is { Major: 2, Minor: 11, Build: < 15 } or { Major: 2, Minor: 12, Build: < 6 }
            ? $"nats-server {number} ignores publish permissions when it traces a message, so one agent can have "
                + "entries stored under another's name; upgrade to 2.11.15, 2.12.6 or later"
            : null;
}
