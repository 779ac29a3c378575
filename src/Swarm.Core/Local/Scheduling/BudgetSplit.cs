using Swarm.Core.Policies;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Divides an agent's budget among the independently decided buckets, so that no core is offered twice and the most
/// urgent work gets the cores. Every agent lines up the ready work of all buckets against the free cores of all agents,
/// both from the log, and offers its cores to the buckets of the work opposite them. Work that the agent cannot start
/// is skipped.
/// </summary>
internal sealed class BudgetSplit
{
    private const int MaxUrgent = 1024;
    private const int MaxTurns = 16;

    private readonly ReplicatedState _state;
    private readonly int[] _shares;
    private readonly List<(ActivityId Activity, int MilliCores)> _given = [];

    private BudgetSplit(ReplicatedState state, int budgetMilliCores)
    {
        _state = state;
        _shares = new int[state.View.Buckets];
        Array.Fill(_shares, budgetMilliCores);
    }

    /// <summary>Divides an agent's budget.</summary>
    internal static BudgetSplit Of(ReplicatedState state, AgentId self, Budget budget)
    {
        BudgetSplit split = new(state, budget.MilliCores);
        if (state.View.Buckets > 1 && budget.MilliCores > 0)
        {
            Array.Clear(split._shares);
            (long before, long all) = FreeOf(state, self);

            // The window grows with each turn, so that less urgent work is reached too.
            long wanted = Math.Max(all, budget.MilliCores) * (1 + Math.Min(budget.Turns, MaxTurns));
            List<(ActivityId Activity, int MilliCores)> urgent = MostUrgent(state, budget.CanBegin, wanted);
            long total = urgent.Sum(one => (long)one.MilliCores);
            long from = before + (budget.Turns * budget.MilliCores);
            split.Distribute(urgent, total <= budget.MilliCores ? 0 : from % total, budget.MilliCores);
            split.HonourPromises(budget.PromisedTo, budget.MilliCores);
        }

        return split;
    }

    /// <summary>A bucket's share in millicores; the whole budget if there is one bucket.</summary>
    internal int ShareOf(int bucket) => _shares[bucket];

    /// <summary>The lanes as one bucket should see them, with the cores offered to other buckets marked busy.</summary>
    internal LaneSchedule LanesFor(int bucket, LaneSchedule lanes, int speedPermille)
    {
        if (_given.Count == 0)
        {
            return lanes;
        }

        LaneSchedule seen = lanes.Copy();
        foreach ((ActivityId activity, int milliCores) in _given)
        {
            if (RendezvousHash.Bucket(activity, _state.View) != bucket)
            {
                CampaignGraph graph = _state.Ledger.Find(activity.Campaign)!.Graph;
                seen.Take(milliCores, _state.History.ExpectedMicros(graph, activity.Index, speedPermille));
            }
        }

        return seen;
    }

    // Distributes the budget over the urgent work from an offset, wrapping around at most once.
    private void Distribute(List<(ActivityId Activity, int MilliCores)> urgent, long from, int budgetMilliCores)
    {
        int begin = 0;
        for (long passed = 0; begin < urgent.Count && passed + urgent[begin].MilliCores <= from; begin++)
        {
            passed += urgent[begin].MilliCores;
        }

        int left = budgetMilliCores;
        for (int i = 0; i < urgent.Count && left > 0; i++)
        {
            (ActivityId activity, int milliCores) = urgent[(begin + i) % urgent.Count];
            int share = Math.Min(left, milliCores);
            _shares[RendezvousHash.Bucket(activity, _state.View)] += share;
            _given.Add((activity, share));
            left -= share;
        }
    }

    // A bucket may still use what earlier bids promised it, so shares grow only out of the unpromised budget.
    private void HonourPromises(Func<int, int> promised, int budgetMilliCores)
    {
        int[] before = [.. Enumerable.Range(0, _shares.Length).Select(promised)];
        int left = Math.Max(0, budgetMilliCores - before.Sum());
        for (int bucket = 0; bucket < _shares.Length; bucket++)
        {
            int more = Math.Max(0, _shares[bucket] - before[bucket]);
            int kept = Math.Min(more, left);
            _shares[bucket] -= more - kept;
            left -= kept;
        }
    }

    // The free millicores, according to the log, of the members ahead of this one (fastest first) and of all members.
    private static (long Before, long All) FreeOf(ReplicatedState state, AgentId self)
    {
        int speed = state.View.Find(self)?.Capabilities.SpeedPermille ?? 0;
        long before = 0;
        long all = 0;
        foreach (Member member in state.View.Members)
        {
            long free = Math.Max(
                0, member.Capabilities.Total.MilliCores - state.Ledger.HeldMilliCores(member.Agent));
            int other = member.Capabilities.SpeedPermille;
            before += other > speed || (other == speed && member.Agent.CompareTo(self) < 0) ? free : 0;
            all += free;
        }

        return (before, all);
    }

    // The work that could start now, most urgent first.
    private static List<(ActivityId Activity, int MilliCores)> MostUrgent(
        ReplicatedState state, Func<CampaignRecord, int, bool> canBegin, long wantedMilliCores)
    {
        ReadyScan scan = state.Ledger.Ready.ScanAll();
        List<(ActivityId Activity, int MilliCores)> urgent = [];
        foreach (ReadyActivity ready in scan.Activities.Take(BidBuilder.MaxScanned))
        {
            CampaignRecord campaign = state.Ledger.Find(ready.Campaign)!;
            if (canBegin(campaign, ready.Index))
            {
                int milliCores = campaign.Spec(ready.Index).Resources.MilliCores;
                urgent.Add((ready.Activity, milliCores));
                scan.Charge(campaign, ready.Index);
                wantedMilliCores -= milliCores;
                if (wantedMilliCores <= 0 || urgent.Count >= MaxUrgent)
                {
                    break;
                }
            }
        }

        return urgent;
    }

    /// <summary>The budget to divide.</summary>
    /// <param name="MilliCores">Its size.</param>
    /// <param name="CanBegin">Whether this agent could start an activity now.</param>
    /// <param name="PromisedTo">The millicores that a bucket may still assign under earlier bids.</param>
    /// <param name="Turns">
    /// How often the cores were offered without result. Each turn offers them to the next work in order, since the
    /// previous work may be held for a better agent.
    /// </param>
    internal sealed record Budget(
        int MilliCores, Func<CampaignRecord, int, bool> CanBegin, Func<int, int> PromisedTo, long Turns);
}
