using Swarm.Core.Ledger;
using Swarm.Core.Membership;

namespace Swarm.Core.Scheduling;

/// <summary>
/// Which agents bid for an activity: all of a small swarm; of a large one a few, drawn by the activity's own hash from
/// those that can run it, so that a decision costs as much among a thousand as among thirty. Everybody draws the same.
/// </summary>
/// <remarks>
/// Of as many random agents the best is nearly as good as the best of all: two choices already take most of the way
/// (Mitzenmacher, IEEE TPDS 12(10), 2001). Who waits too long is offered to twice as many, again and again, until
/// everybody bids.
/// </remarks>
internal sealed class BidCircle(CoreSettings settings, LogFold fold)
{
    /// <summary>About how many are asked at first.</summary>
    internal const int Asked = 24;

    private const int MostDoublings = 16;

    private readonly Dictionary<Kind, int> _able = [];
    private ulong[] _hashes = [];
    private long _epoch;
    private (Kind Kind, int Able) _last;

    /// <summary>The members that are asked at once.</summary>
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

    /// <summary>Whether a member may bid, as long as the activity has waited.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="index">The activity.</param>
    /// <param name="place">The place of the member in the view.</param>
    /// <param name="brokerMicros">The broker's time.</param>
    internal bool IsAsked(CampaignRecord campaign, int index, int place, long brokerMicros)
    {
        long waited = Math.Max(0, brokerMicros - campaign.Activities[index].ReadyMicros);
        int wanted = Asked << (int)Math.Min(MostDoublings, waited / settings.RepeatMicros);
        return IsWithin(LimitFor(campaign, index, wanted), Spread.Hash(campaign.Hash, index), place);
    }

    private bool IsWithin(ulong limit, ulong hash, int place) =>
        limit == ulong.MaxValue || Rng.Mix(hash ^ _hashes[place]) < limit;

    // Below it lie the draws of those who are asked; the largest number when everybody is.
    private ulong LimitFor(CampaignRecord campaign, int index, int wanted)
    {
        if (fold.View.Members.Count <= wanted)
        {
            return ulong.MaxValue;
        }

        int able = AbleFor(campaign, index);
        return able <= wanted ? ulong.MaxValue : ulong.MaxValue / (ulong)able * (ulong)wanted;
    }

    // Nearly always the next activity is like the last one.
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

    /// <summary>What decides who can run an activity.</summary>
    private readonly record struct Kind(CampaignId Campaign, int Number, Resources Resources, Placement Placement);
}
