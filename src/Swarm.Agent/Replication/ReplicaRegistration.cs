using System.Collections.Concurrent;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>
/// Presents this agent's certificate to every replica, because each server admits only the agents that have done so,
/// and learns from their replies whether the replicas have changed.
/// </summary>
internal sealed class ReplicaRegistration(PeerIdentity identity, GrpcPeerTransport peers, ReplicaDirectory directory)
{
    private readonly ConcurrentDictionary<string, (long Since, Model.Digest Certificate)> _admitted = new();

    /// <summary>Whether any of the known servers has admitted this agent.</summary>
    internal bool HasReachedReplica => directory.Current.Servers().Any(server => _admitted.ContainsKey(server.Agent));

    /// <summary>Registers with the replicas that lack the current certificate.</summary>
    /// <param name="all">Whether to ask the others too.</param>
    /// <param name="cancellationToken">Ends the calls.</param>
    /// <returns>Whether all have it now.</returns>
    internal async Task<bool> RegisterAsync(bool all, CancellationToken cancellationToken) =>
        (await Task.WhenAll(directory.Current.Servers()
            .Where(replica => replica.Agent != identity.Self.Text
                && (all || _admitted.GetValueOrDefault(replica.Agent) != (replica.SinceMicros,
                    identity.Credentials.Fingerprint)))
            .Select(replica => RegisterAsync(replica, cancellationToken)))).All(isAdmitted => isAdmitted);

    /// <summary>Registers with the replicas. A seed is believed about them only if no known one answers.</summary>
    internal async Task FollowSeedAsync(PeerWelcome seed, CancellationToken cancellationToken)
    {
        directory.AdoptFromMember(seed.Host, seed.Replicas);
        ReplicaSet asked = directory.Current;
        await RegisterAsync(all: false, cancellationToken);
        if (!HasReachedReplica)
        {
            directory.AdoptFromSeed(seed.Host, seed.Replicas);
        }

        if (!ReferenceEquals(asked, directory.Current))
        {
            await RegisterAsync(all: false, cancellationToken);
        }
    }

    /// <summary>Registers with one agent, and returns whether it answers and runs its server.</summary>
    internal async Task<bool> RegisterAsync(Replica replica, CancellationToken cancellationToken)
    {
        Model.Digest certificate = identity.Credentials.Fingerprint;
        try
        {
            PeerWelcome welcome = await peers.JoinAsync(replica.Agent, replica.Endpoint, cancellationToken);
            if (welcome.Host.Text != replica.Agent)
            {
                return false;
            }

            directory.AdoptFromMember(welcome.Host, welcome.Replicas);
            if (welcome.RunsReplica)
            {
                _admitted[replica.Agent] = (replica.SinceMicros, certificate);
            }

            return welcome.RunsReplica;
        }
        catch (Exception e) when (e is SwarmException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The replica is down; the others serve this agent meanwhile.
            return false;
        }
    }
}
