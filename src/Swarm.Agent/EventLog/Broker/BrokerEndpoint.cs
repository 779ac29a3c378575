using System.Net;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>The embedded broker's address and account configuration.</summary>
/// <param name="Identity">The hosting agent, whose certificate the broker presents.</param>
/// <param name="Listen">The listen address.</param>
/// <param name="Host">The advertised host; an IPv6 address is in brackets.</param>
/// <param name="Log">The log's short name in subjects.</param>
internal sealed record BrokerEndpoint(AgentIdentity Identity, IPAddress Listen, string Host, string Log)
{
    /// <summary>The account that owns the log. The hosting agent belongs to it.</summary>
    internal const string LogAccount = "LOG";

    /// <summary>The hosting agent.</summary>
    internal AgentId Owner => Identity.Agent;

    /// <summary>The current cluster settings of a replica; null for a single broker.</summary>
    internal Func<ClusterConfig>? Cluster { get; init; }

    internal string UrlOf(int port) => $"tls://{Host}:{port}";

    /// <summary>Where the hosting agent reaches its server, whatever becomes of the advertised address.</summary>
    internal string LocalUrlOf(int port) => $"tls://{HostPort.OfListener(Listen, port)}";

    /// <summary>
    /// Renders the accounts block, which gives each key its agent's publish and subscribe permissions.
    /// </summary>
    /// <remarks>
    /// The server publishes replies with its own rights to any reply subject that a request names, and an empty reply
    /// to an API subject acts as a command. Agents therefore get a separate account without the JetStream API, and
    /// replies stay in the requester's account.
    /// </remarks>
    internal string Render(IReadOnlyList<BrokerUser> users, ClusterConfig? cluster = null)
    {
        LogSubjects subjects = new(Log);

        // On a replica the hosting agent is a user like any other, and administers the log with another certificate.
        ILookup<bool, string> entries = cluster is null
            ? users.ToLookup(
                user => user.Agent == Owner.Text, user => RenderUser(subjects, user, user.Agent == Owner.Text))
            : users.Where(_ => cluster.IsOpen)
                .Select(user => (IsAdmin: false, Text: RenderUser(subjects, user, isHost: false)))
                .Append((IsAdmin: true, Text: $$"""{ user: "{{cluster.Admin.User}}" }"""))
                .ToLookup(user => user.IsAdmin, user => user.Text);
        IReadOnlyList<string> services = BrokerPermissions.Services(subjects);
        IReadOnlyList<string> pulls = BrokerPermissions.Pulls(subjects);
        IEnumerable<string> exports = services.Select(one => $$"""{ service: "{{one}}" }""")
            .Concat(pulls.Select(one => $$"""{ service: "{{one}}", response_type: stream }"""));
        IEnumerable<string> imports = services.Concat(pulls)
            .Select(one => $$"""{ service: { account: {{LogAccount}}, subject: "{{one}}" } }""");
        return $$"""
              {{LogAccount}} {
                jetstream: enabled
                users: [
            {{Lines(entries[true])}}    ]
                exports: [
            {{Lines(exports)}}    ]
              }
              AGENTS {
                users: [
            {{Lines(entries[false])}}    ]
                imports: [
            {{Lines(imports)}}    ]
              }

            """;
    }

    private string RenderUser(LogSubjects subjects, BrokerUser user, bool isHost)
    {
        AgentId agent = AgentId.Parse(user.Agent);
        string name = CertificateNames.OfKey(Identity.Trust.Bundle.Swarm, new Digest(Convert.FromHexString(user.Key)));
        string publish = QuotedList(
            isHost
                ? BrokerPermissions.PublishOfHost(subjects, agent) : BrokerPermissions.Publish(subjects, agent));
        string subscribe = QuotedList(BrokerPermissions.Subscribe(agent));
        return $$"""{ user: "{{name}}", permissions: { publish: [{{publish}}], subscribe: [{{subscribe}}] } }""";
    }

    private static string Lines(IEnumerable<string> entries) =>
        string.Concat(entries.Select(entry => $"      {entry}\n"));

    private static string QuotedList(IEnumerable<string> values) =>
        string.Join(", ", values.Select(value => $"\"{value}\""));
}
