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

    /// <summary>Renders the nats-server configuration file.</summary>
    internal string Render(BrokerFiles files) =>
        string.Create(CultureInfo.InvariantCulture, $$"""
        # Written by swarm whenever a user is added or removed. Each certificate is a user and may publish under its own
        # name only.
        server_name: {{Quote(Endpoint.Owner.Text)}}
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
          ca_file: {{Quote(Endpoint.Identity.Folder.RootsFile)}}
          verify_and_map: true
          timeout: 5
        }
        accounts {
        {{Endpoint.Render(Users)}}}

        """);

    private string Optional() =>
        (MaxStoreBytes is { } bytes ? $"  max_file: {bytes}\n" : "") + (SyncAlways ? "  sync_interval: always\n" : "");

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
