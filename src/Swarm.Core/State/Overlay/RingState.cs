using Swarm.Core.Messages;
using Swarm.Core.State.Membership;
using Swarm.Core.Topology;
using Swarm.Core.Views;

namespace Swarm.Core.State.Overlay;

/// <summary>
/// The overlay rings in the replicated state. A view's rings are derived from its members and the last agreed rings,
/// until its ring committee agrees on better ones.
/// </summary>
internal sealed partial class RingState
{
    /// <summary>The maximum size of a ring committee.</summary>
    internal const int Seats = 7;

    private RingMap? _agreed;
    private RingMap? _current;

    /// <summary>The previous rings, for gossip that is still in transit over them.</summary>
    internal RingMap? Previous { get; private set; }

    /// <summary>
    /// The ring committee of a view, chosen by rendezvous hash of its epoch. Its first three members propose.
    /// </summary>
    internal static Committee CommitteeOf(Digest swarm, MemberView view) =>
        Committee.Of(swarm, view, -1 - (int)(view.Epoch & int.MaxValue), Seats);

    /// <summary>The current rings of a view. They are computed on demand, because they are seldom needed.</summary>
    internal RingMap In(MemberView view)
    {
        if (_current?.View.Epoch != view.Epoch)
        {
            (Previous, _current) = (_current, _agreed?.Follow(view) ?? RingMap.HashOrdered(view));
        }

        return _current;
    }

    /// <summary>The generation of the view's next rings.</summary>
    internal long NextGeneration(MemberView view) =>
        _agreed?.View.Epoch == view.Epoch ? _agreed.Generation + 1 : 1;

    /// <summary>Applies rings that a committee agreed on.</summary>
    /// <param name="installed">The entry, with invalid signatures removed.</param>
    /// <param name="views">The membership.</param>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(LogEntry.RingsInstalled installed, MembershipState views)
    {
        RingProposal rings = installed.Rings;
        MemberView view = views.View;
        int nodes = view.Members.Count;
        string? problem = rings.ValidateShape(view.Epoch, nodes, RingSet.DefaultCount(nodes))
            ?? (rings.Generation == NextGeneration(view) ? null
                : $"The rings are generation {rings.Generation}; {NextGeneration(view)} is next.")
            ?? ValidateVotes(installed, views);
        if (problem is null)
        {
            _agreed = RingMap.Of(view, rings);
            (Previous, _current) = (_current, _agreed);
        }

        return problem;
    }

    private static string? ValidateVotes(LogEntry.RingsInstalled installed, MembershipState views)
    {
        Committee committee = CommitteeOf(views.Swarm, views.View);
        Digest digest = installed.Rings.DigestIn(views.Swarm);
        int votes = installed.Evidence
            .Where(vote => !vote.Signature.IsEmpty && vote.Epoch == views.View.Epoch && vote.Rings == digest)
            .Select(vote => vote.Voter).Distinct().Count(voter => committee.RankOf(voter) >= 0);
        return votes >= committee.Quorum.Size ? null : $"They have {votes} votes of {committee.Quorum.Size}.";
    }
}
