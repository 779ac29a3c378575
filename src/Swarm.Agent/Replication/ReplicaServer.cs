using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>
/// This agent's server of the cluster, with administrative connections to it. The server admits no agents until it is
/// <see cref="IsOpen"/>, so that none reads or writes a log that is still being copied.
/// </summary>
internal sealed class ReplicaServer : IAsyncDisposable
{
    private const string OpenKey = "swarm.open";

    private readonly LocalCertificate _adminCertificate;
    private readonly LocalCertificate _systemCertificate;
    private readonly BrokerConnection _admin;
    private readonly BrokerConnection _system;
    private readonly LogSubjects _subjects;
    private readonly string _openFile;
    private volatile bool _isOpen;

    internal ReplicaServer(
        Replica self, string logName, AgentOptions options, AgentIdentity identity, ReplicaDirectory directory,
        ILoggerFactory loggers, TimeProvider time)
    {
        Self = self;
        _subjects = new LogSubjects(logName);
        BrokerFiles files = BrokerFiles.OfReplica(options.State, self.SinceMicros);
        files.Prepare();
        Folder = files.Folder;
        _openFile = files.OpenMarker;
        _isOpen = File.Exists(_openFile);
        _adminCertificate = LocalCertificate.LoadOrCreate(Path.Combine(Folder, "admin.pem"), time);
        _systemCertificate = LocalCertificate.LoadOrCreate(Path.Combine(Folder, "system.pem"), time);
        BrokerEndpoint endpoint = new(identity, IPAddress.Parse(options.Listen), self.Host(), logName)
        {
            Cluster = () => ClusterOf(directory.Current),
        };
        BrokerOptions broker = options.Broker.ForReplica() with
        {
            Port = self.ClientPort,
            AcceptDataLoss = options.AcceptDataLoss,
        };
        Process = new BrokerProcess(broker, files, endpoint, loggers.CreateLogger<BrokerProcess>(), time)
        {
            FloorBytes = LogReserve.FloorOf(new DriveInfo(Folder).TotalSize),
        };
        Admin = new JetStreamAdmin(_admin = Connect(_adminCertificate));
        System = new JetStreamAdmin(_system = Connect(_systemCertificate));

        BrokerConnection Connect(LocalCertificate certificate) => new(
            new BrokerAccess(endpoint.LocalUrlOf(self.ClientPort), null, BrokerDurability.ReportedBy(identity.Agent))
            {
                Host = identity.Agent,
                Secure = BrokerTls.Secure(identity, certificate),
            },
            identity.Agent,
            NullLogger.Instance,
            time);
    }

    internal Replica Self { get; }

    internal string Folder { get; }

    internal BrokerProcess Process { get; }

    /// <summary>Requests in the account that owns the log.</summary>
    internal JetStreamAdmin Admin { get; }

    /// <summary>Requests in the system account.</summary>
    internal JetStreamAdmin System { get; }

    /// <summary>Whether the cluster holds the swarm's log, so that this server admits agents.</summary>
    internal bool IsOpen => _isOpen;

    internal IReadOnlyList<string> Streams => [_subjects.Stream, _subjects.BlobStream];

    /// <exception cref="SwarmException">The server cannot be started.</exception>
    internal async Task StartAsync(CancellationToken cancellationToken)
    {
        await Process.StartAsync(cancellationToken);
        try
        {
            await _admin.ConnectAsync(cancellationToken);
            await _system.ConnectAsync(cancellationToken);
        }
        catch (NatsException e)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable, $"this agent's replica cannot be reached at {Self.Url()}: {e.Message}", e);
        }
    }

    /// <summary>Tells the other servers, through the stream's metadata, that the cluster now holds the log.</summary>
    internal async Task AnnounceOpenAsync(CancellationToken cancellationToken)
    {
        JsonNode config = (await Admin.InfoAsync(_subjects.Stream, cancellationToken))?["config"]
            ?? throw new NatsException($"the cluster has no stream {_subjects.Stream}");
        if (config["metadata"]?[OpenKey] is null)
        {
            (config["metadata"] ??= new JsonObject())[OpenKey] = "true";
            await Admin.UpdateAsync(config, cancellationToken);
        }
    }

    internal async Task<bool> IsAnnouncedAsync(CancellationToken cancellationToken) =>
        (await Admin.InfoAsync(_subjects.Stream, cancellationToken))?["config"]?["metadata"]?[OpenKey] is not null;

    /// <summary>Whether a store holds the log, even if its agent stopped before it saw the announcement.</summary>
    internal static bool HoldsLog(BrokerFiles files, string logName) => File.Exists(files.OpenMarker)
        || files.ReadDefinition(new LogSubjects(logName).Stream)?["metadata"]?[OpenKey] is not null;

    /// <summary>Admits agents from now on, also after a restart.</summary>
    internal async Task OpenAsync(CancellationToken cancellationToken)
    {
        DurableFile.Replace(_openFile, "");
        _isOpen = true;
        await Process.RefreshAsync(cancellationToken);
    }

    /// <summary>
    /// How many entries a server's own store lacks of the given ends of the streams. JetStream calls a replica current
    /// even while it is empty, so only the server itself can tell.
    /// </summary>
    internal async Task<long> CountMissingAsync(
        string server, IEnumerable<(string Name, long LastSequence)> ends, CancellationToken cancellationToken)
    {
        JsonNode report = await System.DescribeServerAsync(server, cancellationToken);
        JsonNode?[] stored =
            [.. (report["account_details"]?.AsArray() ?? [])
                .SelectMany(account => account?["stream_detail"]?.AsArray() ?? [])];
        return ends.Sum(
            end => stored.FirstOrDefault(stream => (string?)stream?["name"] == end.Name)?["state"] is { } state
            ? Math.Max(0, end.LastSequence - (long)state["last_seq"]!) : end.LastSequence + 1);
    }

    /// <summary>Hands the leadership of the streams to other servers, so that a stop causes no election.</summary>
    internal async Task StepDownAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (string stream in Streams)
            {
                if ((await Admin.InfoAsync(stream, cancellationToken))?["cluster"] is { } cluster
                    && (string?)cluster["leader"] == Self.ServerName())
                {
                    await Admin.StepDownAsync(stream, cancellationToken);
                }
            }
        }
        catch (NatsException)
        {
            // Without a quorum there is no leadership to hand over.
        }
    }

    /// <summary>Closes the connections and leaves the server running.</summary>
    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _system.DisposeAsync();
        await Process.DisposeAsync();
        _adminCertificate.Dispose();
        _systemCertificate.Dispose();
    }

    // A server that is being retired is no longer in the set, and keeps a valid configuration until it stops.
    private ClusterConfig ClusterOf(ReplicaSet set)
    {
        Replica[] servers = [.. set.Servers().Append(Self).DistinctBy(replica => replica.Agent)];
        return new ClusterConfig(
            Self.ServerName(),
            Self.RoutePort,
            string.Join(", ", servers.Select(replica => $"\"tls://{replica.Host()}:{replica.RoutePort}\"")),
            string.Join(", ", servers.Select(replica => $"\"{replica.KeyPin}\"")),
            _adminCertificate,
            _systemCertificate,
            _isOpen);
    }
}
