using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Says what keeps a ready activity in the queue: a concurrency limit, the activities ahead, or a reservation.
/// </summary>
internal static class QueueExplainer
{
    private const int MaxNamed = 3;

    /// <summary>One sentence for each full limit of an activity.</summary>
    internal static IEnumerable<StatusNote> FullLimits(CampaignLedger ledger, CampaignRecord campaign, int index)
    {
        foreach (ConcurrencyLimit limit in campaign.Graph.Activities[index].Limits)
        {
            int count = ledger.Ready.Limits.CountOf(campaign, limit.Name);
            if (count >= limit.Max)
            {
                IEnumerable<string> holders =
                    from other in ledger.Campaigns
                    where !other.IsFinal && other.Owner.Name == campaign.Owner.Name
                    from i in Enumerable.Range(0, other.Activities.Length)
                    where other.Activities[i].State.IsOpen() && !other.IsReuseCheck(i)
                        && other.Graph.Activities[i].Limits.Any(held => held.Name == limit.Name)
                    select NameOf(other, i, campaign);
                yield return StatusNote.Of(
                    $"it waits for the limit '{limit.Name}', which allows {limit.Max} at a time; "
                    + $"in use by {List(holders, count)}",
                    WaitKind.Limit,
                    limit.Name);
            }
        }
    }

    /// <summary>Sentences about the activities ahead of one; none if it is first.</summary>
    internal static IEnumerable<StatusNote> Ahead(CampaignLedger ledger, CampaignRecord campaign, int index)
    {
        ActivityId id = new(campaign.Graph.Id, index);
        ReadyScan scan = ledger.Ready.ScanAll();
        Dictionary<CampaignRecord, int> counts = [];
        List<string> first = [];
        int total = 0;
        foreach (ReadyActivity ready in scan.Activities.TakeWhile(ready => ready.Activity != id)
            .Take(BidBuilder.MaxScanned))
        {
            CampaignRecord other = ledger.Find(ready.Campaign)!;
            scan.Charge(other, ready.Index);
            counts[other] = counts.GetValueOrDefault(other) + 1;
            if (total++ < MaxNamed)
            {
                first.Add(NameOf(other, ready.Index, campaign));
            }
        }

        if (total == 0)
        {
            yield break;
        }

        string many = total == 1 ? "1 activity is"
            : $"{(total == BidBuilder.MaxScanned ? "at least " : "")}{total} activities are";
        yield return StatusNote.Of($"{many} ahead of it in the queue: {List(first, total)}", WaitKind.Queue);
        if (counts.Count > 1 || !counts.ContainsKey(campaign))
        {
            IEnumerable<string> sources = counts.OrderByDescending(one => one.Value).ThenBy(one => one.Key.Accepted)
                .Select(one => $"{one.Value} of {Describe(one.Key, campaign)}");
            yield return StatusNote.Of($"ahead of it are {List(sources, counts.Count)}", WaitKind.Queue);
        }
    }

    /// <summary>
    /// A sentence if a member has cores for an activity, and one ahead of it needs more than are free there.
    /// </summary>
    internal static string? ReservedCores(CampaignLedger ledger, CampaignRecord campaign, int index, Member member)
    {
        long free = member.Capabilities.Total.MilliCores - ledger.HeldMilliCores(member.Agent);
        if (member.Capabilities.Workers is not null || member.Capabilities.Submits(campaign.Spec(index))
            || free < campaign.Spec(index).Resources.MilliCores)
        {
            return null;
        }

        ReadyScan scan = ledger.Ready.ScanAll();
        foreach (ReadyActivity ready in scan.Activities
            .TakeWhile(ready => ready.Activity != new ActivityId(campaign.Graph.Id, index))
            .Take(BidBuilder.MaxEvaluated))
        {
            CampaignRecord other = ledger.Find(ready.Campaign)!;
            ActivitySpec spec = other.Spec(ready.Index);
            if (spec.Resources.MilliCores > free && !member.Capabilities.Submits(spec)
                && member.Capabilities.CanRun(member.Agent, other.Owner, spec))
            {
                return $"the free cores of {member.Agent} are reserved for {NameOf(other, ready.Index, campaign)}, "
                    + "which needs more; work that is known to end in time may use them";
            }

            scan.Charge(other, ready.Index);
        }

        return null;
    }

    /// <summary>An activity's name, with its campaign if that is another than the one being explained.</summary>
    internal static string NameOf(CampaignRecord campaign, int index, CampaignRecord explained) =>
        $"'{campaign.Graph.Activities[index].Name}'"
        + (campaign == explained ? "" : $" of campaign {campaign.Graph.Id}");

    private static string Describe(CampaignRecord other, CampaignRecord explained) =>
        other == explained ? "its own campaign"
        : other.Owner.Name != explained.Owner.Name ? $"campaign {other.Graph.Id} (fair share of {other.Owner})"
        : other.Graph.Settings.Priority != explained.Graph.Settings.Priority
            ? $"campaign {other.Graph.Id} (priority {other.Graph.Settings.Priority})"
        : $"campaign {other.Graph.Id}";

    private static string List(IEnumerable<string> items, int count) =>
        string.Join(", ", items.Take(MaxNamed)) + (count > MaxNamed ? $" and {count - MaxNamed} more" : "");
}
