using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Membership;

/// <summary>The members' offers of workers. They change without a new epoch, and end with their incarnation.</summary>
internal sealed class WorkerOffers
{
    private readonly SortedDictionary<AgentId, (MemberKey Key, WorkerOffer Offer)> _offers = [];

    /// <summary>The current view with the offers in its capabilities; null if there is no offer.</summary>
    internal MemberView? View { get; private set; }

    /// <summary>Applies an offer.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(AgentId author, LogEntry.WorkersOffered entry, MemberView view, int protocol)
    {
        MemberKey key = new(author, entry.Incarnation);
        if (!view.Has(key))
        {
            return "its author is not a member";
        }

        // A voter that has read further must not take a correct proposal for misbehaviour, so no shape is forgotten.
        WorkerOffer earlier = _offers.GetValueOrDefault(author).Offer ?? entry.Offer;
        if (protocol < ProtocolVersion.WorkerGroups && !entry.Offer.Covers(earlier))
        {
            return "it withdraws a shape of workers";
        }

        _offers[author] = (key, entry.Offer.AsKnownIn(protocol) with
        {
            Pending = [],
            Withdrawn =
            [
                .. earlier.Withdrawn.Concat(earlier.Shapes).Where(old => !entry.Offer.Shapes.Any(by => by.Covers(old)))
                    .TakeLast(WorkerOffer.MaxShapes),
            ],
        });
        OnViewChanged(view);
        return null;
    }

    internal void OnViewChanged(MemberView view)
    {
        foreach ((MemberKey key, _) in _offers.Values.Where(one => !view.Has(one.Key)).ToArray())
        {
            _offers.Remove(key.Agent);
        }

        View = _offers.Count == 0 ? null : view with { Members = [.. view.Members.Select(WithOffer)] };
    }

    internal void Save(SnapshotWriter to, int protocol)
    {
        to.AddEach(_offers.Values, one =>
        {
            to.Add(one.Key).AddEach(one.Offer.Shapes, AddShape).Add(one.Offer.Total).Add(one.Offer.IsExclusive);
            if (protocol >= ProtocolVersion.WorkerGroups)
            {
                to.AddEach(one.Offer.Withdrawn, AddShape).AddEach(one.Offer.Problems, AddProblem);
            }

            if (protocol >= ProtocolVersion.WorkerEngines)
            {
                to.AddTagged((1, one.Offer.LacksEngines, () => to.Add(true)));
            }
        });

        void AddProblem(GroupProblem problem)
        {
            to.Add(problem.Group).Add(problem.Text);
            if (protocol >= ProtocolVersion.TypedStatus)
            {
                to.Add(problem.IsSuspended);
            }
        }

        void AddShape(WorkerShape shape) => to.Add(shape.Group).Add(shape.Resources).Add(shape.Owner)
            .Add(shape.IsShared).Add(shape.GetsSecrets).Add(shape.GetsKeptData).Add(shape.LifetimeMicros);
    }

    internal void Load(SnapshotReader from, MemberView view, int protocol)
    {
        from.Each(() =>
        {
            MemberKey key = from.Key();
            WorkerOffer offer = new(from.List(Shape), from.Resources(), from.Flag());
            if (protocol >= ProtocolVersion.WorkerGroups)
            {
                offer = offer with { Withdrawn = from.List(Shape), Problems = from.List(Problem) };
            }

            bool lacksEngines = protocol < ProtocolVersion.WorkerEngines;
            if (!lacksEngines)
            {
                from.Tagged((1, () => lacksEngines = from.Flag()));
            }

            _offers[key.Agent] = (key, offer with { LacksEngines = lacksEngines });
        });
        OnViewChanged(view);

        GroupProblem Problem() => protocol < ProtocolVersion.TypedStatus
            ? GroupProblem.Read(from.Text(), from.Text()) : new(from.Text(), from.Text(), from.Flag());

        WorkerShape Shape() => new(from.Text(), from.Resources())
        {
            Owner = from.Text(),
            IsShared = from.Flag(),
            GetsSecrets = from.Flag(),
            GetsKeptData = from.Flag(),
            LifetimeMicros = from.Int64(),
        };
    }

    private Member WithOffer(Member member) => _offers.GetValueOrDefault(member.Agent).Offer is { } offer
        ? member with { Capabilities = member.Capabilities with { Workers = offer } } : member;
}
