using Swarm.Core.Membership;
using Swarm.Core.Scheduling;

namespace Swarm.Core.Overlay;

/// <summary>
/// The part of the fold that knows the rings. Those of a view follow from its members and from what was agreed on
/// before, until its own ring committee agrees on better ones.
/// </summary>
internal sealed class RingLog
{
    /// <summary>The most members of a ring committee.</summary>
    internal const int Seats = 7;

    private RingMap? _agreed;
    private RingMap? _current;

    /// <summary>The rings in use before the present ones, for news that is still on its way over them.</summary>
    internal RingMap? Before { get; private set; }

    /// <summary>
    /// Who chooses the rings of a view: the highest by rendezvous hash of its epoch. The first three of them propose.
    /// </summary>
    internal static Committee CommitteeOf(Digest swarm, MemberView view) =>
        Committee.Of(swarm, view, -1 - (int)(view.Epoch & int.MaxValue), Seats);

    /// <summary>The rings that a view uses now. Worked out when somebody asks, for few do.</summary>
    internal RingMap In(MemberView view)
    {
        if (_current?.View.Epoch != view.Epoch)
        {
            (Before, _current) = (_current, _agreed?.Follow(view) ?? RingMap.OfNames(view));
        }

        return _current;
    }

    /// <summary>The number that the next rings of a view have.</summary>
    internal long NextGeneration(MemberView view) =>
        _agreed?.View.Epoch == view.Epoch ? _agreed.Generation + 1 : 1;

    /// <summary>Folds rings that a committee agreed on.</summary>
    /// <param name="installed">The entry, without signatures that do not hold.</param>
    /// <param name="views">Who is in the swarm.</param>
    /// <returns>Why it does not stand, or null.</returns>
    internal string? Apply(PoolEvent.RingsInstalled installed, ViewLog views)
    {
        RingProposal rings = installed.Rings;
        MemberView view = views.View;
        int nodes = view.Members.Count;
        string? problem = rings.ShapeProblemFor(view.Epoch, nodes, RingSet.DefaultCount(nodes))
            ?? (rings.Generation == NextGeneration(view) ? null
                : $"They are the view's {rings.Generation}th rings; {NextGeneration(view)} is next.")
            ?? ProblemOfVotes(installed, views);
        if (problem is null)
        {
            _agreed = RingMap.Of(view, rings);
            (Before, _current) = (_current, _agreed);
        }

        return problem;
    }

    private static string? ProblemOfVotes(PoolEvent.RingsInstalled installed, ViewLog views)
    {
        Committee committee = CommitteeOf(views.Swarm, views.View);
        Digest digest = installed.Rings.DigestIn(views.Swarm);
        int votes = installed.Evidence
            .Where(vote => !vote.Signature.IsEmpty && vote.Epoch == views.View.Epoch && vote.Rings == digest)
            .Select(vote => vote.Voter).Distinct().Count(voter => committee.RankOf(voter) >= 0);
        return votes >= committee.Quorum.Size ? null : $"They have {votes} votes of {committee.Quorum.Size}.";
    }
}
