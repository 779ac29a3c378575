using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>Queries the embedded broker's monitoring port, which it finds in the server's ports file.</summary>
internal sealed class BrokerProbe(BrokerFiles files, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Whether the server is up with its store recovered.</summary>
    internal async Task<bool> IsReadyAsync(int pid, CancellationToken cancellationToken) =>
        await StatusOfAsync(pid, "healthz?js-enabled-only=true", cancellationToken) == HttpStatusCode.OK;

    /// <summary>False if the server is deadlocked, or has disabled JetStream after a write to a full disk.</summary>
    internal async Task<bool> IsResponsiveAsync(int pid, CancellationToken cancellationToken) =>
        await QueryAsync(pid, "jsz", cancellationToken) is { } report && (bool?)report["disabled"] != true;

    /// <summary>
    /// Whether a single server reports a fault. After one failed write, 2.15 refuses all writes to that stream until it
    /// is restarted. A server in a cluster also reports a fault while it only lacks a leader.
    /// </summary>
    internal async Task<bool> ReportsFaultAsync(int pid, CancellationToken cancellationToken) =>
        await StatusOfAsync(pid, "healthz", cancellationToken) == HttpStatusCode.ServiceUnavailable;

    /// <summary>
    /// Whether a replica has given up a stream. After one failed write, 2.15 closes that stream's Raft node or makes it
    /// an observer, until it is restarted.
    /// </summary>
    internal async Task<bool> HasAbandonedStreamAsync(int pid, CancellationToken cancellationToken)
    {
        const string Account = BrokerEndpoint.LogAccount;
        JsonNode? report = await QueryAsync(pid, $"jsz?acc={Account}&streams=true&raft=true", cancellationToken);
        if (report?["account_details"] is not JsonArray accounts
            || await QueryAsync(pid, $"raftz?acc={Account}", cancellationToken) is not { } nodes)
        {
            return false;
        }

        return accounts.SelectMany(account => account?["stream_detail"] as JsonArray ?? [])
            .Select(stream => (string?)stream?["stream_raft_group"])
            .Any(group => group is { Length: > 0 } && !TakesPart(nodes[Account]?[group]));

        // A sound node also observes while it catches up, and while its log is still empty.
        static bool TakesPart(JsonNode? node) => node is not null
            && ((bool?)node["observer"] != true || (bool?)node["paused"] == true || (long?)node["pindex"] == 0);
    }

    /// <summary>The server's version; null if it does not respond.</summary>
    internal async Task<Version?> VersionAsync(int pid, CancellationToken cancellationToken) =>
        BrokerExecutable.ReadVersion($": v{(await QueryAsync(pid, "varz", cancellationToken))?["version"]}");

    /// <summary>Whether the server reports that it syncs every write.</summary>
    internal async Task<bool> SyncsAlwaysAsync(int pid, CancellationToken cancellationToken)
    {
        JsonNode? server = await QueryAsync(pid, "varz", cancellationToken);
        return server?["jetstream"]?["config"]?["sync_always"]?.GetValue<bool>() ?? false;
    }

    /// <summary>
    /// The sorted names of the connected clients (addresses for unnamed ones); null if the server does not respond.
    /// </summary>
    internal async Task<IReadOnlyList<string>?> ClientsAsync(int pid, CancellationToken cancellationToken)
    {
        if (await QueryAsync(pid, "connz?limit=4096", cancellationToken) is not { } connections)
        {
            return null;
        }

        IEnumerable<JsonNode?> clients = connections["connections"] as JsonArray ?? [];
        return [.. clients.Select(NameOf).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    /// <summary>The server's <c>config_load_time</c>; null if it does not respond.</summary>
    internal async Task<string?> ConfiguredAtAsync(int pid, CancellationToken cancellationToken) =>
        (await QueryAsync(pid, "varz", cancellationToken))?["config_load_time"]?.GetValue<string>();

    /// <summary>Whether the broker accepts an agent's certificate.</summary>
    internal static async Task<bool> AcceptsAsync(
        string url, AgentIdentity identity, TimeProvider time, CancellationToken cancellationToken)
    {
        BrokerAccess access = new(url, Token: null, BrokerDurability.LossAccepted("nothing is written"))
        {
            Host = identity.Agent,
            Secure = BrokerTls.Secure(identity, identity.Agent),
        };
        await using BrokerConnection connection = new(access, identity.Agent, NullLogger.Instance, time);
        try
        {
            await connection.ConnectAsync(cancellationToken);
            return true;
        }
        catch (NatsException)
        {
            return false;
        }
    }

    public void Dispose() => _http.Dispose();

    private static string NameOf(JsonNode? client) =>
        client?["name"]?.GetValue<string>() is { Length: > 0 } name
            ? Printable.Of(name)
            : $"a client at {client?["ip"]}:{client?["port"]}";

    private async Task<HttpStatusCode?> StatusOfAsync(int pid, string path, CancellationToken cancellationToken)
    {
        try
        {
            if (MonitorOf(pid) is not { } monitor)
            {
                return null;
            }

            using HttpResponseMessage response = await GetAsync(pid, new Uri(monitor, path), cancellationToken);
            return response.StatusCode;
        }
        catch (Exception e) when (IsTransient(e, cancellationToken))
        {
            return null;
        }
    }

    private async Task<JsonNode?> QueryAsync(int pid, string path, CancellationToken cancellationToken)
    {
        try
        {
            if (MonitorOf(pid) is not { } monitor)
            {
                return null;
            }

            using HttpResponseMessage reply = await GetAsync(pid, new Uri(monitor, path), cancellationToken);
            return JsonNode.Parse(await reply.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellationToken));
        }
        catch (Exception e) when (IsTransient(e, cancellationToken))
        {
            return null;
        }
    }

    private async Task<HttpResponseMessage> GetAsync(int pid, Uri address, CancellationToken cancellationToken)
    {
        // A stopped server will not reply, however slow this agent is.
        int[] working = ProcessStat.Read(pid) is { State: 'T' } ? [] : [pid, Environment.ProcessId];
        using LoadAwareTimeout timeout = new(RequestTimeout, time, working);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await _http.GetAsync(address, either.Token);
    }

    private Uri? MonitorOf(int pid)
    {
        // The server names the file after its executable, whatever that is called.
        return Directory.EnumerateFiles(files.Ports, $"*_{pid}.ports").FirstOrDefault() is { } path
            && JsonNode.Parse(File.ReadAllText(path))?["monitoring"]?[0]?.GetValue<string>() is { } address
            ? new Uri(address)
            : null;
    }

    // A partly written file, a port that is not open yet and a timeout are all transient.
    private static bool IsTransient(Exception e, CancellationToken cancellationToken) =>
        e is HttpRequestException or JsonException or IOException
        || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}
