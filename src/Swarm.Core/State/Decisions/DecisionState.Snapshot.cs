using Swarm.Core.Primitives;
using Swarm.Core.State.Membership;

namespace Swarm.Core.State.Decisions;

internal sealed partial class DecisionState
{
    internal void Save(SnapshotWriter to) =>
        to.AddEach(_next, number => to.Add(number)).AddEach(_ineffective, count => to.Add(count));

    internal void Load(SnapshotReader from, MembershipState views)
    {
        Reset(views);
        _next = from.List(from.Int64);
        _ineffective = from.List(from.Int32);
    }
}
