using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>The unfinished calls of one service, by their indexes.</summary>
/// <param name="host">The index of the service.</param>
internal sealed class ServiceCalls(int host)
{
    private int _next = host + 1;

    /// <summary>The calls that would be ready if it were their turn.</summary>
    internal SortedSet<int> Waiting { get; } = [];

    /// <summary>The calls that are assigned, in their order. Those that an entry closes stay until its end.</summary>
    internal List<int> Sent { get; } = [];

    /// <summary>Whether the program has disposed of the service.</summary>
    internal bool HasEnd { get; private set; }

    internal void Save(SnapshotWriter to) => to.AddTagged(
        (1, true, () => to.Add(_next)),
        (2, Waiting.Count > 0, () => to.AddEach(Waiting, index => to.Add(index))),
        (3, HasEnd, () => to.Add(true)),
        (4, Sent.Count > 0, () => to.AddEach(Sent, index => to.Add(index))));

    internal void Load(SnapshotReader from) => from.Tagged(
        (1, () => _next = from.Int32()),
        (2, () => Waiting.UnionWith(from.List(from.Int32))),
        (3, () => HasEnd = from.Flag()),
        (4, () => Sent.AddRange(from.List(from.Int32))));

    internal void Rewind(int index) => _next = Math.Min(_next, index);

    /// <summary>The first call that is neither finished nor sent; -1 for none.</summary>
    internal int FindNext(CampaignRecord campaign)
    {
        for (; _next < campaign.Activities.Length; _next++)
        {
            if (ServiceTable.HostOf(campaign.Graph, _next) != host || Sent.Contains(_next))
            {
                continue;
            }

            if (!campaign.Activities[_next].State.IsFinal())
            {
                return _next;
            }

            HasEnd |= campaign.Graph.Activities[_next].Service!.Role == ServiceRole.End;
        }

        return -1;
    }
}
