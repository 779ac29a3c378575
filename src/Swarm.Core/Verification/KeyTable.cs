using System.Collections.Immutable;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Decisions;
using Swarm.Core.State.Membership;
using Swarm.Core.Views;

namespace Swarm.Core.Verification;

/// <summary>
/// An immutable snapshot of the valid keys per epoch. A key is valid in exactly the epochs whose view lists it.
/// </summary>
public sealed class KeyTable
{
    private readonly CommitteeCache[] _epochs;
    private readonly ImmutableSortedDictionary<AgentId, Member> _newest;

    private KeyTable(Digest swarm, CommitteeCache[] epochs, ImmutableSortedDictionary<AgentId, Member> newest)
    {
        Swarm = swarm;
        _epochs = epochs;
        _newest = newest;
    }

    /// <summary>The table before the log has been read.</summary>
    public static KeyTable Empty { get; } = new(default, [], ImmutableSortedDictionary<AgentId, Member>.Empty);

    /// <summary>The swarm's id.</summary>
    public Digest Swarm { get; }

    /// <summary>The latest known epoch.</summary>
    public long Epoch => _epochs.Length > 0 ? _epochs[^1].View.Epoch : 0;

    /// <summary>The key that verifies a member's votes in an epoch; null if that view does not list it.</summary>
    internal PublicKey? KeyOf(MemberKey voter, long epoch) =>
        Find(epoch)?.View.Find(voter.Agent) is { } member && member.Key == voter ? member.PublicKey : null;

    /// <summary>The key that verifies a view vote; null unless the voter is its agent's newest process.</summary>
    internal PublicKey? NewestKeyOf(MemberKey voter) =>
        _newest.TryGetValue(voter.Agent, out Member? member) && member.Key == voter ? member.PublicKey : null;

    /// <summary>The key of an agent's newest process; null if the agent is unknown.</summary>
    public PublicKey? NewestKeyOf(AgentId agent) =>
        _newest.TryGetValue(agent, out Member? member) ? member.PublicKey : null;

    /// <summary>The committee that decides a slot; null if its epoch is unknown or no longer kept.</summary>
    internal Committee? CommitteeOf(Slot slot) => Find(slot.Epoch)?.Of(slot);

    /// <summary>The table of a membership that was loaded from a snapshot.</summary>
    internal static KeyTable Of(MembershipState views) => new(
        views.Swarm,
        [
            .. views.RecentViews.Select(
                view => new CommitteeCache(views.Swarm, view, views.Rules.Seats, views.RotatesProposers)),
        ],
        views.Roster.Candidates.Concat(views.Roster.Departures.Select(gone => gone.Member))
            .ToImmutableSortedDictionary(member => member.Agent, member => member));

    /// <summary>The table after a view was installed.</summary>
    internal KeyTable With(MembershipState views) => new(
        views.Swarm,
        [
            .. _epochs.TakeLast(MembershipState.KeptEpochs - 1),
            new CommitteeCache(views.Swarm, views.View, views.Rules.Seats, views.RotatesProposers),
        ],
        _newest);

    /// <summary>The table after another process of an agent became the newest.</summary>
    internal KeyTable With(Member newest) => new(Swarm, _epochs, _newest.SetItem(newest.Agent, newest));

    private CommitteeCache? Find(long epoch)
    {
        long place = _epochs.Length - 1 - (Epoch - epoch);
        return place >= 0 && place < _epochs.Length ? _epochs[place] : null;
    }
}
