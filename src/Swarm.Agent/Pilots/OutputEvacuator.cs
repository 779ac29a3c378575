using Microsoft.Extensions.Logging;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Pilots;

/// <summary>
/// Replicates this agent's outputs to other agents before it leaves permanently and its disk is lost.
/// </summary>
internal sealed class OutputEvacuator(ICoreReader reader, DiskContentStore store, IBlobSource peers, ILogger log)
{
    private const int MaxParallelism = 8;

    /// <summary>Replicates the outputs to the preferred agent, or else to another permanent member.</summary>
    internal async Task RunAsync(string first, CancellationToken cancellationToken)
    {
        (OutputManifest[] manifests, Member[] targets) = await reader.QueryAsync(Read, cancellationToken);
        targets = [.. targets.OrderByDescending(target => target.Agent.Text == first)];
        Digest[] blobs = [.. manifests.SelectMany(one => ContentProtection.DigestsOf(one, store.TryOpen)).Distinct()];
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
    }

    private static (OutputManifest[] Manifests, Member[] Targets) Read(AgentCore core, Instant now)
    {
        CoreQueries queries = core.Queries;
        return (
            [
                .. queries.Campaigns.Select(id => queries.Find(id)!).SelectMany(campaign => Enumerable
                    .Range(0, campaign.Graph.Activities.Count)
                    .Where(i => !(campaign.State.IsFinal() && campaign.Graph.Activities[i].IsIntermediate))
                    .Select(campaign.Activity)
                    .Where(one => one is { State: ActivityState.Completed, Outputs.Count: > 0 }
                        && one.Agent == core.Self.Agent)
                    .Select(one => one.Outputs!)),
            ],
            [
                .. queries.View.Members.Where(one => one.Agent != core.Self.Agent
                    && one.Capabilities.EndsMicros == 0 && !queries.IsSuspected(one.Agent, now)),
            ]);
    }

    private async ValueTask<bool> ReplicateAsync(
        Digest digest, long sizeBytes, Member[] targets, CancellationToken cancellationToken)
    {
        string reason = "no permanent agent is reachable";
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
