using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>
/// The monitoring topology. In a small swarm every member observes every other. In a large one the members are arranged
/// on ten rings, each ordered by a different hash, and each member is observed by its predecessors. That gives about
/// ten observers per member at any swarm size. The rings depend only on the view, never on latencies.
/// </summary>
/// <remarks>After Rapid (Suresh et al., USENIX ATC 2018), section 4.1.</remarks>
internal sealed class ObserverRings(MemberView view)
{
    /// <summary>The largest swarm in which every member observes every other.</summary>
    internal const int MaxMeshSize = 16;

    /// <summary>The number of rings in a large swarm.</summary>
    internal const int Count = 10;

    private readonly SortedDictionary<AgentId, SortedSet<AgentId>> _observers = [];

    /// <summary>Whether every member observes every other.</summary>
    internal bool IsMesh => view.Members.Count <= MaxMeshSize;

    /// <summary>The members that observe a subject.</summary>
    internal IReadOnlySet<AgentId> ObserversOf(AgentId subject)
    {
        if (!_observers.TryGetValue(subject, out SortedSet<AgentId>? observers))
        {
            _observers[subject] = observers = Neighbours(subject, (at, other) => at - other);
        }

        return observers;
    }

    /// <summary>The members that an observer monitors.</summary>
    internal IReadOnlySet<AgentId> SubjectsOf(AgentId observer) => Neighbours(observer, (at, other) => other - at);

    // The nearest on each ring by a distance that wraps around.
    private SortedSet<AgentId> Neighbours(AgentId agent, Func<ulong, ulong, ulong> distance)
    {
        if (IsMesh)
        {
            return [.. view.Members.Select(member => member.Agent).Where(other => other != agent)];
        }

        AgentId[] nearest = new AgentId[Count];
        ulong[] distances = new ulong[Count];
        Array.Fill(distances, ulong.MaxValue);
        ulong own = RendezvousHash.Hash(agent.Text);
        foreach (Member member in view.Members.Where(member => member.Agent != agent))
        {
            ulong other = RendezvousHash.Hash(member.Agent.Text);
            for (int ring = 0; ring < Count; ring++)
            {
                ulong gap = distance(PositionOn(ring, own), PositionOn(ring, other));
                if (gap < distances[ring])
                {
                    distances[ring] = gap;
                    nearest[ring] = member.Agent;
                }
            }
        }

        return [.. nearest];
    }

    private static ulong PositionOn(int ring, ulong hash) => Rng.Mix(hash + (ulong)(ring + 1) * 0x9E3779B97F4A7C15);
}
