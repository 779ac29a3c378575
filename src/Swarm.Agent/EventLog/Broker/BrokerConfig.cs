using System.Globalization;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>The configuration of the embedded broker.</summary>
/// <param name="Endpoint">Its address and accounts.</param>
/// <param name="Port">Its port.</param>
/// <param name="SyncAlways">Whether to sync every write; requires nats-server 2.10 or later.</param>
/// <param name="MaxStoreBytes">The storage limit, or null for the server's default.</param>
/// <param name="Users">The authorized users.</param>
internal sealed record BrokerConfig(
    BrokerEndpoint Endpoint, int Port, bool SyncAlways, long? MaxStoreBytes, IReadOnlyList<BrokerUser> Users)
{
    /// <summary>The maximum message size, large enough for a log entry written at peak load.</summary>
    internal const int MaxPayloadBytes = 8 * 1024 * 1024;

    private const int MaxMemoryBytes = 256 * 1024 * 1024;

    /// <summary>The cluster settings of a replica; null for a single broker.</summary>
    internal ClusterConfig? Cluster { get; init; }

    /// <summary>Renders the nats-server configuration file.</summary>
    internal string Render(BrokerFiles files) =>
        string.Create(CultureInfo.InvariantCulture, $$"""
        # Written by swarm whenever a user is added or removed. Each certificate is a user and may publish under its own
        # name only.
        server_name: {{Quote(Cluster?.Server ?? Endpoint.Owner.Text)}}
        listen: {{Quote(new System.Net.IPEndPoint(Endpoint.Listen, Port).ToString())}}
        http: "127.0.0.1:-1"
        ports_file_dir: {{Quote(files.Ports)}}
        pid_file: {{Quote(files.PidFile)}}
        max_payload: {{MaxPayloadBytes}}
        jetstream {
          store_dir: {{Quote(files.Store)}}
          max_mem: {{MaxMemoryBytes}}
        {{Optional()}}}
        tls {
          cert_file: {{Quote(Endpoint.Identity.Folder.CertificateFile)}}
          key_file: {{Quote(Endpoint.Identity.Folder.KeyFile)}}
          ca_file: {{Quote(Cluster is null ? Endpoint.Identity.Folder.RootsFile : files.ClientRoots)}}
          verify_and_map: true
          timeout: 5
        }
        accounts {
        {{Endpoint.Render(Users, Cluster)}}{{SystemAccount()}}}
            {{Routes()}}
        """);

    private string SystemAccount() =>
        Cluster is null ? "" : $"  SYS {{ users: [{{ user: \"{Cluster.System.User}\" }}] }}\n";

    // Swarm certificates name no host, so "insecure" turns the host name check off. Both ends of a route accept only
    // the pinned keys, which also keeps out every other certificate of the swarm's CA.
    // A server refuses a second route to a peer, so the pings must end a dead one before TCP's backoff has grown long.
    // Route pooling is off as a precaution: lost acknowledgements were first seen with it (see MuteReplicaGuard).
    private string Routes() => Cluster is null ? "" : string.Create(CultureInfo.InvariantCulture, $$"""
        system_account: SYS
        cluster {
          name: swarm
          listen: {{Quote(new System.Net.IPEndPoint(Endpoint.Listen, Cluster.RoutePort).ToString())}}
          advertise: {{Quote($"{Endpoint.Host}:{Cluster.RoutePort}")}}
          no_advertise: true
          pool_size: -1
          ping_interval: "2s"
          ping_max: 5
          routes: [{{Cluster.Routes}}]
          tls {
            cert_file: {{Quote(Endpoint.Identity.Folder.CertificateFile)}}
            key_file: {{Quote(Endpoint.Identity.Folder.KeyFile)}}
            ca_file: {{Quote(Endpoint.Identity.Folder.RootsFile)}}
            insecure: true
            pinned_certs: [{{Cluster.Pins}}]
            timeout: 5
          }
        }

        """);

    // A ping waits behind the data of a catch-up, which must therefore pass a slow link within the pings' timeout.
    private string Optional() =>
        (MaxStoreBytes is { } bytes ? $"  max_file: {bytes}\n" : "") + (SyncAlways ? "  sync_interval: always\n" : "")
        + (Cluster is null ? "" : "  max_outstanding_catchup: 4MB\n");

    /// <summary>Whether the text of a configuration has a listener at a port.</summary>
    internal static bool ListensAt(string text, int port) =>
        text.Split('\n', StringSplitOptions.TrimEntries)
            .Any(line => line.StartsWith("listen:", StringComparison.Ordinal)
                && line.EndsWith($":{port}\"", StringComparison.Ordinal));

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
