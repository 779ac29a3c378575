using Microsoft.Extensions.Logging;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Snapshots;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>Applies the replication entries of the log, which the core skips.</summary>
internal sealed class ReplicationFeed(
    PeerIdentity identity,
    JetStreamEventLog log,
    ReplicaDirectory directory,
    ReplicationController controller,
    ILogger<ReplicationFeed> logger)
{
    private const int MaxIssuerGrants = 16;

    // What the log alone says. The directory also has what peers reported, which a snapshot must not hold.
    private HostState _logged = new("", new(), []);

    internal void OnCaughtUp() => controller.EventLog = log;

    /// <summary>Handles an authenticated entry.</summary>
    internal void OnEntry(AgentInput.LogEntryRead entry)
    {
        if (entry.Event is not (LogEntry.ReplicasRequested or LogEntry.ReplicaReported))
        {
            return;
        }

        directory.Apply(entry);
        _logged = _logged with { Replicas = _logged.Replicas.Apply(entry) };
        Protocol.V1.ReplicaReport? report =
            entry.Event is LogEntry.ReplicaReported reported ? ReplicaSets.Parse(reported) : null;
        if (entry.Event is LogEntry.ReplicasRequested)
        {
            controller.GrantCount = 0;
        }
        else if (report is { Plan.Chosen.Count: > 0 and int chosen })
        {
            // The planner chooses only agents that have their grants.
            controller.GrantCount = chosen;
        }
        else if (report is { Completed: true })
        {
            // The grants are appended while the change is in progress.
            _logged.IssuerGrants.ToList().ForEach(Install);
        }
        else if (report is { Delegation: { Length: > 0 } grant })
        {
            _logged = _logged with { IssuerGrants = [.. _logged.IssuerGrants.TakeLast(MaxIssuerGrants - 1), grant] };
            controller.GrantCount++;
            Install(grant);
        }
    }

    /// <summary>The state for a snapshot.</summary>
    internal HostState Save(string trust) => _logged with { Trust = trust };

    /// <summary>Continues from a snapshot.</summary>
    internal void Load(HostState state)
    {
        _logged = state;
        directory.Adopt(state.Replicas);
        foreach (string grant in state.IssuerGrants)
        {
            Install(grant);
        }
    }

    private void Install(string grant)
    {
        if (directory.Current.HasReplica(identity.Self.Text)
            && IssuerGrantRequests.TryInstall(identity.Credentials, grant))
        {
            Replication.Log.IssuerGrantInstalled(logger, identity.Credentials.Issuer?.NotAfter);
        }
    }
}
