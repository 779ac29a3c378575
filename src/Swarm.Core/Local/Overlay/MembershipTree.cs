using Swarm.Core.State;
using Swarm.Core.State.Overlay;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// This agent's links in the tree that carries membership news: the shortest paths over the rings from the member that
/// would append the next view. Members that are reported, leaving or restarted are leaves. Members that know the same
/// reports therefore compute the same tree, and it bypasses the failures that it announces.
/// </summary>
internal sealed class MembershipTree(ReplicatedState state)
{
    private (RingMap? Rings, long Changes) _builtFor;
    private AgentId[] _reported = [];

    /// <summary>The next member towards the root; this agent itself at the root.</summary>
    internal AgentId Parent { get; private set; }

    /// <summary>The parent and the children.</summary>
    internal IReadOnlyList<AgentId> Neighbours { get; private set; } = [];

    /// <summary>Recomputes the links if the rings, the roster or the reported members have changed.</summary>
    internal void Update(AgentId self, AgentId[] reported)
    {
        MemberView view = state.View;
        RingMap rings = state.Rings.In(view);
        if (_builtFor == (rings, state.Views.Changes) && reported.SequenceEqual(_reported))
        {
            return;
        }

        (_builtFor, _reported) = ((rings, state.Views.Changes), reported);
        HashSet<AgentId> silent = [.. reported];
        bool[] isAvoided =
            [.. view.Members.Select(one => silent.Contains(one.Agent) || !state.Views.Roster.IsCandidate(one.Key))];
        int[] parents = rings.ShortestPathTree(Math.Max(0, Array.IndexOf(isAvoided, false)), isAvoided);
        int own = view.IndexOf(self);
        Parent = view.Members[parents[own]].Agent;
        Neighbours =
        [
            .. view.Members.Where((_, node) => node != own && (parents[node] == own || parents[own] == node))
                .Select(member => member.Agent),
        ];
    }
}
