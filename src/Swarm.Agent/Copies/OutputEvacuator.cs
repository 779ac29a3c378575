using Microsoft.Extensions.Logging;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Agent.Copies;

/// <summary>Replicates content to other agents before this one retires and its disk is lost.</summary>
internal sealed class OutputEvacuator(ICoreReader reader, DiskContentStore store, IBlobSource peers, ILogger log)
{
    private const int MaxParallelism = 8;

    /// <summary>Replicates those of some blobs that are stored here.</summary>
    /// <returns>How many of them no agent took.</returns>
    internal async Task<int> ReplicateAsync(IEnumerable<Digest> digests, CancellationToken cancellationToken)
    {
        Member[] targets = await reader.QueryAsync(FindTargets, cancellationToken);
        Digest[] blobs = [.. digests.Distinct().Where(digest => store.SizeOf(digest) is not null)];
        int count = 0;
        await Parallel.ForEachAsync(
            blobs,
            new ParallelOptions { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = cancellationToken },
            async (digest, token) =>
            {
                if (store.SizeOf(digest) is { } sizeBytes && await ReplicateAsync(digest, sizeBytes, targets, token))
                {
                    Interlocked.Increment(ref count);
                }
            });
        Log.HandedOver(log, count);
        return blobs.Length - count;
    }

    private static Member[] FindTargets(AgentCore core, Instant now) =>
    [
        .. core.Queries.View.Members
            .Where(one => one.Agent != core.Self.Agent && !core.Queries.IsSuspected(one.Agent, now)),
    ];

    private async ValueTask<bool> ReplicateAsync(
        Digest digest, long sizeBytes, Member[] targets, CancellationToken cancellationToken)
    {
        string reason = "no other agent is reachable";
        foreach (Member target in targets)
        {
            try
            {
                await peers.KeepAsync(target.Agent, target.Endpoint, digest, sizeBytes, cancellationToken);
                return true;
            }
            catch (SwarmException refusal)
            {
                reason = refusal.Message;
            }
        }

        Log.NotHandedOver(log, digest.Short, reason);
        return false;
    }
}
