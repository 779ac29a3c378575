namespace Swarm.Agent.EventLog.Connection;

/// <summary>Warns of releases of nats-server that their makers no longer support.</summary>
public static class BrokerAdvisory
{
    private static readonly Version s_supported = new(2, 15);

    /// <summary>What is wrong with a release, and the remedy; null for a supported one.</summary>
    /// <param name="version">The version as the server reports it, such as <c>2.11.3</c> or <c>2.12.0-RC.1</c>.</param>
    public static string? For(string? version) =>
        Version.TryParse(version?.Split('-')[0], out Version? number) && number < s_supported
            ? $"nats-server {number} is no longer supported, and lacks fixes for lost data and for permissions; "
                + $"upgrade to {s_supported}, which Swarm's install.sh fetches"
            : null;
}
