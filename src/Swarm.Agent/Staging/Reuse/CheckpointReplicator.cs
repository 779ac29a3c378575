using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>Replicates a checkpoint to a second agent, so that it survives the loss of this one.</summary>
internal sealed class CheckpointReplicator(
    DiskContentStore store, IBlobSource blobs, Func<RunOrder, CancellationToken, Task<Member[]>> peers)
{
    private const int MaxPeers = 3;
    private const int MaxConcurrent = 8;

    /// <summary>The other live members, first those that could run the next attempt.</summary>
    internal static Member[] PeersFor(AgentCore core, Instant now, RunOrder order) =>
    [
        .. core.Queries.View.Members
            .Where(member => member.Agent != core.Self.Agent && !core.Queries.IsSuspected(member.Agent, now))
            .OrderBy(member => !member.Capabilities.CanRun(member.Agent, order.Spec))
            .ThenBy(
                member => Digest.Of(System.Text.Encoding.UTF8.GetBytes($"{order.Activity} {member.Agent}")).ToString(),
                StringComparer.Ordinal)
            .Take(MaxPeers),
    ];

    /// <summary>Copies a checkpoint to the first peer that accepts all of it.</summary>
    /// <returns>Why no peer did; null if one did, or if there is none.</returns>
    internal async Task<string?> ReplicateAsync(
        RunOrder order, OutputManifest manifest, CancellationToken cancellationToken)
    {
        // A small file has a short time limit, so it must not queue behind large ones for the peer's transfer slots.
        Digest[] contents = [.. ContentProtection.DigestsOf(manifest, store.TryOpen).Distinct().OrderBy(store.SizeOf)];
        ParallelOptions options = new()
        {
            MaxDegreeOfParallelism = MaxConcurrent,
            CancellationToken = cancellationToken,
        };
        string? problem = null;
        foreach (Member peer in await peers(order, cancellationToken))
        {
            try
            {
                await Parallel.ForEachAsync(
                    contents,
                    options,
                    (digest, token) => store.SizeOf(digest) is { } sizeBytes
                        ? blobs.KeepAsync(peer.Agent, peer.Endpoint, digest, sizeBytes, token)
                        : ValueTask.CompletedTask);
                return null;
            }
            catch (SwarmException refusal)
            {
                problem = $"{peer.Agent}: {refusal.Message}";
            }
        }

        return problem;
    }
}
