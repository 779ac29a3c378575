using Swarm.Core.Ledger;
using Swarm.Core.Membership;

namespace Swarm.Core.Scheduling;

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
internal sealed class BidCircle(CoreSettings settings, LogFold fold)
{
    /// <summary>The approximate size of the initial sample.</summary>
    internal const int Asked = 24;

    private const int MostDoublings = 16;

    private readonly Dictionary<Kind, int> _able = [];
    private ulong[] _hashes = [];
    private long _epoch;
    private (Kind Kind, int Able) _last;

    /// <summary>The members in an activity's initial sample.</summary>
    internal IEnumerable<Member> AskedFor(CampaignRecord campaign, int index)
    {
        IReadOnlyList<Member> members = fold.View.Members;
        ulong limit = LimitFor(campaign, index, Asked);
        ulong hash = Spread.Hash(campaign.Hash, index);
        for (int place = 0; place < members.Count; place++)
        {
            if (IsWithin(limit, hash, place))
            {
                yield return members[place];
            }
        }
    }

    /// <summary>Whether the member at an index of the view may bid, given how long the activity has waited.</summary>
    internal bool IsAsked(CampaignRecord campaign, int index, int place, long brokerMicros)
    {
        long waited = Math.Max(0, brokerMicros - campaign.Activities[index].ReadyMicros);
        int wanted = Asked << (int)Math.Min(MostDoublings, waited / settings.RepeatMicros);
        return IsWithin(LimitFor(campaign, index, wanted), Spread.Hash(campaign.Hash, index), place);
    }

    private bool IsWithin(ulong limit, ulong hash, int place) =>
        limit == ulong.MaxValue || Rng.Mix(hash ^ _hashes[place]) < limit;

    // The hash threshold below which a member is sampled; the maximum if all are.
    private ulong LimitFor(CampaignRecord campaign, int index, int wanted)
    {
        if (fold.View.Members.Count <= wanted)
        {
            return ulong.MaxValue;
        }

        int able = AbleFor(campaign, index);
        return able <= wanted ? ulong.MaxValue : ulong.MaxValue / (ulong)able * (ulong)wanted;
    }

    // The last result is cached, because consecutive activities are nearly always alike.
    private int AbleFor(CampaignRecord campaign, int index)
    {
        if (_epoch != fold.View.Epoch)
        {
            _epoch = fold.View.Epoch;
            _hashes = [.. fold.View.Members.Select(member => Spread.Hash(member.Agent.Text))];
            _able.Clear();
            _last = default;
        }

        ActivitySpec spec = campaign.Spec(index);
        Kind kind = new(campaign.Graph.Id, campaign.Graph.Kind(index), spec.Resources, spec.Placement);
        if (_last.Able == 0 || _last.Kind != kind)
        {
            if (!_able.TryGetValue(kind, out int able))
            {
                _able[kind] = able = fold.View.Members.Count(
                    member => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
            }

            _last = (kind, able);
        }

        return _last.Able;
    }

    /// <summary>The properties that determine which members can run an activity.</summary>
    private readonly record struct Kind(CampaignId Campaign, int Number, Resources Resources, Placement Placement);
}
