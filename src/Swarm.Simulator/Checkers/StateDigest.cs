using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>A fast, machine-independent hash of a core's replicated state.</summary>
internal static class StateDigest
{
    internal static ulong Of(CoreQueries queries)
    {
        ulong digest = Mix(queries.AppliedSequence, (ulong)queries.View.Epoch);
        digest = Mix(digest, queries.Policy.LastChange.Revision + (ulong)queries.Policy.Calls.LastCallMicros);
        foreach (Member member in queries.Candidates)
        {
            digest = Mix(digest, member.Key.Incarnation.Sequence);
        }

        foreach (Member member in queries.View.Members)
        {
            digest = Mix(digest, member.Key.Incarnation.Sequence);
        }

        foreach (CampaignId id in queries.Campaigns)
        {
            CampaignQueries campaign = queries.Find(id)!;
            digest = Mix(digest, (ulong)campaign.LastChange * 16 + (ulong)campaign.State);
            for (int i = 0; i < campaign.Graph.Activities.Count; i++)
            {
                ActivitySnapshot activity = campaign.Activity(i);
                digest = Mix(digest, (ulong)activity.Attempt.Number * 16 + (ulong)activity.State);
                digest = Mix(digest, activity.Agent is { } agent ? agent.Text[^1] : 0UL);
                digest = Mix(digest, (ulong)(activity.ReadyMicros ^ activity.BeganMicros));
            }
        }

        return digest;
    }

    private static ulong Mix(ulong digest, ulong value) => Rng.Mix(digest * 31 + value);
}
