using Microsoft.Extensions.Logging;
using Swarm.Agent.Fabric;
using Swarm.Agent.Ports;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Membership;

namespace Swarm.Agent.Pilots;

/// <summary>
/// Replicates this agent's outputs to other agents before it leaves permanently and its disk is lost.
/// </summary>
internal sealed class HandOver(ICoreReader reader, DiskContentStore store, IBlobSource peers, ILogger log)
{
    private const int AtOnce = 8;

    /// <summary>Replicates the outputs to the preferred agent, or else to another permanent member.</summary>
    internal async Task RunAsync(string first, CancellationToken cancellationToken)
    {
        (OutputManifest[] made, Member[] keepers) = await reader.QueryAsync(Read, cancellationToken);
        keepers = [.. keepers.OrderByDescending(keeper => keeper.Agent.Text == first)];
        Digest[] contents = [.. made.SelectMany(one => ContentProtection.NamedBy(one, store.TryOpen)).Distinct()];
        int count = 0;
        await Parallel.ForEachAsync(
            contents,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            async (digest, token) =>
            {
                if (store.SizeOf(digest) is { } sizeBytes && await GiveAsync(digest, sizeBytes, keepers, token))
                {
                    Interlocked.Increment(ref count);
                }
            });
        Log.HandedOver(log, count);
    }

    private static (OutputManifest[] Made, Member[] Keepers) Read(AgentCore core, Instant now)
    {
        CoreReading reading = core.Reading;
        return (
            [
                .. reading.Campaigns.Select(id => reading.Find(id)!).SelectMany(campaign => Enumerable
                    .Range(0, campaign.Graph.Activities.Count)
                    .Where(i => !(campaign.State.IsFinal() && campaign.Graph.Activities[i].IsIntermediate))
                    .Select(campaign.Activity)
                    .Where(one => one is { State: ActivityState.Completed, Outputs.Count: > 0 }
                        && one.Agent == core.Self.Agent)
                    .Select(one => one.Outputs!)),
            ],
            [
                .. reading.View.Members.Where(one => one.Agent != core.Self.Agent
                    && one.Capabilities.EndsMicros == 0 && !reading.IsSuspected(one.Agent, now)),
            ]);
    }

    private async ValueTask<bool> GiveAsync(
        Digest digest, long sizeBytes, Member[] keepers, CancellationToken cancellationToken)
    {
        string why = "no permanent agent is reachable";
        foreach (Member keeper in keepers)
        {
            try
            {
                await peers.KeepAsync(keeper.Agent, keeper.Endpoint, digest, sizeBytes, cancellationToken);
                return true;
            }
            catch (SwarmException refusal)
            {
                why = refusal.Message;
            }
        }

        Log.NotHandedOver(log, digest.Short, why);
        return false;
    }
}
