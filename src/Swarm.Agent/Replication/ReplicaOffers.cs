using System.Net;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Wire;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>Checks whether this host can be a replica, and describes its server.</summary>
internal sealed class ReplicaOffers(
    AgentOptions options, PeerIdentity identity, ReplicaDirectory directory, LogHosting hosting, RouteTable routes,
    ILogger<ReplicaOffers> logger)
{
    // The oldest release on which the steps of replication were verified.
    private static readonly Version s_minimumVersion = BrokerExecutable.ReplicaVersion;

    // The links of an agent that has just started take a moment.
    private static readonly TimeSpan s_linkTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _claimed = [];
    private (DateTime KeyWritten, ByteString? Request) _checked;

    /// <summary>Replaces this replica's request for an issuer grant if an enrolment has replaced the key.</summary>
    internal void RefreshGrantRequest()
    {
        lock (_gate)
        {
            if (directory.Current.Replicas.FirstOrDefault(replica => replica.Agent == options.Name) is not { } own)
            {
                return;
            }

            try
            {
                (DateTime, ByteString?) previous = _checked;
                _checked =
                    (File.GetLastWriteTimeUtc(identity.Credentials.Folder.IssuerGrantKeyFile), own.DelegationRequest);
                if (_checked != previous
                    && !IssuerGrantRequests.IsCurrent(identity.Credentials, own.DelegationRequest.Span))
                {
                    identity.Credentials.Refresh();
                    directory.Move(WithGrantRequest(new Replica(own) { Moves = own.Moves + 1 }));
                }
            }
            catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException)
            {
                Log.ReplicationStepFailed(logger, e.Message);
            }
        }
    }

    /// <summary>An offer, or the problem that prevents one.</summary>
    internal async Task<ReplicaReport> MakeAsync(long requestMicros, CancellationToken cancellationToken)
    {
        try
        {
            Replica offer = await DescribeAsync(requestMicros, cancellationToken);
            await RequireDirectLinksAsync(cancellationToken);
            return new ReplicaReport { RequestMicros = requestMicros, Offer = WithGrantRequest(offer) };
        }
        catch (SwarmException refused)
        {
            return new ReplicaReport { RequestMicros = requestMicros, Problem = refused.Message };
        }
    }

    /// <summary>Says whether this agent is trusted, has lost its replica, and could make an offer.</summary>
    internal async Task<CandidacyReply> DescribeCandidacyAsync(CancellationToken cancellationToken)
    {
        CandidacyReply reply = new()
        {
            GrantProof = GrantProof.Create(identity.Credentials, routes.Settings.Time),
            LostMicros = hosting.LostReplicaIn(directory.Current)?.SinceMicros ?? 0,
        };
        if (LogReserve.RoomAt(options.State) is { } roomBytes)
        {
            reply.LogRoomBytes = roomBytes;
        }

        if (reply.GrantProof.Length > 0 || directory.Current.Planner == options.Name)
        {
            reply.Indirect.AddRange(
                routes.Report().Select(path => path.Target).Where(name => routes.Find(name) is { IsIndirect: true }));
            try
            {
                await DescribeAsync(0, cancellationToken);
            }
            catch (SwarmException unsuitable)
            {
                reply.Problem = unsuitable.Message;
            }
        }

        return reply;
    }

    private async Task<Replica> DescribeAsync(long requestMicros, CancellationToken cancellationToken)
    {
        if (options.Through is not null || options.Lab.Latencies is not null)
        {
            throw Refuse("a lab agent or an agent behind a relay cannot be a replica: name another agent");
        }

        BrokerExecutable executable = await BrokerExecutable.FindAsync(options.Broker.ForReplica(), cancellationToken);
        if (executable.Version < s_minimumVersion)
        {
            throw Refuse(
                $"replication needs nats-server {s_minimumVersion} or later, and '{executable.Path}' is "
                + $"{executable.Version}: run install.sh again, which fetches a newer one, or install one from "
                + "nats.io and name it in broker.replicaExecutable");
        }

        if (!options.AcceptDataLoss
            && (SharedStore.GetRisk(options.State) ?? DurableFolder.GetVolatileReason(options.State)) is { } reason)
        {
            throw Refuse($"its copy would not survive a power cut ({reason}): move the state folder to a local disk");
        }

        int clientPort = PortOf(options.Broker.ReplicaPort, "broker.replicaPort", 0);
        Replica offer = new()
        {
            Agent = options.Name,
            Endpoint = options.Endpoint,
            ClientPort = clientPort,
            RoutePort = PortOf(options.Broker.RoutePort, "broker.routePort", clientPort),
            KeyPin = LocalCertificate.PinOf(identity.Credentials),
            SinceMicros = requestMicros,
            IsRebuilt = directory.Current.HasReplica(options.Name),
            Version = executable.Version.ToString(),
        };
        return ReplicaSets.IsWellFormed(offer) ? offer
            : throw Refuse($"'{Printable.Of(options.Endpoint)}' cannot be the address of a replica: set 'advertise'");
    }

    // The servers connect to each other by themselves, without the agents' paths.
    private async Task RequireDirectLinksAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = routes.Settings.Time;
        long began = time.GetTimestamp();
        while (directory.Current.Change?.Agents.FirstOrDefault(name => routes.Find(name) is { IsIndirect: true })
            is { } other)
        {
            if (time.GetElapsedTime(began) > s_linkTimeout)
            {
                throw Refuse(
                    $"replicas must dial each other, which {options.Name} and {other} cannot: open their ports and "
                    + "set 'listen', or name another agent");
            }

            await Task.Delay(s_linkTimeout / 50, time, cancellationToken);
        }
    }

    private Replica WithGrantRequest(Replica own)
    {
        (byte[] request, Core.Authorisation.OwnerProof proof) =
            IssuerGrantRequests.Create(identity.Credentials, logger);
        return new(own) { DelegationRequest = ByteString.CopyFrom(request), DelegationProof = OwnerCodec.Write(proof) };
    }

    private int PortOf(int? configured, string key, int taken)
    {
        IPAddress address = IPAddress.Parse(options.Listen);
        if (configured is { } port)
        {
            return port is > 0 and <= ushort.MaxValue && port != taken && FreePort.IsFree(address, port)
                ? port : throw Refuse($"port {port} is in use or invalid: choose another for {key}");
        }

        // A claim lasts as long as the process, so repeated offers share one.
        lock (_gate)
        {
            if (!_claimed.TryGetValue(key, out int claimed) || !FreePort.IsFree(address, claimed))
            {
                _claimed[key] = Enumerable.Range(0, 2).Select(_ => FreePort.Find()).First(free => free != taken);
            }

            return _claimed[key];
        }
    }

    private static SwarmException Refuse(string reason) => new(ErrorCode.BrokerUnavailable, reason);
}
