using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Selects the agents that bid for an activity. In a small swarm all do. In a large one, a sample of the eligible
/// members is drawn from the activity's hash, so a decision costs the same with a thousand members as with thirty. All
/// members draw the same sample.
/// </summary>
/// <remarks>
/// The best of a random sample is nearly as good as the best of all; two choices already give most of the gain
/// (Mitzenmacher, IEEE TPDS 12(10), 2001). The sample doubles repeatedly while an activity waits, until all members
/// bid.
/// </remarks>
internal sealed class BidderSampler(CoreSettings settings, ReplicatedState state)
{
    /// <summary>The approximate size of the initial sample.</summary>
    internal const int SampleSize = CoreSettings.BidderSampleSize;

    private const int MaxDoublings = 16;

    private readonly Dictionary<Kind, int> _eligible = [];
    private ulong[] _hashes = [];
    private long _epoch;
    private (Kind Kind, int Able) _last;

    /// <summary>The members in an activity's initial sample.</summary>
    internal IEnumerable<Member> InitialSample(CampaignRecord campaign, int index)
    {
        IReadOnlyList<Member> members = state.View.Members;
        ulong limit = LimitFor(campaign, index, SampleSize);
        ulong hash = RendezvousHash.Hash(campaign.Hash, index);
        for (int place = 0; place < members.Count; place++)
        {
            if (IsWithin(limit, hash, place))
            {
                yield return members[place];
            }
        }
    }

    /// <summary>Whether the member at an index of the view may bid, given how long the activity has waited.</summary>
    internal bool IsSampled(CampaignRecord campaign, int index, int place, long brokerMicros)
    {
        long waited = Math.Max(0, brokerMicros - campaign.Activities[index].ReadyMicros);
        int wanted = SampleSize << (int)Math.Min(MaxDoublings, waited / settings.RepeatMicros);
        return IsWithin(LimitFor(campaign, index, wanted), RendezvousHash.Hash(campaign.Hash, index), place);
    }

    private bool IsWithin(ulong limit, ulong hash, int place) =>
        limit == ulong.MaxValue || Rng.Mix(hash ^ _hashes[place]) < limit;

    // The hash threshold below which a member is sampled; the maximum if all are.
    private ulong LimitFor(CampaignRecord campaign, int index, int wanted)
    {
        if (state.View.Members.Count <= wanted)
        {
            return ulong.MaxValue;
        }

        int eligible = EligibleCount(campaign, index);
        return eligible <= wanted ? ulong.MaxValue : ulong.MaxValue / (ulong)eligible * (ulong)wanted;
    }

    // The last result is cached, because consecutive activities are nearly always alike.
    private int EligibleCount(CampaignRecord campaign, int index)
    {
        if (_epoch != state.View.Epoch)
        {
            _epoch = state.View.Epoch;
            _hashes = [.. state.View.Members.Select(member => RendezvousHash.Hash(member.Agent.Text))];
            _eligible.Clear();
            _last = default;
        }

        ActivitySpec spec = campaign.Spec(index);
        Kind kind = new(campaign.Graph.Id, campaign.Graph.Kind(index), spec.Resources, spec.Placement);
        if (_last.Able == 0 || _last.Kind != kind)
        {
            if (!_eligible.TryGetValue(kind, out int eligible))
            {
                _eligible[kind] = eligible = state.View.Members.Count(
                    member => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
            }

            _last = (kind, eligible);
        }

        return _last.Able;
    }

    /// <summary>The properties that determine which members can run an activity.</summary>
    private readonly record struct Kind(CampaignId Campaign, int Number, Resources Resources, Placement Placement);
}
