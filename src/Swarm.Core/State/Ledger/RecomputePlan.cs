using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>The lost results that have to be computed again, and how long that takes at best.</summary>
/// <remarks>Replay depends on it: a change to what it selects or estimates is a new replicated rule.</remarks>
internal sealed class RecomputePlan
{
    private readonly CampaignRecord _campaign;
    private readonly Dictionary<int, long> _endMillis = [];

    /// <summary>Selects, among lost results, those that a waiting activity needs directly or through others.</summary>
    internal RecomputePlan(CampaignRecord campaign, SortedSet<int> lost)
    {
        _campaign = campaign;
        Readers = [.. lost.SelectMany(one => campaign.Graph.Children(one).ToArray()).Where(IsWaiting)];
        Wanted = [.. Readers.SelectMany(campaign.ProducersOf).Where(lost.Contains)];
        Stack<int> open = new(Wanted.Reverse());
        while (open.TryPeek(out int index))
        {
            int[] inputs = _endMillis.ContainsKey(index) ? [] : [.. campaign.ProducersOf(index).Where(lost.Contains)];
            int[] unplanned = [.. inputs.Where(input => !_endMillis.ContainsKey(input))];
            Array.ForEach(unplanned, open.Push);
            if (unplanned.Length == 0 && !_endMillis.ContainsKey(open.Pop()))
            {
                long start = inputs.Select(input => _endMillis[input]).DefaultIfEmpty().Max();
                _endMillis[index] = start + campaign.Activities[index].RunMillis;
                Producers.Add(index);
            }
        }

        bool IsWaiting(int child) => NeedsInputs(campaign, child);
    }

    /// <summary>The activities that have yet to fetch their inputs, and depend on a lost result.</summary>
    internal SortedSet<int> Readers { get; }

    /// <summary>The lost results that those read.</summary>
    internal SortedSet<int> Wanted { get; }

    /// <summary>All activities to run again, each after those whose outputs it reads.</summary>
    internal List<int> Producers { get; } = [];

    /// <summary>Whether an activity has yet to fetch its inputs. A hook counts once its event has happened.</summary>
    internal static bool NeedsInputs(CampaignRecord campaign, int index) =>
        campaign.Activities[index].State
            is ActivityState.Created or ActivityState.Queued or ActivityState.Assigned or ActivityState.StagingIn
        && !HookTransitions.IsHeld(campaign, index) && !campaign.IsReuseCheck(index);

    /// <summary>
    /// Whether an activity has a result that a member should hold. Those at other sites, and reused intermediates that
    /// nobody has looked for, have rules of their own. Every agent has one that is in the log.
    /// </summary>
    internal static bool CanBeLost(CampaignRecord campaign, int index) =>
        campaign.Activities[index] is { State: ActivityState.Completed, Holder.Agent.IsSite: false }
        && campaign.Activities[index].Outputs?.Content is null && !campaign.Reuse.IsUnverified(index);

    /// <summary>The longest chain of runs, or their total spread over all cores if that takes longer.</summary>
    internal long IdealMillis(MemberView view)
    {
        Int128 work = Producers.Aggregate(Int128.Zero, (sum, index) =>
            sum + ((long)_campaign.Activities[index].RunMillis * _campaign.Spec(index).Resources.MilliCores));
        long milliCores = Math.Max(1, view.Members.Sum(member => (long)member.Capabilities.Total.MilliCores));
        return Math.Max(_endMillis.Values.Max(), long.CreateSaturating(work / milliCores));
    }
}
