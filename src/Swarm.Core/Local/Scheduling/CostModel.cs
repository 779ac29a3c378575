using Swarm.Core.Local.DataLocation;
using Swarm.Core.Local.Sites;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Estimates the time until an activity would finish at this agent, in microseconds. It is the sum of <c>wait</c>
/// (until a lane is free), <c>move</c> (latency plus missing bytes over the link rate), <c>run</c> (expected work over
/// relative speed) and <c>ship</c> (the delay that transferring its outputs causes its readers). The terms are
/// additive, so they can be displayed.
/// </summary>
internal sealed class CostModel(CoreSettings settings, ReplicatedState state, LinkTable links, HeldOutputs held)
{
    private const int MaxChildren = 64;

    private readonly StagedInputs _staged = new();

    /// <summary>The sizes of inputs at other agents.</summary>
    internal InputSizeTable Sizes { get; } = new(state);

    /// <summary>The estimates for linked sites.</summary>
    internal SiteCosts Sites => field ??= new SiteCosts(settings, state, Sizes.SizeOf);

    /// <summary>Forgets old measurements.</summary>
    internal void Expire(Instant now) => links.Expire(now);

    /// <summary>Asks the holders for the sizes of an activity's inputs at other agents.</summary>
    /// <returns>Whether an answer is still expected for an input that would have to be fetched.</returns>
    internal bool WantSizes(CampaignRecord campaign, int index, MemberKey self, Instant now)
    {
        bool isPending = false;
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.At at && !settings.Capabilities.MatchesPlacement(self.Agent, at.Place))
            {
                isPending |= Sizes.Want(at, now) && !IsCached(at);
            }
        }

        return isPending;
    }

    /// <summary>Records that the inputs of an activity are in this agent's store.</summary>
    internal void OnStaged(CampaignRecord campaign, int index)
    {
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.At at)
            {
                _staged.Add(new StagedInputs.Key(at), Sizes.SizeOf(at), state.BrokerMicros);
            }
            else if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
                && campaign.Activities[producer].Outputs is { } manifest)
            {
                _staged.Add(new StagedInputs.Key(null, manifest.Digest, output.Path), null, state.BrokerMicros);
            }
        }
    }

    /// <summary>The terms that depend on the activity.</summary>
    /// <param name="campaign">Its campaign.</param>
    /// <param name="index">The activity.</param>
    /// <param name="self">This agent.</param>
    /// <param name="isOptimistic">Whether to leave out unknown sizes, latencies and inconclusive slow rates.</param>
    internal BidItem Terms(CampaignRecord campaign, int index, MemberKey self, bool isOptimistic = false)
    {
        Attempt attempt = campaign.Activities[index].Attempt;
        int speed = settings.Capabilities.SpeedPermille;
        return new BidItem(
            new ActivityId(campaign.Graph.Id, index),
            attempt,
            MoveMicros(campaign, index, self, isOptimistic),
            state.History.ExpectedMicros(campaign.Graph, index, speed),
            links.MicrosFromHere(ShipBytes(campaign.Graph, index)));
    }

    /// <summary>
    /// The expected output bytes to transfer to readers, weighted. An output with one child that has no other parent
    /// probably stays local. A join fetches its inputs in sequence, so each delays it by between one and all of them;
    /// the square root of their number is the compromise.
    /// </summary>
    internal long ShipBytes(CampaignGraph graph, int index)
    {
        ReadOnlySpan<int> children = graph.Children(index);
        double max = 0;
        for (int i = 0; i < Math.Min(children.Length, MaxChildren); i++)
        {
            int parents = graph.Parents(children[i]).Length;
            int width = Math.Max(children.Length, parents);
            max = Math.Max(max, Math.Sqrt(parents) * (1 - 1.0 / width));
        }

        return max > 0 ? (long)(max * state.History.OutputBytes(graph, index)) : 0;
    }

    /// <summary>
    /// The most time that running here could save: fetching the local inputs and shipping the outputs over the slowest
    /// link.
    /// </summary>
    internal long SparedMicros(CampaignRecord campaign, int index, MemberKey self) =>
        links.MicrosAtWorst(long.CreateSaturating(
            (Int128)HeldBytes(campaign, index, self) + ShipBytes(campaign.Graph, index)));

    /// <summary>The bytes that an activity would have to fetch.</summary>
    internal long MoveBytes(CampaignRecord campaign, int index, MemberKey self) =>
        long.CreateSaturating(Moves(campaign, index, self).Sum(move => (double)(move.Bytes ?? UnknownBytes)));

    /// <summary>Whether an input of an activity is stored here.</summary>
    internal bool HoldsSome(CampaignRecord campaign, int index, MemberKey self) =>
        campaign.Graph.Activities[index].Inputs.Count > 0
        && (HeldBytes(campaign, index, self) > 0 || ReadsOwnPath(campaign, index, self));

    /// <summary>Whether an activity reads a path at this agent, which may be of any size.</summary>
    internal bool ReadsOwnPath(CampaignRecord campaign, int index, MemberKey self) =>
        campaign.Graph.Activities[index].Inputs.Any(
            input => input.Ref is DataRef.At at && settings.Capabilities.MatchesPlacement(self.Agent, at.Place));

    private long HeldBytes(CampaignRecord campaign, int index, MemberKey self)
    {
        long bytes = 0;
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
                && campaign.Activities[producer].Outputs is { } manifest && IsHere(campaign, producer, output, self))
            {
                bytes = long.CreateSaturating((Int128)bytes + manifest.BytesAt(output.Path));
            }
            else if (input.Ref is DataRef.At at && IsCached(at))
            {
                bytes = long.CreateSaturating((Int128)bytes + (Sizes.SizeOf(at) ?? 0));
            }
        }

        return bytes;
    }

    private long UnknownBytes => settings.UnknownSizeBytes;

    private bool IsCached(DataRef.At at) => _staged.Has(new StagedInputs.Key(at), Sizes.SizeOf(at), state.BrokerMicros);

    private bool IsHere(CampaignRecord campaign, int producer, DataRef.Output output, MemberKey self)
    {
        ref readonly ActivityRecord produced = ref campaign.Activities[producer];
        return produced.Holder.Agent == self.Agent || held.Has(new ActivityId(campaign.Graph.Id, producer))
            || _staged.Has(new StagedInputs.Key(null, produced.Outputs!.Digest, output.Path), null, state.BrokerMicros);
    }

    // Inputs are fetched in parallel: their latencies overlap, and their bytes share the link.
    private long MoveMicros(CampaignRecord campaign, int index, MemberKey self, bool isOptimistic)
    {
        (long latency, long flow) = (0, 0);
        foreach ((AgentId from, long? bytes) in Moves(campaign, index, self))
        {
            latency = Math.Max(latency, isOptimistic ? 0 : links.LatencyMicros(from));
            flow += links.FlowMicros(from, bytes ?? (isOptimistic ? 0 : UnknownBytes), isOptimistic);
        }

        return latency + flow;
    }

    // The size is null while the holder has not reported it.
    private IEnumerable<(AgentId From, long? Bytes)> Moves(CampaignRecord campaign, int index, MemberKey self)
    {
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer))
            {
                ActivityRecord produced = campaign.Activities[producer];
                if (produced.Outputs is { } manifest && !IsHere(campaign, producer, output, self))
                {
                    yield return (produced.Holder.Agent, manifest.BytesAt(output.Path));
                }
            }
            else if (input.Ref is DataRef.At at && !settings.Capabilities.MatchesPlacement(self.Agent, at.Place)
                && !IsCached(at))
            {
                yield return (state.View.MembersAt(at.Place) is [Member holder, ..] ? holder.Agent : default,
                    Sizes.SizeOf(at));
            }
        }
    }
}
