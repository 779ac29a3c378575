using Swarm.Core.Ledger;
using Swarm.Core.Membership;

namespace Swarm.Core.Scheduling;

/// <summary>
/// What an activity would cost at this agent: the time until it is done, in microseconds, as the sum of
/// <c>wait</c> (until a lane is free), <c>move</c> (bytes that are not here / measured bandwidth of their link),
/// <c>run</c> (expected work / relative speed) and <c>ship</c> (how long what it leaves here would hold up its
/// readers). Not a ratio: terms add up and can be shown.
/// </summary>
internal sealed class CostModel(CoreSettings settings, LogFold fold, LinkTable links, HeldOutputs held)
{
    private const int MaxChildren = 64;

    /// <summary>The sizes of inputs at other agents.</summary>
    internal InputSizeTable Sizes { get; } = new(fold);

    /// <summary>The terms that depend on the activity.</summary>
    internal BidItem Terms(CampaignRecord campaign, int index, MemberKey self)
    {
        Attempt attempt = campaign.Activities[index].Attempt;
        int speed = settings.Capabilities.SpeedPermille;
        return new BidItem(
            new ActivityId(campaign.Graph.Id, index),
            attempt,
            MoveMicros(campaign, index, self),
            fold.History.Expect(campaign.Graph, index, speed),
            links.MicrosFromHere(ShipBytes(campaign.Graph, index)));
    }

    /// <summary>
    /// How many bytes an activity's output is expected to weigh on the way to its readers. One that is read by its only
    /// child alone is likely to stay; the inputs of one that joins many are fetched one after the other, so each of
    /// them holds up what all others waited for: the root of their number lies between one and all of them.
    /// </summary>
    internal long ShipBytes(CampaignGraph graph, int index)
    {
        ReadOnlySpan<int> children = graph.Children(index);
        double most = 0;
        for (int i = 0; i < Math.Min(children.Length, MaxChildren); i++)
        {
            int parents = graph.Parents(children[i]).Length;
            int width = Math.Max(children.Length, parents);
            most = Math.Max(most, Math.Sqrt(parents) * (1 - 1.0 / width));
        }

        return most > 0 ? (long)(most * fold.History.LeftBytes(graph, index)) : 0;
    }

    /// <summary>
    /// How much longer others might take than this agent, that is not known to be slow: to fetch what is here, and to
    /// ship what they would leave.
    /// </summary>
    internal long SparedMicros(CampaignRecord campaign, int index, MemberKey self) =>
        links.MicrosAtWorst(HeldBytes(campaign, index, self) + ShipBytes(campaign.Graph, index));

    /// <summary>The bytes an activity would have to fetch, and how long that takes.</summary>
    internal long MoveBytes(CampaignRecord campaign, int index, MemberKey self) =>
        long.CreateSaturating(Moves(campaign, index, self).Sum(move => (double)move.Bytes));

    /// <summary>Whether something that an activity reads was made or is held here.</summary>
    internal bool HoldsSome(CampaignRecord campaign, int index, MemberKey self) =>
        campaign.Graph.Activities[index].Inputs.Count > 0 && HeldBytes(campaign, index, self) > 0;

    private long HeldBytes(CampaignRecord campaign, int index, MemberKey self)
    {
        long bytes = 0;
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
                && campaign.Activities[producer] is { Outputs: { } manifest } made
                && (made.Holder.Agent == self.Agent || held.Has(new ActivityId(campaign.Graph.Id, producer))))
            {
                bytes += BytesOf(manifest, output.Path);
            }
        }

        return bytes;
    }

    private long MoveMicros(CampaignRecord campaign, int index, MemberKey self) =>
        Moves(campaign, index, self).Sum(move => links.MicrosFor(move.From, move.Bytes));

    private IEnumerable<(AgentId From, long Bytes)> Moves(CampaignRecord campaign, int index, MemberKey self)
    {
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer))
            {
                ActivityRecord made = campaign.Activities[producer];
                ActivityId id = new(campaign.Graph.Id, producer);
                if (made.Outputs is { } manifest && made.Holder.Agent != self.Agent && !held.Has(id))
                {
                    yield return (made.Holder.Agent, BytesOf(manifest, output.Path));
                }
            }
            else if (input.Ref is DataRef.At at && !settings.Capabilities.IsAt(self.Agent, at.Place))
            {
                Member? holder = fold.View.Members.FirstOrDefault(
                    member => member.Capabilities.IsAt(member.Agent, at.Place));
                yield return (holder?.Agent ?? default, settings.UnknownSizeBytes);
            }
        }
    }

    private static long BytesOf(OutputManifest manifest, string path) =>
        path.Length == 0 || manifest.Files is null
            ? manifest.TotalBytes
            : manifest.Files
                .Where(file => RefPath.IsWithin(file.Path, path)
                    || file.Path.EndsWith("/" + path, StringComparison.Ordinal))
                .Sum(file => file.SizeBytes);
}
