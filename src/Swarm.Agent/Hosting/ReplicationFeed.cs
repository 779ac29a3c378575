using Microsoft.Extensions.Logging;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Administration;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>Takes the replication entries out of the log before it reaches the core.</summary>
internal sealed class ReplicationFeed(
    PeerIdentity identity,
    JetStreamEventLog log,
    ReplicaDirectory directory,
    ReplicationController controller,
    ILogger<ReplicationFeed> logger)
{
    /// <summary>Handles an authenticated input, and returns whether the core must not see it.</summary>
    internal bool Consumes(AgentInput input)
    {
        if (input is AgentInput.CaughtUp)
        {
            controller.EventLog = log;
        }

        if (input is not AgentInput.LogEntryRead
            {
                Event: LogEntry.ReplicasRequested
            or LogEntry.ReplicaReported
            } entry)
        {
            return false;
        }

        directory.Apply(entry);
        if (entry.Event is LogEntry.ReplicaReported reported && directory.Current.HasReplica(identity.Self.Text)
            && ReplicaSets.Parse(reported) is { Delegation: { Length: > 0 } delegation }
            && DelegationRequests.TryInstall(identity.Credentials, delegation))
        {
            Replication.Log.DelegationInstalled(logger, identity.Credentials.Issuer?.NotAfter);
        }

        return true;
    }
}
