using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of the limit on self-assignments: it finds the assignments of a decision that must be ignored.
/// </summary>
internal sealed class ShareChecker(int seats)
{
    // In fifths of an assignment for each seat, as the earnings of 1.2 / n are then whole.
    private Dictionary<(int Bucket, AgentId Agent), long> _balances = [];

    /// <summary>Whether the current view's proposers rotate.</summary>
    internal bool Rotates { get; private set; }

    /// <summary>Starts a view under a protocol version.</summary>
    internal void OnView(MemberView view, int protocol)
    {
        Rotates = protocol >= 7;
        _balances = _balances
            .Where(one => one.Value < 0 && one.Key.Bucket < view.Buckets && view.Find(one.Key.Agent) is not null)
            .ToDictionary();
    }

    /// <summary>Accounts for an applied decision, and returns it without the assignments beyond the limit.</summary>
    internal LogEntry.Assigned Apply(LogEntry.Assigned decided, List<AgentEvent> events, CoreQueries queries)
    {
        (Slot slot, MemberKey proposer) = (decided.Slot, decided.Batch.Proposer);
        IReadOnlyList<MemberKey> members = Committee.Of(queries.Swarm, queries.View, slot.Bucket, seats).Members;
        if (!Rotates || members.Count < 4)
        {
            return decided;
        }

        HashSet<(ActivityId, Attempt, AgentId?)> opened =
        [
            .. events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change)
                .Where(change => change is { Activity: >= 0, State: ActivityState.Assigned })
                .Select(change => (new ActivityId(change.Campaign, change.Activity), change.Attempt, change.Agent)),
        ];
        bool isLimited = decided.Certificate.Ballot < members.Count && queries.View.Has(proposer);
        long cost = 5 * members.Count;
        long overdraft =
            isLimited ? 16 + (queries.View.Find(proposer.Agent)!.Capabilities.Resources.MilliCores / 1000) : 0;
        List<BatchItem> kept = [];
        int earning = 0;
        foreach (BatchItem item in decided.Batch.Items)
        {
            bool isCharged = isLimited && item.Winner == proposer && HasAlternative(item, queries);
            if (isCharged && _balances.GetValueOrDefault((slot.Bucket, proposer.Agent)) - cost < -overdraft * cost)
            {
                continue;
            }

            kept.Add(item);
            if (queries.View.Has(item.Winner) && opened.Remove((item.Activity, item.Attempt, item.Winner.Agent)))
            {
                earning += isCharged || item.Winner != proposer ? 1 : 0;
                Add(slot.Bucket, item.Winner.Agent, isCharged ? -cost : 0);
            }
        }

        foreach (MemberKey member in members)
        {
            Add(slot.Bucket, member.Agent, 6 * earning);
        }

        if (slot.Number % 32 == 31)
        {
            AgentId ending = members[(int)((slot.Epoch + (slot.Number / 32)) % members.Count)].Agent;
            Add(slot.Bucket, ending, -Math.Max(0, _balances[(slot.Bucket, ending)]));
        }

        return decided with { Batch = decided.Batch with { Items = kept } };
    }

    private void Add(int bucket, AgentId agent, long amount) =>
        _balances[(bucket, agent)] = _balances.GetValueOrDefault((bucket, agent)) + amount;

    private static bool HasAlternative(BatchItem item, CoreQueries queries) =>
        queries.Find(item.Activity.Campaign) is { } campaign
        && (uint)item.Activity.Index < (uint)campaign.Graph.Activities.Count
        && queries.View.Members.Any(other => other.Key != item.Winner && other.Capabilities.CanRun(
            other.Agent, campaign.Owner, campaign.Graph.Activities[item.Activity.Index]));
}
