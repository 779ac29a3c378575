using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// The ready work that this agent may bid for. In a small swarm that is all of it. In a large one, this agent's share
/// is picked out as it becomes ready, so that it need not rescan everything.
/// </summary>
internal sealed class BiddableWork(CoreSettings settings, ReplicatedState state, CostModel costs)
{
    private readonly BidderSampler _sampler = new(settings, state);
    private ReadyQueue[] _buckets = [];
    private long _epoch;
    private Instant _searchedAt = new(long.MinValue / 2);

    /// <summary>Whether every member bids for all work.</summary>
    internal bool IsAll => state.View.Members.Count <= BidderSampler.SampleSize;

    /// <summary>The cumulative number of activities found for this agent.</summary>
    internal long Found { get; private set; }

    /// <summary>Adds newly ready work, and periodically rescans for work whose bidder sample has grown.</summary>
    /// <returns>Whether there is anything to bid for.</returns>
    internal bool Refresh(MemberKey self, Instant now)
    {
        if (IsAll)
        {
            return state.Ledger.Ready.Count > 0;
        }

        IEnumerable<ReadyActivity>? fresh = state.Ledger.Ready.TakeFresh();
        if (_epoch != state.View.Epoch || fresh is null
            || (state.Ledger.Ready.Count > 0 && now.Since(_searchedAt) >= settings.RepeatMicros))
        {
            _epoch = state.View.Epoch;
            _searchedAt = now;
            _buckets = [.. Enumerable.Range(0, state.View.Buckets).Select(_ => new ReadyQueue())];
            fresh = Enumerable.Range(0, state.View.Buckets).SelectMany(state.Ledger.Ready.In);
        }

        long brokerMicros = state.Clock.EstimateMicros(now);
        int place = state.View.IndexOf(self.Agent);
        foreach (ReadyActivity ready in fresh.Where(ready => IsAsked(ready, self, place, brokerMicros)))
        {
            ReadyQueue queue = _buckets[RendezvousHash.Bucket(ready.Activity, state.View)];
            Found += queue.Add(state.Ledger.Find(ready.Campaign)!, ready) ? 1 : 0;
        }

        return _buckets.Any(HasAny);
    }

    /// <summary>Whether there is anything to bid for in a bucket.</summary>
    internal bool HasIn(int bucket) => IsAll ? state.Ledger.Ready.CountIn(bucket) > 0 : HasAny(_buckets[bucket]);

    /// <summary>Starts a pass over the candidates in a bucket.</summary>
    internal ReadyScan Scan(int bucket) =>
        IsAll ? state.Ledger.Ready.Scan(bucket) : new ReadyScan(state.Ledger.Ready, _buckets[bucket]);

    /// <summary>The activities of such a pass that are still ready.</summary>
    internal IEnumerable<ReadyActivity> In(ReadyScan scan) =>
        IsAll ? scan.Activities : scan.Activities.Where(state.Ledger.Ready.Has);

    // Most work is for other members, so the readiness check comes last.
    private bool IsAsked(ReadyActivity ready, MemberKey self, int place, long brokerMicros)
    {
        CampaignRecord? campaign = state.Ledger.Find(ready.Campaign);
        return campaign is not null
            && (_sampler.IsSampled(campaign, ready.Index, place, brokerMicros)
                || costs.HoldsSome(campaign, ready.Index, self))
            && state.Ledger.Ready.Has(ready);
    }

    private bool HasAny(ReadyQueue bucket)
    {
        foreach (ReadyQueue.Group group in bucket.Count == 0 ? [] : bucket.Groups.ToArray())
        {
            while (group.Rows.Count > 0 && !state.Ledger.Ready.Has(group.Rows.First))
            {
                bucket.Remove(group.Campaign, group.Rows.First);
            }
        }

        return bucket.Count > 0;
    }
}
